package io.stele.storage.page;

import static io.stele.storage.page.layout.PageDescriptor.TREE_COUNT;

import io.stele.storage.file.StorageException;
import io.stele.storage.page.access.Pages;
import io.stele.storage.page.access.VerifiedBlocks;
import io.stele.storage.page.io.PageFile;
import io.stele.storage.page.space.BlockMap;

/**
 * Makes sure that an operation has its blocks before it changes anything, and keeps the store's tables as long as the
 * file. Node thread. {@link FileSpace} decides the length of the file.
 */
final class BlockSupply {
    private static final int RESERVE_MAX = 256;

    private final PageStore store;
    private final PageFile file;
    private final VerifiedBlocks verified;
    private final BlockMap map;
    private final Pages pages;
    private final FileSpace space;
    private final int blockBytes;
    private final int stepBlocks;
    private final int[] reserved = new int[RESERVE_MAX];
    private long cutBytes;

    BlockSupply(PageStore store, PageFile file, VerifiedBlocks verified) {
        this.store = store;
        this.file = file;
        this.verified = verified;
        map = store.map();
        pages = store.pages();
        space = store.space();
        blockBytes = file.meta().blockBytes;
        stepBlocks = file.stepBlocks();
    }

    /** Bytes that were truncated from the file since the store was opened. */
    long cutBytes() {
        return cutBytes;
    }

    /** See {@link PageStore#ensureSpace}. */
    boolean ensureSpace(int operations, long bytes) {
        long allBlocks = bytes / blockBytes + operations;
        int runBlocks = (int) Math.min(allBlocks, store.blocksFor(store.valueLengthMax()));
        long words = (allBlocks + Long.SIZE - 1) / Long.SIZE + wordsForPages(operations, bytes);
        int headroom = bytes > 0 ? space.putHeadroom() : space.removeHeadroom();
        if (space.hasSpace(words, runBlocks, headroom) || space.canGrow(words)) {
            return true;
        }
        while (!space.hasSpace(words, runBlocks, headroom)) {
            if (!tryGrow()) {
                return false;
            }
        }
        return true;
    }

    /**
     * Whether the file has the space that a put would otherwise grow it for; if not, requests that space. True if the
     * request is refused.
     *
     * @param extentLength the hole that the put needs among the values, or 0 if the store has no extents
     */
    boolean isReadyFor(int bytes, int extentLength) {
        int regionBlocks = pages.regionBytes() / blockBytes;
        int steps = map.capacity() / stepBlocks;
        int wanted = steps;
        boolean isExtent = extentLength == bytes;
        if (isExtent ? !hasHole(bytes) : bytes > blockBytes && !canAllocate(store.blocksFor(bytes))) {
            int regions = ceilDiv(map.capacity(), regionBlocks) + ceilDiv(store.blocksFor(bytes), regionBlocks);
            wanted = regions * (regionBlocks / stepBlocks);
        }
        boolean isForPages = wanted == steps || !isExtent;
        if (map.freeWordCount() == 0 || map.freeCount() < space.putHeadroom() + regionBlocks / 16) {
            wanted++;
        }
        return file.stepCount() >= wanted || !space.requestSteps(wanted, isForPages);
    }

    private boolean hasHole(int length) {
        ValueSpace values = store.values();
        return length < blockBytes / 4 || values.findHole(length) >= 0 || values.findRegion(0, Integer.MAX_VALUE) >= 0;
    }

    private static int ceilDiv(int dividend, int divisor) {
        return (dividend + divisor - 1) / divisor;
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
        store.onAdded(firstNew, map.capacity() - firstNew); // no root may cover space that has not been synced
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

    /**
     * The most groups of 64 blocks that the operations can need, with splits at every level. Two bounds apply: each
     * operation's key has at most {@code bytes}, and so have all keys together.
     */
    private long wordsForPages(int operations, long bytes) {
        int keyBytes = (int) Math.min(bytes, store.keyLengthMax());
        long words = operations;
        for (int i = 0; i < TREE_COUNT; i++) {
            BTree tree = store.tree(i);
            long runs = 3 * (Math.max(tree.root().height, 2) + 1L);
            int pageBytes = tree.writer().pageBytes();
            int longest = Math.max(2 * pageBytes, tree.writer().longestBytes());
            int runBlocks = store.blocksFor(Math.max(longest, TreeWriter.bytesFor(1, keyBytes, pageBytes) + pageBytes));
            long eachAll = operations * (runs / Math.max(1, Long.SIZE / runBlocks) + 1);
            long runBytes = operations * (long) longest + TreeWriter.BRANCH_ENTRIES_MIN * bytes;
            long together = operations + 2 * runs * (runBytes / blockBytes + operations) / Long.SIZE;
            words = Math.max(words, Math.min(eachAll, together));
        }
        return words;
    }
}
