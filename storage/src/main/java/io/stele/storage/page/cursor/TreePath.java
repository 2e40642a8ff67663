package io.stele.storage.page.cursor;

import io.stele.storage.page.access.NotCached;
import io.stele.storage.page.access.Page;
import io.stele.storage.page.access.PageGuard;
import io.stele.storage.page.access.Pages;
import io.stele.storage.page.access.SearchKey;
import io.stele.storage.page.layout.PageDescriptor;
import io.stele.storage.page.layout.TreeRoot;
import java.util.Arrays;
import org.agrona.collections.Hashing;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * The pages from a root down to one leaf, with the slot taken in each. Depth 0 is the root.
 *
 * <p>A search runs on unverified bytes and its result is verified. A key found in a live leaf of the tree, or missing
 * between two of its entries, is in the right place whichever way led there; only a miss at a leaf's edge depends on
 * the branches. A path of a frozen state may rest on a page for long, so it reads verified private copies instead.
 */
public final class TreePath {
    /** A scan that meets an uncached leaf requests this many leaves with it. */
    private static final int READ_AHEAD_LEAVES = 32;

    public final int[] blocks = new int[PageDescriptor.HEIGHT_MAX];
    public final int[] offsets = new int[PageDescriptor.HEIGHT_MAX];
    public final int[] indexes = new int[PageDescriptor.HEIGHT_MAX];
    public final UnsafeBuffer[] buffers = new UnsafeBuffer[PageDescriptor.HEIGHT_MAX];

    private final PageGuard[] guards = new PageGuard[PageDescriptor.HEIGHT_MAX];

    /** By block. With several, a batch can hold all leaves of a small tree, such as that of the sessions. */
    private final PageGuard[] leafGuards;

    private final Pages pages;
    private final TreeRoot root;
    private int height;
    /** Depth of the page entered last. */
    private int entered;
    /** Whether the path leads to the last leaf, and no entry exceeds {@link #appendedKey}. */
    private boolean isAppending;
    /** Null in a path that has never appended. */
    private SearchKey appendedKey;

    public TreePath(Pages pages, TreeRoot root) {
        this(pages, root, 1);
    }

    /** A writer's path, which holds up to this many leaves in a batch: a power of two. */
    public TreePath(Pages pages, TreeRoot root, int heldLeavesMax) {
        leafGuards = new PageGuard[heldLeavesMax];
        Arrays.setAll(leafGuards, i -> new PageGuard(pages));
        this.pages = pages;
        this.root = root;
    }

    /** Starts at the root, unless the tree is empty. */
    public void begin() {
        height = root.height;
        isAppending = false;
        if (height > 0) {
            enter(0, root.block, root.crc);
        }
    }

    /** The guard of a page that was visited; after a descent the leaf was. */
    public PageGuard guard(int depth) {
        if (depth == leaf()) {
            return leafGuard(blocks[depth]);
        }
        if (guards[depth] == null) {
            guards[depth] = new PageGuard(pages);
        }
        return guards[depth];
    }

    /** The guard that this path uses for a leaf. */
    public PageGuard leafGuard(int block) {
        return leafGuards[Hashing.hash(block, leafGuards.length - 1)];
    }

    /** Verifies the header of the page at {@code depth}. */
    public PageGuard visit(int depth) {
        PageGuard guard = guard(depth);
        if (!pages.isFrozen()) {
            guard.visit(blocks[depth]);
            if (buffers[depth].getByte(offsets[depth] + PageDescriptor.PAGE_TREE_ID) != root.treeId
                    || Page.level(buffers[depth], offsets[depth]) != level(depth)) {
                throw pages.corrupt(blocks[depth], "is not the page that its parent expects");
            }
        }
        return guard;
    }

    /** Verifies the branches of a complete path, whole. */
    public void checkBranches() {
        for (int depth = 0; depth < leaf(); depth++) {
            pages.checkWhole(blocks[depth]);
        }
    }

    /** Verifies the pages entered, whole. */
    private void checkWhole() {
        for (int depth = 0; depth <= entered; depth++) {
            pages.checkWhole(blocks[depth]);
        }
    }

    public int height() {
        return height;
    }

    public int leaf() {
        return height - 1;
    }

    public int level(int depth) {
        return height - 1 - depth;
    }

    public int count(int depth) {
        return Page.count(buffers[depth], offsets[depth]);
    }

    /** Blocks of the longest page on the path. */
    public int longestBlocks() {
        int longest = 0;
        for (int depth = 0; depth < height; depth++) {
            longest = Math.max(longest, Page.blockCount(buffers[depth], offsets[depth]));
        }
        return longest;
    }

    public void set(int depth, int block) {
        blocks[depth] = block;
        buffers[depth] = pages.buffer(block);
        offsets[depth] = pages.offset(block);
    }

    /** Goes to the leaf that holds or would hold the key; true if the key is there, at the leaf's index. */
    public boolean descend(SearchKey key) {
        if (height == 0) {
            return false;
        }
        pages.onRead(1);
        findLeaf(key);
        boolean found;
        try {
            found = search(key);
        } catch (IndexOutOfBoundsException e) {
            checkWhole();
            throw e;
        }
        if (found) {
            guard(leaf()).checkEntry(indexes[leaf()]);
        } else {
            checkMiss();
        }
        return found;
    }

