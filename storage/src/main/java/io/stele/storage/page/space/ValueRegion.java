package io.stele.storage.page.space;

import java.nio.ByteBuffer;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Which units of one region hold values. As in the {@link BlockMap}, a unit is <i>live</i> while the current state
 * refers to it, and <i>used</i> until no frozen state does either. Both bitmaps are off heap.
 */
public final class ValueRegion {
    /** Where the live bits were last saved; block 0 if they never were, or if there were none. */
    public int mapBlock;

    public int mapCrc;
    public long mapEpoch;
    /** Whether the live bits have to be saved again. */
    public boolean isDirty;

    private final int unitCount;
    private final UnsafeBuffer used;
    private final UnsafeBuffer live;
    private int usedCount;
    private int liveCount;
    private int longestFreeMax;
    /** No free run of {@link #searchedCount} units begins below this unit. */
    private int searchedTo;

    private int searchedCount;

    public ValueRegion(int unitCount) {
        this.unitCount = unitCount;
        int bytes = unitCount / Byte.SIZE;
        ByteBuffer both = ByteBuffer.allocateDirect(2 * bytes);
        used = new UnsafeBuffer(both, 0, bytes);
        live = new UnsafeBuffer(both, bytes, bytes);
        longestFreeMax = unitCount;
    }

    public int usedCount() {
        return usedCount;
    }

    public int liveCount() {
        return liveCount;
    }

    /** An upper bound of the longest free run. A failed search lowers it below what was asked for. */
    public int longestFreeMax() {
        return longestFreeMax;
    }

    /** The first unit of the lowest free run of this length, or -1. */
    public int find(int count) {
        boolean resumes = searchedCount > 0 && count >= searchedCount;
        int longest = resumes ? searchedCount - 1 : 0;
        for (int unit = next(resumes ? searchedTo : 0, unitCount, false); unit < unitCount; ) {
            int end = next(unit, Math.min(unitCount, unit + count), true);
            if (end == unit + count) {
                searchedTo = unit;
                searchedCount = longest + 1;
                return unit;
            }
            longest = Math.max(longest, end - unit);
            unit = next(end, unitCount, false);
        }
        longestFreeMax = longest;
        return -1;
    }

    public void take(int unit, int count) {
        flip(used, unit, count, false);
        flip(live, unit, count, false);
        usedCount += count;
        liveCount += count;
        isDirty = true;
    }

    /** The current state no longer refers to the units. */
    public void unlink(int unit, int count) {
        flip(live, unit, count, true);
        liveCount -= count;
        isDirty = true;
    }

    /** No state refers to the units. */
    public void release(int unit, int count) {
        flip(used, unit, count, true);
        usedCount -= count;
        longestFreeMax = unitCount - usedCount;
        searchedCount = 0;
    }

    public boolean isFree(int unit, int count) {
        return next(unit, unit + count, true) == unit + count;
    }

    public void save(MutableDirectBuffer into, int offset) {
        into.putBytes(offset, live, 0, live.capacity());
    }

    /** Fills an empty region from its saved live bits. */
    public void load(DirectBuffer from, int offset) {
        live.putBytes(0, from, offset, live.capacity());
        used.putBytes(0, live, 0, live.capacity());
        for (int at = 0; at < live.capacity(); at += Long.BYTES) {
            liveCount += Long.bitCount(live.getLong(at));
        }
        usedCount = liveCount;
        longestFreeMax = unitCount - usedCount;
    }

    public DirectBuffer liveBits() {
        return live;
    }

    /** The first unit in {@code [from, to)} that is used, or that is free; {@code to} if there is none. */
    private int next(int from, int to, boolean isUsed) {
        for (int unit = from; unit < to; unit = (unit | 63) + 1) {
            long word = used.getLong((unit >>> 6) * Long.BYTES);
            long bits = (isUsed ? word : ~word) & (-1L << unit);
            if (bits != 0) {
                return Math.min(to, (unit & ~63) + Long.numberOfTrailingZeros(bits));
            }
        }
        return to;
    }

    private static void flip(UnsafeBuffer bits, int first, int count, boolean areSet) {
        for (int unit = first, end = first + count; unit < end; ) {
            int at = (unit >>> 6) * Long.BYTES;
            int length = Math.min(Long.SIZE - (unit & 63), end - unit);
            long mask = -1L >>> (Long.SIZE - length) << unit;
            long word = bits.getLong(at);
            assert (word & mask) == (areSet ? mask : 0) : "unit taken or freed twice: " + unit;
            bits.putLong(at, word ^ mask);
            unit += length;
        }
    }
}
