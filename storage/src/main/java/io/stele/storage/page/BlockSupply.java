package io.stele.storage.page;

import io.stele.storage.file.StorageException;
import io.stele.storage.page.access.Pages;
import io.stele.storage.page.access.VerifiedBlocks;
import io.stele.storage.page.io.LeafBuffers;
import io.stele.storage.page.io.PageFile;
import io.stele.storage.page.space.BlockMap;
import io.stele.storage.page.space.FreedRanges;
import io.stele.storage.page.space.LeafRotation;

/**
 * Allocates and frees the blocks of pages. It makes sure that an operation has its blocks before it changes anything,
 * and keeps the store's tables as long as the file. Node thread. {@link FileSpace} decides the length of the file.
 */
final class BlockSupply {
    private static final int RESERVE_MAX = 256;

    private final PageFile file;
    private final VerifiedBlocks verified;
    private final LeafBuffers leaves;
    private final BlockMap map;
    private final Pages pages;
    private final FileSpace space;
    private final WrittenBlocks written;
    private final Epochs epochs;
    private final LeafRotation rotation;
    private final FreedRanges freed;
    private final int blockBytes;
    private final int stepBlocks;
    private final int[] reserved = new int[RESERVE_MAX];
    private long cutBytes;

    BlockSupply(
            PageFile file,
            Pages pages,
            LeafBuffers leaves,
            BlockMap map,
            FileSpace space,
            VerifiedBlocks verified,
            WrittenBlocks written,
            Epochs epochs) {
        this.file = file;
        this.pages = pages;
        this.leaves = leaves;
        this.map = map;
        this.space = space;
        this.verified = verified;
        this.written = written;
        this.epochs = epochs;
        rotation = new LeafRotation(map);
        freed = new FreedRanges((block, count) -> release((int) block, count));
        blockBytes = file.meta().blockBytes;
        stepBlocks = file.stepBlocks();
    }

    /** Bytes that were truncated from the file since the store was opened. */
    long cutBytes() {
        return cutBytes;
    }

    /** Bytes that only frozen states refer to. */
    long awaitingBytes() {
        return freed.count() * blockBytes;
    }

    /** The total of the bytes that were freed once no frozen state referred to them. */
    long releasedBytes() {
        return freed.released() * blockBytes;
    }

    int allocate(int count) {
        epochs.noteAllocation();
        int block = count == 1 && !written.isReclaiming() ? rotation.allocate() : map.allocate(count);
        while (block < 0) {
            grow();
            block = map.allocate(count);
        }
        assert epochs.isUnfrozen(epochs.current()) : "pages are written in the frozen epoch " + epochs.current();
        assert block + count <= map.capacity() : "block " + block + " lies beyond the allocated file";
        pages.cache().prepareForStores(block, count);
        space.noteAllocated(block, count, true);
        written.onPage(block, count);
        return block;
    }

    void free(int block, int count, long bornEpoch) {
        long epoch = epochs.current();
        assert bornEpoch <= epoch : "block " + block + " is of the future epoch " + bornEpoch;
        pages.onFreed(block);
        map.unlink(block, count);
        if (bornEpoch == epoch) {
            assert epochs.isChanged() && epochs.isUnfrozen(bornEpoch)
                    : "block " + block + " is reused under a root or a view";
            release(block, count);
        } else {
            freed.add(block, count, bornEpoch, epoch);
        }
    }

    private void release(int block, int count) {
        leaves.discard(block, count);
        map.release(block, count);
    }

    /** See {@link FreedRanges#release}. */
    void releaseFreed(long[] frozen, int frozenCount) {
        freed.release(frozen, frozenCount);
    }

    void onCheckpointBegun() {
        rotation.onBegin();
    }

    /** Refuses a put, before anything changes, that would take the last free blocks. */
    void requireSpaceForPut() {
        if (map.freeCount() < space.putHeadroom()) {
            grow();
        }
    }

    /** Refuses a removal, before anything changes, that would leave too little for a checkpoint. */
    void requireSpaceForRemove() {
        if (map.freeCount() < space.removeHeadroom()) {
            grow();
        }
    }

    /** Whether an allocation would succeed without growing the file. */
    boolean canAllocate(int count) {
        return map.find(count) >= 0;
    }

    /** Guarantees that {@code runs} allocations of at most {@code count} blocks will succeed, or throws. */
    void reserve(int runs, int count) {
        if (!canReserve(runs, count)) {
            grow();
            reserve(runs, count);
        }
    }

    /** Whether {@code runs} allocations of at most {@code count} blocks would succeed without growing the file. */
    boolean canReserve(int runs, int count) {
        if (count <= Long.SIZE && (long) map.freeWordCount() * (Long.SIZE / count) >= runs) {
            return true;
        }
        int taken = 0;
        while (taken < runs) {
            int block = map.allocate(count);
            if (block < 0) {
                break;
            }
            reserved[taken++] = block;
        }
        for (int i = 0; i < taken; i++) {
            map.unlink(reserved[i], count);
            map.release(reserved[i], count);
        }
        return taken == runs;
    }

    /** Adopts the steps that another thread has added, or grows the file by one step itself. */
    void grow() {
        int steps = map.capacity() / stepBlocks;
        if (file.stepCount() <= steps) {
            space.growTo(steps + 1);
        }
        int firstNew = map.capacity();
        adopt();
        pages.cache().onAdded(firstNew, map.capacity() - firstNew);
        written.onAdded(firstNew, map.capacity() - firstNew); // no root may cover space that has not been synced
    }

    /** False if the disk is full. */
    boolean tryGrow() {
        try {
            grow();
            return true;
        } catch (StorageException e) {
            if (e.kind() != StorageException.Kind.NO_SPACE) {
                throw e;
            }
            return false;
        }
    }

    void adopt() {
        int blocks = file.stepCount() * stepBlocks;
        pages.buffers(file.buffers(), blocks);
        verified.capacity(blocks);
        pages.table().capacity(blocks);
        map.capacity(blocks);
    }

    /** Retires the free end of the file, or requests growth. */
    void fitFile() {
        int steps = space.stepsToKeep();
        if (steps < map.capacity() / stepBlocks) {
            cutBytes += (map.capacity() - (long) steps * stepBlocks) * blockBytes;
            file.retire(steps);
            pages.buffers(file.buffers(), steps * stepBlocks);
            map.capacity(steps * stepBlocks);
        }
        space.noteBegin(steps);
    }
}
