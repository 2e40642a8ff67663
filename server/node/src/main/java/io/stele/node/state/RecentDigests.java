package io.stele.node.state;

import java.util.Arrays;

/**
 * The state's digest after each of the last entries applied, so that members can compare theirs at the same entry even
 * though their applied indexes differ.
 *
 * <pre>
 *   slot of an entry: logIndex modulo count     | logIndex | low | high |
 * </pre>
 */
public final class RecentDigests {
    /** More entries than are applied during one round trip of the corruption check. */
    static final int ENTRY_COUNT = 4096;

    private static final int SLOT_LENGTH = 3;
    private static final long NOTHING = -1;

    private final long[] slots = new long[SLOT_LENGTH * ENTRY_COUNT];
    private int found;

    RecentDigests() {
        clear();
    }

    void clear() {
        Arrays.fill(slots, NOTHING);
    }

    void note(long logIndex, long low, long high) {
        int slot = slot(logIndex);
        slots[slot] = logIndex;
        slots[slot + 1] = low;
        slots[slot + 2] = high;
    }

    /** Whether the digest after an entry is known; {@link #low()} and {@link #high()} then return it. */
    public boolean find(long logIndex) {
        found = slot(logIndex);
        return slots[found] == logIndex;
    }

    public long low() {
        return slots[found + 1];
    }

    public long high() {
        return slots[found + 2];
    }

    private static int slot(long logIndex) {
        return ((int) logIndex & (ENTRY_COUNT - 1)) * SLOT_LENGTH;
    }
}
