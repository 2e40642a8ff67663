package io.stele.storage.page.access;

import java.lang.ref.WeakReference;
import java.util.Arrays;
import org.agrona.BitUtil;
import org.agrona.BufferUtil;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Checksums kept off heap, outside the page file, of the pages read or written since the store was opened: one for
 * each sealed page, and one for each sector of {@value #SECTOR_BYTES} bytes. 0 means unknown.
 *
 * <p>The node thread writes the table, except that a checkpoint records the pages it seals; any thread reads it.
 *
 * <p>Readers may still hold dropped checksums, so only the garbage collector frees them, and it rarely runs. A region
 * therefore reuses its dropped checksums if they have not been collected yet. They are still valid, because all its
 * pages were sealed, and no new page is written there before the region has checksums again.
 *
 * <p>Sector checksums take 1/64 of the pages in use, off-heap, up to an eighth of the heap limit. That covers 2 GiB of
 * pages by default. Beyond it, pages are verified whole on each use. Regions with pages newer than the last checkpoint
 * always have them, so random writes all over a large store can take 1/64 of the page file. The surplus is dropped
 * after each checkpoint, and freed by the next full garbage collection.
 *
 * <p>A lookup loads the sectors and their checksums together, so that it waits for memory once.
 *
 * <p>An unreadable sector would crash the JVM through the mapping. Pages, values, free blocks and each 64 KiB of WAL
 * are therefore read once with a system call before use. An I/O error counts as a checksum failure. Unused blocks are
 * overwritten with zeros, so the disk remaps them.
 */
public final class ChecksumTable {
    static final int SECTOR_SHIFT = 8;
    public static final int SECTOR_BYTES = 1 << SECTOR_SHIFT;

    private final int regionShift;
    private final int regionMask;
    private final int sectorTableBytes;
    private final long sectorTablesMax;
    private volatile Region[] regions = new Region[0];
    private int sectorTableCount;

    public ChecksumTable(int blockBytes, int regionBytes, long sectorBytesMax) {
        regionShift = Integer.numberOfTrailingZeros(regionBytes / blockBytes);
        regionMask = regionBytes / blockBytes - 1;
        sectorTableBytes = regionBytes / SECTOR_BYTES * Integer.BYTES;
        sectorTablesMax = sectorBytesMax / sectorTableBytes;
    }

    public void capacity(int blocks) {
        Region[] old = regions;
        int count = (blocks + regionMask) >>> regionShift;
        if (count > old.length) {
            Region[] grown = Arrays.copyOf(old, count);
            for (int i = old.length; i < count; i++) {
                grown[i] = new Region(allocate((regionMask + 1) * Integer.BYTES));
            }
            regions = grown;
        }
    }

    public int pageCrc(int block) {
        return region(block).pageCrcs.getIntVolatile((block & regionMask) * Integer.BYTES);
    }

    public void pageCrc(int block, int crc) {
        region(block).pageCrcs.putIntVolatile((block & regionMask) * Integer.BYTES, crc);
    }

    /** The sector checksums of the block's region, or null. */
    UnsafeBuffer sectors(int block) {
        return region(block).sectors;
    }

    /** The checksum of the sector at an offset of the block's region; 0 if it is unknown. */
    public int sectorSum(int block, int offset) {
        UnsafeBuffer sums = sectors(block);
        return sums == null ? 0 : sums.getInt((offset >>> SECTOR_SHIFT) * Integer.BYTES);
    }

    /** Gives the block's region sector checksums if the limit allows; returns whether it has them. */
    boolean tryAddSectors(int block) {
        if (sectorTableCount < sectorTablesMax) {
            addSectors(region(block));
        }
        return sectors(block) != null;
    }

    void onNewPage(int block, long epoch) {
        Region region = region(block);
        addSectors(region);
        region.writtenEpoch = epoch;
        pageCrc(block, 0);
    }

    /** Returns to the limit by dropping the sector checksums of regions whose pages are all sealed. */
    public void trim(long sealedEpoch) {
        for (Region region : regions) {
            if (sectorTableCount <= sectorTablesMax) {
                return;
            }
            if (region.sectors != null && region.writtenEpoch <= sealedEpoch) {
                region.dropped = new WeakReference<>(region.sectors);
                region.sectors = null;
                sectorTableCount--;
            }
        }
    }

    private void addSectors(Region region) {
        if (region.sectors == null) {
            UnsafeBuffer dropped = region.dropped == null ? null : region.dropped.get();
            region.sectors = dropped == null ? allocate(sectorTableBytes) : dropped;
            sectorTableCount++;
        }
    }

    private Region region(int block) {
        return regions[block >>> regionShift];
    }

    /** Aligned, so that the sector checksums of a block of 4 KiB share one cache line. */
    private static UnsafeBuffer allocate(int bytes) {
        return new UnsafeBuffer(BufferUtil.allocateDirectAligned(bytes, BitUtil.CACHE_LINE_LENGTH));
    }

    private static final class Region {
        final UnsafeBuffer pageCrcs;
        volatile UnsafeBuffer sectors;
        WeakReference<UnsafeBuffer> dropped;
        long writtenEpoch;

        Region(UnsafeBuffer pageCrcs) {
            this.pageCrcs = pageCrcs;
        }
    }
}
