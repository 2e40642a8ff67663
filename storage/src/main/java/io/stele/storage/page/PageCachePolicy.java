package io.stele.storage.page;

import java.nio.ByteBuffer;
import java.util.BitSet;

/**
 * Everything that depends on whether the page file is in the kernel's page cache. While the cache is cold, the store
 * and its callers read ahead, scans run in short slices, and free blocks are overwritten instead of read. While it is
 * warm, none of that would pay for its system calls.
 */
public final class PageCachePolicy {
    /** Rows in one slice of a cold scan: each may wait for the disk, and heartbeats wait for the slice. */
    private static final int COLD_SLICE_ROWS = 64;

    /** Short, because the length of a write sets the size of its folios, and a store dirties a whole folio. */
    private static final int ZEROS_BYTES = 8 * 1024;

    private final PageFile file;
    private final int blockBytes;
    private final int regionBlocks;
    /** In the file when it was opened and not written since. The disk may be unable to read such a block. */
    private final BitSet untouched = new BitSet();
    /** Regions that held values. Their folios are too large for pages. */
    private final BitSet formerValueRegions = new BitSet();

    private final BitSet evicted = new BitSet();
    private ByteBuffer zeros;

    PageCachePolicy(PageFile file) {
        this.file = file;
        blockBytes = file.meta().blockBytes;
        regionBlocks = file.meta().regionBytes / blockBytes;
        untouched.set(0, file.stepCount() * file.stepBlocks());
    }

    /** Whether the process has lately had to read from the disk; any thread. */
    public boolean isCold() {
        return file.isCold();
    }

    /** How many of the next {@code count} items are worth prefetching: all or none. Any thread. */
    public int readAhead(int count) {
        return isCold() ? count : 0;
    }

    /** How many rows a slice of a scan may visit, at most {@code rows}. */
    public int sliceRows(int rows) {
        return rows > COLD_SLICE_ROWS && isCold() ? COLD_SLICE_ROWS : rows;
    }

    /** Starts reading a range that would otherwise come back one page fault at a time. Any thread. */
    void prefetchIfLong(int block, int length) {
        if (length > 2 * blockBytes && isCold()) {
            file.prefetch(block, length);
        }
    }

    void onValuesLeft(int region) {
        formerValueRegions.set(region);
    }

    /**
     * Must precede the first store through the mapping to blocks that were free. Such a store reads the block first,
     * which waits for the disk if it is not cached, and ends the process if it is unreadable. Writing zeros over the
     * block avoids the read.
     */
    void prepareForStores(int block, int count) {
        int region = block / regionBlocks;
        if (formerValueRegions.get(region)) {
            formerValueRegions.clear(region);
            file.evict(region);
            evicted.set(region * regionBlocks, (region + 1) * regionBlocks);
        }
        boolean isUntouched = take(untouched, block, count);
        if (take(evicted, block, count) || isCold() || (isUntouched && !file.isReadable(block, count * blockBytes))) {
            overwrite(block, count);
        }
    }

    /** Clears the blocks' bits; whether any was set. */
    private static boolean take(BitSet blocks, int block, int count) {
        boolean isSet = false;
        for (int i = block; i < block + count && !isSet; i++) {
            isSet = blocks.get(i);
        }
        if (isSet) {
            blocks.clear(block, block + count);
        }
        return isSet;
    }

    private void overwrite(int block, int count) {
        if (zeros == null) {
            zeros = ByteBuffer.allocateDirect(ZEROS_BYTES);
        }
        long end = (long) (block + count) * blockBytes;
        for (long position = (long) block * blockBytes; position < end; position += ZEROS_BYTES) {
            file.write(position, zeros.clear().limit((int) Math.min(ZEROS_BYTES, end - position)));
        }
    }
}
