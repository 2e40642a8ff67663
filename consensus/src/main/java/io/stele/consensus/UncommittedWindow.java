package io.stele.consensus;

/** Bounds the leader's uncommitted entries, so that a slow quorum causes back pressure. */
final class UncommittedWindow {
    private final int[] lengths;
    private final long bytesMax;
    private long firstIndex;
    private long lastIndex;
    private long bytes;

    UncommittedWindow(int entriesMax, long bytesMax) {
        this.lengths = new int[entriesMax];
        this.bytesMax = bytesMax;
    }

    /** Empties the window, which then starts after this index. */
    void reset(long behind) {
        firstIndex = behind + 1;
        lastIndex = behind;
        bytes = 0;
    }

    long bytes() {
        return bytes;
    }

    boolean hasCapacityFor(int length) {
        return lastIndex - firstIndex + 1 < lengths.length && bytes + length <= bytesMax;
    }

    void add(long logIndex, int length) {
        assert logIndex == lastIndex + 1 : "gap at " + logIndex;
        lastIndex = logIndex;
        lengths[place(logIndex)] = length;
        bytes += length;
    }

    void commitTo(long logIndex) {
        while (firstIndex <= logIndex && firstIndex <= lastIndex) {
            bytes -= lengths[place(firstIndex)];
            firstIndex++;
        }
    }

    private int place(long logIndex) {
        return (int) (logIndex & (lengths.length - 1));
    }
}
