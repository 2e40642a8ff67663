package io.stele.storage.page;

import io.stele.storage.file.DiskWrites;
import io.stele.storage.page.access.VerifiedBlocks;
import io.stele.storage.page.checkpoint.DirtyBlocks;

/** The blocks that the next checkpoint has to sync, and why they are being written. Node thread. */
final class WrittenBlocks {
    private final DiskWrites writes;
    private final VerifiedBlocks verified;
    private final int blockBytes;

    private DirtyBlocks dirty;
    private boolean isReclaiming;
    private boolean isBulkLoad;

    WrittenBlocks(DiskWrites writes, VerifiedBlocks verified, int blockBytes, int regionBlocks) {
        this.writes = writes;
        this.verified = verified;
        this.blockBytes = blockBytes;
        dirty = new DirtyBlocks(blockBytes, regionBlocks);
    }

    boolean isReclaiming() {
        return isReclaiming;
    }

    void reclaiming(boolean on) {
        isReclaiming = on;
    }

    boolean isBulkLoad() {
        return isBulkLoad;
    }

    void expectBulkLoad() {
        isBulkLoad = true;
        dirty.useWholeRegions();
    }

    void onPage(int block, int count) {
        onWritten(block, count, DiskWrites.Cause.TREE_PAGES);
        verified.add(block, 1);
    }

    void onExtent(long position, int length) {
        int block = (int) (position / blockBytes);
        int count = (int) ((position + length - 1) / blockBytes) + 1 - block;
        onWritten(block, count, DiskWrites.Cause.VALUES);
        verified.add(block, count);
    }

    /** The file has grown by these blocks. */
    void onAdded(int block, int count) {
        dirty.onAdded(block, count);
    }

    /** Hands the blocks over to a checkpoint. */
    DirtyBlocks take() {
        DirtyBlocks taken = dirty;
        dirty = taken.next();
        return taken;
    }

    private void onWritten(int block, int count, DiskWrites.Cause cause) {
        long bytes = (long) dirty.onWritten(block, count) * blockBytes;
        writes.add(isReclaiming ? DiskWrites.Cause.RELOCATION : cause, bytes);
    }
}
