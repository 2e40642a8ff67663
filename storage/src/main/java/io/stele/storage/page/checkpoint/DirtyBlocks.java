package io.stele.storage.page.checkpoint;

import java.util.BitSet;

/**
 * The blocks that were written or added to the file since the last checkpoint began. A checkpoint syncs them a range at
 * a time, so that a WAL sync, which shares the disk, waits for one range and not for all.
 */
public final class DirtyBlocks {
    /** Approximate number of written bytes in a range. */
    private static final int RANGE_BYTES = 1 << 20;

    private int rangeBlocks;
    private final int regionBlocks;
    private final BitSet written = new BitSet();
    /** Reserved blocks: their allocation must be durable too, but costs little where no zeros were written. */
    private final BitSet added = new BitSet();

    public DirtyBlocks(int blockBytes, int regionBlocks) {
        this.regionBlocks = regionBlocks;
        rangeBlocks = Math.min(RANGE_BYTES / blockBytes, regionBlocks / 8);
    }

    private DirtyBlocks(DirtyBlocks previous) {
        regionBlocks = previous.regionBlocks;
        rangeBlocks = previous.rangeBlocks;
    }

    /** An empty set for the next checkpoint. */
    public DirtyBlocks next() {
        return new DirtyBlocks(this);
    }

    /** For a store beside which no WAL is synced. */
    public void useWholeRegions() {
        rangeBlocks = regionBlocks;
    }

    /** Returns how many of the blocks had not been written before. */
    public int onWritten(int block, int count) {
        int fresh = 0;
        for (int i = block; i < block + count; i++) {
            fresh += written.get(i) ? 0 : 1;
        }
        written.set(block, block + count);
        return fresh;
    }

    public void onAdded(int block, int count) {
        added.set(block, block + count);
    }

    /** The ranges that cover all blocks below {@code end}. */
    SyncRanges ranges(int end) {
        BitSet all = written.get(0, end);
        all.or(added.get(0, end));
        return new SyncRanges(all, rangeBlocks, regionBlocks);
    }
}