    /** After a descent: the index of another key in the same leaf, which is verified, or a negative number. */
    public int searchInLeaf(SearchKey key) {
        int leaf = leaf();
        int index;
        try {
            index = searchLeaf(buffers[leaf], offsets[leaf], key, guard(leaf));
        } catch (IndexOutOfBoundsException e) {
            checkWhole();
            throw e;
        }
        if (index >= 0) {
            guard(leaf).checkEntry(index);
        } else {
            checkNeighbours(leaf, ~index);
        }
        return index;
    }

    /** Begins and descends. A run of ascending keys, such as revisions, needs no search and no check of neighbours. */
    public boolean descendForPut(SearchKey key) {
        if (tryFollow(key)) {
            visit(leaf());
            indexes[leaf()] = count(leaf());
            return false;
        }
        begin();
        boolean found = descend(key);
        if (blocks[leaf()] == root.lastLeaf && indexes[leaf()] == count(leaf())) {
            isAppending = true;
            appendedKey = appendedKey == null ? new SearchKey() : appendedKey;
            appendedKey.set(key.bytes(), 0, key.length());
        }
        return found;
    }

    /** Whether the path leads to the last leaf, and the last put went to its end. */
    public boolean isAppending() {
        return isAppending;
    }

    /** Whether the key belongs at the end of the path's leaf; if so, the caller is expected to put it there. */
    public boolean tryFollow(SearchKey key) {
        boolean follows = isAppending && key.compareTo(appendedKey.bytes(), 0, appendedKey.length(), 0) > 0;
        if (follows) {
            appendedKey.set(key.bytes(), 0, key.length());
        }
        return follows;
    }

    /** Continues to append in a new last leaf, which has the same parent as the previous one. */
    public void enterAddedLeaf(int indexInParent, int block) {
        indexes[leaf() - 1] = indexInParent;
        set(leaf(), block);
        root.lastLeaf = block;
        isAppending = true;
    }

    /** An entry was appended without this path, so its last key is no longer the greatest. */
    public void onAppendedElsewhere() {
        isAppending = false;
    }

    /** A page of the tree was added or freed, so another leaf may be the last one. */
    public void onShapeChanged() {
        root.lastLeaf = 0;
        isAppending = false;
    }

    /**
     * In a dry run, after a descent: requests the neighbours with which a page may be merged once about {@code count}
     * entries like the found one are removed.
     */
    public void fetchNeighbours(int count) {
        for (int depth = leaf(); depth > 0; depth--) {
            UnsafeBuffer b = buffers[depth];
            int p = offsets[depth];
            int bytes = pages.pageBytes(blocks[depth]);
            int used = bytes - Page.free(b, p, Page.stride(level(depth)));
            long remaining = used - (long) used * count / Math.max(1, count(depth));
            if (remaining >= bytes / 3) {
                return;
            }
            int from = Math.max(0, indexes[depth - 1] - 1);
            pages.residency().fetchChildren(buffers[depth - 1], offsets[depth - 1], from, 3, root.treeId);
        }
    }

    /** Enters the next leaf of a scan, and has the leaves after it read in parallel if they are not cached. */
    private void enterNextLeaf(int depth) {
        boolean lacksDryRun = pages.cache().isCold()
                && !pages.isFrozen()
                && !pages.residency().isDryRun();
        if (lacksDryRun && indexes[depth] % (READ_AHEAD_LEAVES / 2) == 1) { // as in a very long deletion
            fetchNextLeaves(depth);
        }
        try {
            enterCheckedChild(depth);
        } catch (NotCached e) {
            fetchNextLeaves(depth);
            throw e;
        }
    }

    private void fetchNextLeaves(int depth) {
        pages.residency()
                .fetchChildren(buffers[depth], offsets[depth], indexes[depth] + 1, READ_AHEAD_LEAVES, root.treeId);
    }

    private void checkMiss() {
        int leaf = leaf();
        int index = indexes[leaf];
        checkNeighbours(leaf, index);
        if (index > 0 && (index < count(leaf) || blocks[leaf] == root.lastLeaf)) {
            return;
        }
        for (int depth = 0; depth < leaf; depth++) {
            visit(depth).checkSlots(indexes[depth], indexes[depth] + 1);
            checkNeighbours(depth, indexes[depth] + 1);
        }
        if (isRightEdge(leaf)) {
            root.lastLeaf = blocks[leaf];
        }
    }

    /** A binary search that ends before {@code index} is right if the prefix and the keys on both sides are intact. */
    private void checkNeighbours(int depth, int index) {
        PageGuard guard = guard(depth);
        int first = Page.firstKeyed(level(depth));
        int count = count(depth);
        if (first < count) {
            guard.checkKey(first);
        }
        if (index > first) {
            guard.checkKey(index - 1);
        }
        if (index < count) {
            guard.checkKey(index);
        }
    }

