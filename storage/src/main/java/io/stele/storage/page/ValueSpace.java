package io.stele.storage.page;

import static io.stele.storage.page.layout.PageDescriptor.UNITS_PER_BLOCK;

import io.stele.storage.page.access.Pages;
import io.stele.storage.page.checkpoint.FreeMap;
import io.stele.storage.page.space.BlockMap;
import io.stele.storage.page.space.FreedRanges;
import io.stele.storage.page.space.GracePeriods;
import io.stele.storage.page.space.MaxTree;
import io.stele.storage.page.space.ValueRegion;
import java.util.Arrays;
import java.util.function.IntConsumer;

/**
 * Allocates extents, in whole regions that it borrows from the {@link BlockMap} and returns when they are empty. Node
 * thread. Positions and lengths are in bytes.
 *
 * <p>An extent goes to the lowest hole that fits, which keeps fragmentation low and lets the file's end empty. Values
 * and pages never share a region: a positioned write creates large folios, and a store to a page would dirty all of
 * one.
 */
final class ValueSpace {
    private final Epochs epochs;
    private final IntConsumer onRegionEmptied;
    private final Pages pages;
    private final BlockMap map;
    private final int regionBytes;
    private final int regionBlocks;
    private final int unitBytes;
    private final int regionUnits;
    private final MaxTree longestFree = new MaxTree();
    private final GracePeriods grace = new GracePeriods(this::release);
    private final FreedRanges freed = new FreedRanges(grace::free);
    /** Null where a region has never held values. */
    private ValueRegion[] regions = new ValueRegion[0];

    private int regionCount;
    private long liveUnits;

    ValueSpace(Pages pages, BlockMap map, Epochs epochs, IntConsumer onRegionEmptied, int regionBytes) {
        this.epochs = epochs;
        this.onRegionEmptied = onRegionEmptied;
        this.regionBytes = regionBytes;
        this.pages = pages;
        this.map = map;
        regionBlocks = regionBytes / pages.blockBytes();
        unitBytes = pages.blockBytes() / UNITS_PER_BLOCK;
        regionUnits = regionBytes / unitBytes;
    }

    /** Length of a region's saved value map. */
    static int mapBytes(int regionBlocks) {
        return regionBlocks * UNITS_PER_BLOCK / Byte.SIZE;
    }

    /** Regions that hold values. */
    int regionCount() {
        return regionCount;
    }

    boolean holdsValues(int region) {
        return region < regions.length && regions[region] != null && regions[region].usedCount() > 0;
    }

    /** Null if the region holds no values. */
    ValueRegion region(int region) {
        return holdsValues(region) ? regions[region] : null;
    }

    long liveBytes() {
        return liveUnits * unitBytes;
    }

    /** Bytes that only frozen states or readers refer to. */
    long awaitingBytes() {
        return (freed.count() + grace.count()) * unitBytes;
    }

    long freeBytes() {
        return (long) regionCount * regionBytes - liveBytes() - awaitingBytes();
    }

    /** The total of the bytes that were freed once no frozen state or reader referred to them. */
    long releasedBytes() {
        return freed.released() * unitBytes;
    }

    /** The position of the lowest hole for this length in the regions that hold values, or -1. */
    long findHole(int length) {
        int count = unitsFor(length);
        for (int index = longestFree.firstAtLeast(count); index >= 0; index = longestFree.firstAtLeast(count)) {
            int unit = regions[index].find(count);
            if (unit >= 0) {
                return (long) index * regionBytes + (long) unit * unitBytes;
            }
            longestFree.set(index, regions[index].longestFreeMax());
        }
        return -1;
    }

    /** The position of the lowest free region in {@code [from, to)}, or -1. It leaves the pages their headroom. */
    long findRegion(int from, int to, int headroom) {
        if (map.freeCount() - regionBlocks < headroom) {
            return -1;
        }
        for (int index = from, end = Math.min(to, map.capacity() / regionBlocks); index < end; index++) {
            if (map.isRegionFree(index)) {
                return (long) index * regionBytes;
            }
        }
        return -1;
    }

    /** Takes the place that one of the searches has just found. */
    void take(long position, int length, FileSpace space) {
        int index = (int) (position / regionBytes);
        if (!holdsValues(index)) {
            borrow(index);
            longestFree.set(index, regionUnits);
            space.noteAllocated((index + 1) * regionBlocks - 1, 1, false);
        }
        regions[index].take(unitIn(position), unitsFor(length));
        liveUnits += unitsFor(length);
    }

