package io.stele.storage.page.space;

import java.util.Arrays;

/** The epochs whose states may still be read: those of the pinned views, the durable root and a running checkpoint. */
public final class FrozenEpochs {
    public static final long NONE = -1;

    private long[] pins = new long[16];
    private long[] sorted = new long[pins.length + 2];
    private int pinCount;

    public void pin(long epoch) {
        if (pinCount == pins.length) {
            pins = Arrays.copyOf(pins, pinCount * 2);
            sorted = new long[pins.length + 2];
        }
        pins[pinCount++] = epoch;
    }

    public void unpin(long epoch) {
        int at = 0;
        while (pins[at] != epoch) {
            at++;
        }
        System.arraycopy(pins, at + 1, pins, at, --pinCount - at);
    }

    public boolean hasPins() {
        return pinCount > 0;
    }

    /** Fills {@link #sorted()} and returns the number of epochs in it. {@code running} may be {@link #NONE}. */
    public int collect(long durable, long running) {
        System.arraycopy(pins, 0, sorted, 0, pinCount);
        int count = pinCount;
        sorted[count++] = durable;
        if (running != NONE) {
            sorted[count++] = running;
        }
        Arrays.sort(sorted, 0, count);
        return count;
    }

    public long[] sorted() {
        return sorted;
    }
}
