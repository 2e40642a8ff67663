package io.stele.storage.page;

import static io.stele.storage.page.layout.PageDescriptor.ENTRY_KEY;
import static io.stele.storage.page.layout.PageDescriptor.LEAF_SLOT_BYTES;
import static io.stele.storage.page.layout.PageDescriptor.PAGE_HEADER_BYTES;

import io.stele.storage.page.access.Page;
import io.stele.storage.page.access.Pages;
import io.stele.storage.page.access.SearchKey;
import io.stele.storage.page.cursor.TreePath;
import io.stele.storage.page.cursor.ValueReference;
import io.stele.storage.page.layout.Slice;
import io.stele.storage.page.layout.TreeRoot;
import java.util.BitSet;
import org.agrona.DirectBuffer;
import org.agrona.collections.IntArrayList;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Removes many entries of a tree for the price of one visit to each of their leaves. The caller goes through the
 * leaves in key order, reads what it needs, and marks the entries to remove.
 *
 * <p>Neighbouring leaves with marks form a <em>run</em>, which is rewritten when it ends. The unmarked entries move
 * together into new leaves that are no longer than they need to be, and the old leaves are freed. So a leaf in which
 * nothing survives is never copied. The tree must not be used otherwise between {@link #begin} and {@link #end}, but
 * other trees may be. Node thread.
 */
public final class LeafPruner {
    private final BTree tree;
    private final Epochs epochs;
    private final BlockSupply supply;
    private final Pages pages;
    private final TreeRoot root;
    private final TreePath path;
    private final TreeWriter writer;
    private final TreeShrinker shrinker;
    private final SearchKey key = new SearchKey();

    /** The leaves of the run, which have one parent. */
    private final IntArrayList run = new IntArrayList();

    /** A bit for each entry of the run's leaves, and then of the current leaf. */
    private final BitSet marks = new BitSet();

    /** A key of the run's first leaf. */
    private final SearchKey runKey = new SearchKey();

    private int runParent;
    private int runEndIndex;
    private int runEntryCount;
    private boolean isVerified;

    LeafPruner(BTree tree, TreeParts parts) {
        this.tree = tree;
        epochs = parts.epochs();
        supply = parts.supply();
        pages = parts.pages();
        root = tree.root();
        path = tree.path();
        writer = tree.writer();
        shrinker = tree.shrinker();
    }

    /** Begins a batch of the store. A parent that loses many leaves is verified once, and gets its checksums once. */
    public void begin() {
        pages.beginBatch();
        pages.keepRewrites();
    }

    /** Must follow {@link #begin}, also after an exception. Marks that {@link #flush} has not seen are forgotten. */
    public void end() {
        run.clear();
        marks.clear();
        runEntryCount = 0;
        pages.endBatch();
    }

    /**
     * Makes the key's leaf the current one, and returns the key's index in it, or -1 if the tree lacks the key. The key
     * must follow all entries of the leaves that were {@linkplain #prune pruned} since the last {@link #flush}.
     */
    public int seek(DirectBuffer buffer, int offset, int length) {
        assert marks.length() <= runEntryCount : "the marks of the previous leaf were not pruned";
        key.set(buffer, offset, length);
        if (!descend(key)) {
            return -1;
        }
        int parent = path.leaf() - 1;
        if (!run.isEmpty() && (path.blocks[parent] != runParent || path.indexes[parent] != runEndIndex)) {
            flush();
            descend(key);
        }
        isVerified = false;
        return path.indexes[path.leaf()];
    }

    /** The key's index in the current leaf, or -1. */
    public int indexOf(DirectBuffer buffer, int offset, int length) {
        key.set(buffer, offset, length);
        return Math.max(-1, path.searchInLeaf(key));
    }

    /** Verifies the current leaf as a whole, which is cheaper than verifying many of its entries one by one. */
    public void verifyLeaf() {
        if (!isVerified) {
            path.guard(path.leaf()).checkWhole();
            isVerified = true;
        }
    }

    public int entryCount() {
        return path.count(path.leaf());
    }

    /** Bytes that the entries take in the current leaf. */
    public int usedBytes() {
        return writer.bytesOf(path.leaf()) - PAGE_HEADER_BYTES - Page.free(buffer(), offset(), LEAF_SLOT_BYTES);
    }

    /** Whether the current leaf is newer than the last checkpoint, so that its rewrite takes no further space. */
    public boolean isUnfrozen() {
        return Page.epoch(buffer(), offset()) == epochs.current();
    }

    /** Whether all values of the current leaf lie in it. */
    public boolean isAllInline() {
        path.guard(path.leaf()).checkSlots(0, entryCount());
        for (int i = 0; i < entryCount(); i++) {
            if (Page.isOverflow(buffer(), offset(), i)) {
                return false;
            }
        }
        return true;
    }

    /** Like the value and the summary, a key is valid until the next {@link #seek} or {@link #flush}. */
    public Slice key(int index, Slice into) {
        path.guard(path.leaf()).checkKey(index);
        int entry = Page.entry(buffer(), offset(), LEAF_SLOT_BYTES, index);
        return into.wrap(buffer(), entry + ENTRY_KEY, Page.keyLength(buffer(), entry));
    }

    /** Like the following methods, it takes an index that {@link #seek} or {@link #indexOf} has returned. */
    public Slice value(int index, Slice into) {
        return ValueReference.read(pages, buffer(), offset(), index, into);
    }

    /** The entry's {@link ValueSummary}; false if it has none. */
    public boolean summary(int index, Slice into) {
        return ValueReference.readSummary(buffer(), offset(), index, into);
    }

    /** Bytes that the entry takes in the leaf. */
    public int entryBytes(int index) {
        return entryBytes(buffer(), offset(), index);
    }

    /** Bytes of the entry's value that lie outside the leaf. */
    public int outsideBytes(int index) {
        return Page.isOverflow(buffer(), offset(), index) ? ValueReference.length(buffer(), offset(), index) : 0;
    }

    /** Marks an entry of the current leaf for removal. False if it was marked before. */
    public boolean mark(int index) {
        boolean isNew = !marks.get(runEntryCount + index);
        marks.set(runEntryCount + index);
        return isNew;
    }

    /** Adds the current leaf to the run. Its marked entries stay in the tree until the run ends. */
    public void prune() {
        verifyLeaf();
        int leaf = path.leaf();
        if (run.isEmpty()) {
            copyFirstKey(path.blocks[leaf], runKey);
        }
        run.addInt(path.blocks[leaf]);
        runEntryCount += entryCount();
        if (leaf == 0) {
            flush();
        } else {
            runParent = path.blocks[leaf - 1];
            runEndIndex = path.indexes[leaf - 1] + 1;
        }
    }

    /** Ends the run, and removes its marked entries. */
    public void flush() {
        if (run.isEmpty()) {
            return;
        }
        supply.requireSpaceForRemove();
        descend(runKey);
        int parent = path.leaf() - 1;
        assert path.blocks[parent + 1] == run.getInt(0) : "the tree has changed during a run";
        epochs.noteMutation();
        for (int depth = 0; depth <= parent; depth++) {
            writer.makeWritable(depth);
        }
        boolean hasSurvivors = rewriteRun();
        run.clear();
        marks.clear();
        runEntryCount = 0;
        if (parent >= 0) {
            shrinker.shrink(parent);
        }
        if (hasSurvivors) { // the last new leaf may be thin enough for a merge
            descend(runKey);
            shrinker.shrink(path.leaf());
        }
        pages.finishRewrites();
    }

    /** In a {@code DryRun}: requests the pages that a merge may read once the current leaf loses so many entries. */
    public void fetchNeighbours(int removedCount) {
        path.fetchNeighbours(removedCount);
    }

    /**
     * Cuts the run into groups whose survivors fit into one page, and replaces each group. The cuts lie between the old
     * leaves, so the parent needs no new separator. Returns whether anything survives; then {@link #runKey} is a key of
     * the last new leaf.
     */
    private boolean rewriteRun() {
        boolean hasSurvivors = false;
        int firstMark = 0;
        for (int from = 0, to = 0; from < run.size(); from = to) {
            int used = 0;
            int longest = 0;
            int endMark = firstMark;
            for (; to < run.size(); to++) {
                UnsafeBuffer b = pages.buffer(run.getInt(to));
                int p = pages.offset(run.getInt(to));
                int count = Page.count(b, p);
                int leafUsed = 0;
                int leafLongest = 0;
                for (int i = nextSurvivor(endMark, 0); i < count; i = nextSurvivor(endMark, i + 1)) {
                    leafUsed += entryBytes(b, p, i);
                    leafLongest = Math.max(leafLongest, entryBytes(b, p, i));
                }
                if (to > from && PAGE_HEADER_BYTES + used + leafUsed > writer.pageBytes()) {
                    break;
                }
                used += leafUsed;
                longest = Math.max(longest, leafLongest);
                endMark += count;
            }
            replace(from, to, firstMark, used == 0 ? 0 : writer.newPage(0, shrinker.leafBytesFor(used, longest)));
            hasSurvivors |= used > 0;
            firstMark = endMark;
        }
        return hasSurvivors;
    }

    /** Moves the survivors of some leaves of the run into a new leaf, which is 0 if there are none, and links that. */
    private void replace(int from, int to, int firstMark, int target) {
        int parent = path.leaf() - 1;
        if (parent >= 0) {
            pages.beginRewrite(path.blocks[parent]);
        }
        int mark = firstMark;
        int removedWeight = 0;
        for (int i = from; i < to; i++) {
            int block = run.getInt(i);
            int count = Page.count(pages.buffer(block), pages.offset(block));
            removedWeight += empty(block, mark, target);
            writer.free(block);
            mark += count;
        }
        if (removedWeight != 0) {
            writer.addWeight(-removedWeight);
        }
        if (target != 0) {
            Page.refit(pages.buffer(target), pages.offset(target));
            pages.finishRewrite(target);
            copyFirstKey(target, runKey);
        }
        if (parent >= 0) {
            link(parent, to - from, target);
        } else {
            root.page(target);
            root.height = target == 0 ? 0 : 1;
        }
    }

    /** Appends a leaf's survivors to the target and releases its other entries. Returns the weight of those. */
    private int empty(int block, int firstMark, int target) {
        UnsafeBuffer b = pages.buffer(block);
        int p = pages.offset(block);
        int weight = 0;
        for (int i = 0, count = Page.count(b, p); i < count; i++) {
            if (marks.get(firstMark + i)) {
                weight += tree.release(b, p, i);
            } else {
                Page.append(pages.buffer(target), pages.offset(target), b, p, i, i + 1);
            }
        }
        return weight;
    }

    /** Replaces children of the parent, from the path's on, by the target or by nothing. The path moves past them. */
    private void link(int parent, int childCount, int target) {
        UnsafeBuffer b = path.buffers[parent];
        int p = path.offsets[parent];
        int removedCount = childCount;
        if (target != 0) {
            UnsafeBuffer leaf = pages.buffer(target);
            int at = pages.offset(target);
            Page.child(b, p, path.indexes[parent], target);
            Page.weight(b, p, path.indexes[parent], Page.weightOf(leaf, at, 0, 0, Page.count(leaf, at)));
            path.indexes[parent]++;
            removedCount--;
        }
        for (int i = 0; i < removedCount; i++) {
            Page.remove(b, p, path.indexes[parent]);
        }
    }

    private int nextSurvivor(int firstMark, int index) {
        return marks.nextClearBit(firstMark + index) - firstMark;
    }

    private void copyFirstKey(int block, SearchKey into) {
        UnsafeBuffer b = pages.buffer(block);
        int entry = Page.entry(b, pages.offset(block), LEAF_SLOT_BYTES, 0);
        into.set(b, entry + ENTRY_KEY, Page.keyLength(b, entry));
    }

    private boolean descend(SearchKey to) {
        path.begin();
        return path.descend(to);
    }

    private UnsafeBuffer buffer() {
        return path.buffers[path.leaf()];
    }

    private int offset() {
        return path.offsets[path.leaf()];
    }

    private static int entryBytes(UnsafeBuffer b, int p, int index) {
        return LEAF_SLOT_BYTES + Page.entryBytes(b, Page.entry(b, p, LEAF_SLOT_BYTES, index));
    }
}
