package io.stele.storage.page.space;

import java.util.Arrays;

/**
 * Blocks or units that the current state has freed but a frozen state may reach: a range allocated in epoch b and freed
 * in epoch f belongs to every state frozen at an epoch e with {@code b <= e < f}.
 */
public final class FreedRanges {
    private static final int STRIDE = 3;
    private static final int COUNT_BITS = 26;

    /** Takes back a range that no state reaches. */
    @FunctionalInterface
    public interface Allocator {
        void release(long first, int count);
    }

    private final Allocator allocator;
    private long[] items = new long[STRIDE * 1024];
    private int length;
    private long waiting;
    private long released;

    public FreedRanges(Allocator allocator) {
        this.allocator = allocator;
    }

    /** Blocks or units that are waiting. */
    public long count() {
        return waiting;
    }

    /** The total of the blocks or units that {@link #release} has freed. */
    public long released() {
        return released;
    }

    public void add(long first, int count, long bornEpoch, long freedEpoch) {
        if (length == items.length) {
            items = Arrays.copyOf(items, items.length * 2);
        }
        items[length] = first << COUNT_BITS | count;
        items[length + 1] = bornEpoch;
        items[length + 2] = freedEpoch;
        length += STRIDE;
        waiting += count;
    }

    /** Releases the ranges that no frozen state reaches. {@code frozen}: ascending epochs. */
    public void release(long[] frozen, int frozenCount) {
        int kept = 0;
        for (int i = 0; i < length; i += STRIDE) {
            long born = items[i + 1];
            long freed = items[i + 2];
            if (isReachable(frozen, frozenCount, born, freed)) {
                items[kept] = items[i];
                items[kept + 1] = born;
                items[kept + 2] = freed;
                kept += STRIDE;
            } else {
                int count = (int) items[i] & ((1 << COUNT_BITS) - 1);
                allocator.release(items[i] >>> COUNT_BITS, count);
                waiting -= count;
                released += count;
            }
        }
        length = kept;
        if (items.length > STRIDE * 1024 && length < items.length / 8) {
            items = Arrays.copyOf(items, items.length / 4);
        }
    }

    private static boolean isReachable(long[] frozen, int frozenCount, long born, long freed) {
        for (int i = 0; i < frozenCount; i++) {
            if (frozen[i] >= born) {
                return frozen[i] < freed;
            }
        }
        return false;
    }
}