    /** Goes from the root to the key's leaf, and returns its block. Nothing is verified that was touched before. */
    int findLeaf(SearchKey key) {
        try {
            for (int depth = 0; depth < leaf(); depth++) {
                indexes[depth] = Page.searchChild(buffers[depth], offsets[depth], key);
                enterChild(depth);
            }
        } catch (IndexOutOfBoundsException e) {
            checkWhole();
            throw e;
        }
        return blocks[leaf()];
    }

    private boolean search(SearchKey key) {
        int leaf = leaf();
        guard(leaf).prefetchSlots(buffers[leaf], offsets[leaf]);
        int index = searchLeaf(buffers[leaf], offsets[leaf], key, visit(leaf));
        indexes[leaf] = index >= 0 ? index : ~index;
        return index >= 0;
    }

    /** The leaf's common prefix is in its first entry. Reading it costs a cache miss, which a hit can do without. */
    private int searchLeaf(UnsafeBuffer b, int p, SearchKey key, PageGuard guard) {
        int prefix = Page.prefixLength(b, p);
        if (prefix <= key.length()) {
            int index = Page.searchSlots(b, p, PageDescriptor.LEAF_SLOT_BYTES, 0, key, prefix, guard);
            if (index >= 0 && Page.isKey(b, p, PageDescriptor.LEAF_SLOT_BYTES, index, key)) {
                return index;
            }
        }
        int index = Page.search(b, p, PageDescriptor.LEAF_SLOT_BYTES, 0, key);
        if (index >= 0) { // the first entry has the key's prefix, and this one does not
            throw pages.changed(blocks[leaf()]);
        }
        return index;
    }

    /** Goes to the first entry below the page at {@code depth}. */
    void descendFirst(int depth) {
        for (int d = depth; d < height - 1; d++) {
            visit(d);
            indexes[d] = 0;
            enterCheckedChild(d);
        }
        visit(height - 1);
        indexes[height - 1] = 0;
    }

    /** Goes to the last entry below the page at {@code depth}. */
    void descendLast(int depth) {
        for (int d = depth; d < height - 1; d++) {
            visit(d);
            indexes[d] = count(d) - 1;
            enterCheckedChild(d);
        }
        visit(height - 1);
        indexes[height - 1] = count(height - 1) - 1;
    }

    /** From the end of a leaf to the next leaf's first entry; false if there is none. */
    boolean nextLeaf() {
        for (int depth = height - 2; depth >= 0; depth--) {
            visit(depth);
            if (indexes[depth] + 1 < count(depth)) {
                indexes[depth]++;
                if (depth == height - 2) {
                    enterNextLeaf(depth);
                } else {
                    enterCheckedChild(depth);
                }
                descendFirst(depth + 1);
                return true;
            }
        }
        return false;
    }

    /** From the start of a leaf to the previous leaf's last entry; false if there is none. */
    boolean previousLeaf() {
        for (int depth = height - 2; depth >= 0; depth--) {
            visit(depth);
            if (indexes[depth] > 0) {
                indexes[depth]--;
                enterCheckedChild(depth);
                descendLast(depth + 1);
                return true;
            }
        }
        return false;
    }

    public boolean isRightEdge(int depth) {
        for (int d = 0; d < depth; d++) {
            if (indexes[d] != count(d) - 1) {
                return false;
            }
        }
        return true;
    }

    /** Counted entries before the current place. */
    long rank() {
        long rank = 0;
        for (int d = 0; d < height; d++) {
            visit(d).checkSlots(0, indexes[d]);
            rank += Page.weightOf(buffers[d], offsets[d], level(d), 0, indexes[d]);
        }
        return rank;
    }

    /** Counted entries of the leaf, from the place of the last descent up to an index. */
    long countInLeaf(int end) {
        int leaf = leaf();
        if (end <= indexes[leaf]) {
            return 0;
        }
        guard(leaf).checkSlots(indexes[leaf], end);
        return Page.weightOf(buffers[leaf], offsets[leaf], 0, indexes[leaf], end);
    }

    public void enterChild(int depth) {
        UnsafeBuffer b = buffers[depth];
        int p = offsets[depth];
        int index = indexes[depth];
        enter(depth + 1, Page.child(b, p, index), Page.childCrc(b, p, index));
    }

    private void enterCheckedChild(int depth) {
        guard(depth).checkSlots(indexes[depth], indexes[depth] + 1);
        enterChild(depth);
    }

    private void enterCopy(int depth, int block, int crc) {
        if (blocks[depth] == block) {
            return;
        }
        pages.checkWhole(block, crc, root.treeId, level(depth));
        int bytes = pages.pageBytes(block);
        if (buffers[depth] == null || buffers[depth].capacity() < bytes) {
            buffers[depth] = new UnsafeBuffer(new byte[bytes]);
        }
        buffers[depth].putBytes(0, pages.buffer(block), pages.offset(block), bytes);
        blocks[depth] = block;
    }

    private void enter(int depth, int block, int crc) {
        if (pages.isFrozen()) {
            enterCopy(depth, block, crc);
            return;
        }
        pages.check(block, crc, root.treeId, level(depth));
        entered = depth;
        set(depth, block);
    }
}
