package io.stele.storage.page;

import static io.stele.storage.page.layout.PageDescriptor.TREE_COUNT;

import io.stele.storage.page.access.Pages;
import io.stele.storage.page.io.PageFile;
import io.stele.storage.page.space.BlockMap;
import java.util.List;

/** Tells how much space pages and values take together, and whether operations will fit. Node thread. */
final class SpaceAccounts {
    private final PageFile file;
    private final BlockMap map;
    private final FileSpace space;
    private final ValueSpace values;
    private final List<BTree> trees;
    private final Pages pages;
    private final BlockSupply supply;
    private final int blockBytes;
    private final int stepBlocks;
    private final int keyLengthMax;
    private final int valueLengthMax;

    SpaceAccounts(PageFile file, BlockMap map, FileSpace space, ValueSpace values, List<BTree> trees, TreeParts parts) {
        this.file = file;
        this.map = map;
        this.space = space;
        this.values = values;
        this.trees = trees;
        pages = parts.pages();
        supply = parts.supply();
        blockBytes = pages.blockBytes();
        stepBlocks = file.stepBlocks();
        keyLengthMax = parts.keyLengthMax();
        valueLengthMax = parts.valueLengthMax();
    }

    long usedBytes() {
        return (long) map.liveCount() * blockBytes + values.liveBytes();
    }

    long releasedBytes() {
        return supply.releasedBytes() + values.releasedBytes();
    }

    long expectedGrowth() {
        return space.expectedGrowth();
    }

    /** See {@link PageStore#ensureSpace}. */
    boolean ensureSpace(int operations, long bytes) {
        long allBlocks = bytes / blockBytes + operations;
        int runBlocks = (int) Math.min(allBlocks, pages.blocksFor(valueLengthMax));
        long words = (allBlocks + Long.SIZE - 1) / Long.SIZE + wordsForPages(operations, bytes);
        int headroom = bytes > 0 ? space.putHeadroom() : space.removeHeadroom();
        if (space.hasSpace(words, runBlocks, headroom) || space.canGrow(words)) {
            return true;
        }
        while (!space.hasSpace(words, runBlocks, headroom)) {
            if (!supply.tryGrow()) {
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
        if (isExtent ? !hasHole(bytes) : bytes > blockBytes && !supply.canAllocate(pages.blocksFor(bytes))) {
            int regions = ceilDiv(map.capacity(), regionBlocks) + ceilDiv(pages.blocksFor(bytes), regionBlocks);
            wanted = regions * (regionBlocks / stepBlocks);
        }
        boolean isForPages = wanted == steps || !isExtent;
        if (map.freeWordCount() == 0 || map.freeCount() < space.putHeadroom() + regionBlocks / 16) {
            wanted++;
        }
        return file.stepCount() >= wanted || !space.requestSteps(wanted, isForPages);
    }

    private boolean hasHole(int length) {
        return length < blockBytes / 4
                || values.findHole(length) >= 0
                || values.findRegion(0, Integer.MAX_VALUE, space.putHeadroom()) >= 0;
    }

    private static int ceilDiv(int dividend, int divisor) {
        return (dividend + divisor - 1) / divisor;
    }

    /**
     * The most groups of 64 blocks that the operations can need, with splits at every level. Two bounds apply: each
     * operation's key has at most {@code bytes}, and so have all keys together.
     */
    private long wordsForPages(int operations, long bytes) {
        int keyBytes = (int) Math.min(bytes, keyLengthMax);
        long words = operations;
        for (int i = 0; i < TREE_COUNT; i++) {
            BTree tree = trees.get(i);
            long runs = 3 * (Math.max(tree.root().height, 2) + 1L);
            int pageBytes = tree.writer().pageBytes();
            int longest = Math.max(2 * pageBytes, tree.writer().longestBytes());
            int runBlocks = pages.blocksFor(Math.max(longest, TreeWriter.bytesFor(1, keyBytes, pageBytes) + pageBytes));
            long eachAll = operations * (runs / Math.max(1, Long.SIZE / runBlocks) + 1);
            long runBytes = operations * (long) longest + TreeWriter.BRANCH_ENTRIES_MIN * bytes;
            long together = operations + 2 * runs * (runBytes / blockBytes + operations) / Long.SIZE;
            words = Math.max(words, Math.min(eachAll, together));
        }
        return words;
    }
}