    void free(long position, int length, long bornEpoch) {
        int count = unitsFor(length);
        regions[(int) (position / regionBytes)].unlink(unitIn(position), count);
        liveUnits -= count;
        if (bornEpoch == epochs.current()) {
            grace.free(position / unitBytes, count);
        } else {
            freed.add(position / unitBytes, count, bornEpoch, epochs.current());
        }
    }

    /** See {@link FreedRanges#release}. */
    void releaseFreed(long[] frozen, int frozenCount) {
        grace.release();
        freed.release(frozen, frozenCount);
    }

    GracePeriods grace() {
        return grace;
    }

    /** Whether no state refers to this range, which lies in a region that holds values. */
    boolean isFree(long position, int length) {
        return regions[(int) (position / regionBytes)].isFree(unitIn(position), unitsFor(length));
    }

    /**
     * Saves the value maps that have changed, each into new blocks, and returns the free map's list of all of them. A
     * full disk may interrupt it between two regions; the next call continues.
     */
    long[] save(BlockSupply supply) {
        long[] list = new long[regions.length];
        int count = 0;
        for (int index = 0; index < regions.length; index++) {
            ValueRegion region = regions[index];
            if (region != null && region.isDirty) {
                save(region, supply);
            }
            if (region != null && region.mapBlock != 0) {
                list[index] = FreeMap.entry(region.mapBlock, region.mapCrc);
                count = index + 1;
            }
        }
        return Arrays.copyOf(list, count);
    }

    void load(long[] list, long epoch) {
        for (int index = 0; index < list.length; index++) {
            if (list[index] != 0) {
                borrow(index);
                ValueRegion region = regions[index];
                region.mapBlock = FreeMap.block(list[index]);
                region.mapCrc = FreeMap.crc(list[index]);
                region.mapEpoch = epoch;
                pages.checkRun(region.mapBlock, mapBytes(regionBlocks), region.mapCrc);
                region.load(pages.buffer(region.mapBlock), pages.offset(region.mapBlock));
                liveUnits += region.liveCount();
                longestFree.set(index, region.longestFreeMax());
            }
        }
    }

    /** Makes the next checkpoint move the value maps at or beyond this block, if there is space below it. */
    void moveMapsBelow(int boundary) {
        int lowest = map.find(mapBlocks());
        for (ValueRegion region : regions) {
            if (region != null && region.mapBlock >= boundary && lowest >= 0 && lowest < boundary) {
                region.isDirty = true;
                epochs.noteMutation();
            }
        }
    }

    /** The first blocks of the saved value maps. */
    int[] savedMaps() {
        return Arrays.stream(regions)
                .filter(region -> region != null && region.mapBlock != 0)
                .mapToInt(region -> region.mapBlock)
                .toArray();
    }

    int mapBlocks() {
        return pages.blocksFor(mapBytes(regionBlocks));
    }

    private void save(ValueRegion region, BlockSupply supply) {
        int block = region.liveCount() == 0 ? 0 : supply.allocate(mapBlocks());
        if (region.mapBlock != 0) {
            supply.free(region.mapBlock, mapBlocks(), region.mapEpoch);
        }
        if (block != 0) {
            region.save(pages.buffer(block), pages.offset(block));
            region.mapCrc = pages.checksumOfRun(block, mapBytes(regionBlocks));
        }
        region.mapBlock = block;
        region.mapEpoch = epochs.current();
        region.isDirty = false;
    }

    private void borrow(int index) {
        if (index >= regions.length) {
            regions = Arrays.copyOf(regions, index + 1 + index / 2);
        }
        if (regions[index] == null) {
            regions[index] = new ValueRegion(regionUnits);
        }
        map.lendRegion(index);
        regionCount++;
    }

    private void release(long firstUnit, int count) {
        int index = (int) (firstUnit / regionUnits);
        ValueRegion region = regions[index];
        region.release((int) (firstUnit % regionUnits), count);
        if (region.usedCount() > 0) {
            longestFree.set(index, region.longestFreeMax());
            return;
        }
        longestFree.set(index, 0);
        regionCount--;
        onRegionEmptied.accept(index);
        map.returnRegion(index);
    }

    private int unitIn(long position) {
        return (int) (position % regionBytes) / unitBytes;
    }

    private int unitsFor(int length) {
        return (length + unitBytes - 1) / unitBytes;
    }
}
