package io.stele.transport.peer;

/** Accepts each sequence number once, and none that is {@link #LENGTH} or more below the highest. */
final class ReplayWindow {
    static final int LENGTH = 4096;

    private final long[] seen = new long[LENGTH / Long.SIZE];
    private long highest;

    boolean isNew(long sequence) {
        return sequence > highest
                || (sequence > 0 && highest - sequence < LENGTH && (seen[word(sequence)] & bit(sequence)) == 0);
    }

    /** Records a number that {@link #isNew}. */
    void add(long sequence) {
        for (long skipped = Math.max(highest, sequence - LENGTH) + 1; skipped < sequence; skipped++) {
            seen[word(skipped)] &= ~bit(skipped);
        }
        seen[word(sequence)] |= bit(sequence);
        highest = Math.max(highest, sequence);
    }

    private static int word(long sequence) {
        return (int) (sequence % LENGTH) / Long.SIZE;
    }

    private static long bit(long sequence) {
        return 1L << (sequence % Long.SIZE);
    }
}
