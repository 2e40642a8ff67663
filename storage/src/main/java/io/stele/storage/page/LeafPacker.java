package io.stele.storage.page;

import static io.stele.storage.page.layout.PageDescriptor.BRANCH_SLOT_BYTES;
import static io.stele.storage.page.layout.PageDescriptor.ENTRY_KEY;
import static io.stele.storage.page.layout.PageDescriptor.LEAF_SLOT_BYTES;
import static io.stele.storage.page.layout.PageDescriptor.PAGE_HEADER_BYTES;

import io.stele.storage.page.access.Page;
import io.stele.storage.page.access.Pages;
import io.stele.storage.page.access.SearchKey;
import io.stele.storage.page.cursor.TreePath;
import org.agrona.concurrent.UnsafeBuffer;

/** Packs a group of neighbouring leaves that have become sparse into fewer pages. */
final class LeafPacker {
    static final int GROUP_MAX = 16;

    /** Leaves are packed only where that frees a third of them: trees that grow at random are never quite full. */
    private static final int PACKED_SHARE = 3;

    private final Epochs epochs;
    private final UnsafeBuffer scratch;
    private final Pages pages;
    private final int[] group = new int[GROUP_MAX];
    private final int[] cutPage = new int[GROUP_MAX];
    private final int[] cutIndex = new int[GROUP_MAX];

    LeafPacker(TreeParts parts) {
        epochs = parts.epochs();
        scratch = parts.scratch();
        pages = parts.pages();
    }

    /**
     * Collects sibling leaves of equal length, starting at the path's leaf. Most groups are left as they are, so a leaf
     * is verified as a whole only when it is packed or moved.
     */
    int gather(TreePath path, int treeId) {
        int leaf = path.leaf();
        group[0] = path.blocks[leaf];
        if (leaf == 0) {
            return 1;
        }
        UnsafeBuffer parent = path.buffers[leaf - 1];
        int pp = path.offsets[leaf - 1];
        int first = path.indexes[leaf - 1];
        if (pages.residency().isDryRun()) {
            pages.residency().fetchChildren(parent, pp, first + 1, 2 * GROUP_MAX, treeId); // and the next group
        }
        int count = 1;
        while (count < GROUP_MAX && first + count < Page.count(parent, pp)) {
            int block = Page.child(parent, pp, first + count);
            pages.check(block, Page.childCrc(parent, pp, first + count), treeId, 0);
            if (pages.pageBytes(block) != pages.pageBytes(group[0])) {
                break;
            }
            group[count++] = block;
        }
        return count;
    }

    /** Packs the group into fewer pages, if that many suffice. */
    boolean pack(BTree tree, int count) {
        TreePath path = tree.path();
        int bytes = pages.pageBytes(group[0]);
        int depth = path.leaf() - 1;
        int pageCountMax = count - Math.max(1, count / PACKED_SHARE);
        if (pagesNeeded(count, bytes) > pageCountMax) {
            return false; // the usual case, decided from the headers
        }
        for (int i = 0; i < count; i++) {
            pages.checkWhole(group[i]);
        }
        int pageCount = plan(count, bytes);
        assert pageCount >= pagesNeeded(count, bytes) : "packed more entries than there are";
        if (pageCount > pageCountMax || !separatorsFit(path, depth, count, pageCount)) {
            return false;
        }
        for (int d = 0; d <= depth; d++) {
            tree.writer().makeWritable(d);
        }
        epochs.noteMutation();
        pages.beginRewrite(path.blocks[depth]);
        UnsafeBuffer parent = path.buffers[depth];
        int pp = path.offsets[depth];
        int index = path.indexes[depth];
        for (int i = 1; i < count; i++) {
            Page.remove(parent, pp, index + 1);
        }
        for (int i = 0; i < pageCount; i++) {
            int block = build(tree, i, pageCount, count, bytes);
            UnsafeBuffer b = pages.buffer(block);
            int p = pages.offset(block);
            if (i > 0) {
                int entry = Page.entry(b, p, LEAF_SLOT_BYTES, 0);
                int keyLength = separatorLength(i);
                int need = BRANCH_SLOT_BYTES + ENTRY_KEY + keyLength;
                Page.makeGap(parent, pp, need, tree.writer().bytesOf(depth), scratch);
                Page.insert(parent, pp, index + i, b, entry + ENTRY_KEY, keyLength, 0);
            }
            Page.child(parent, pp, index + i, block);
            Page.weight(parent, pp, index + i, Page.weightOf(b, p, 0, 0, Page.count(b, p)));
        }
        for (int i = 0; i < count; i++) {
            tree.writer().free(group[i]);
        }
        tree.shrinker().shrink(depth);
        return true;
    }

    /** The group's entries take this many pages at least. */
    private int pagesNeeded(int count, int bytes) {
        int available = bytes - PAGE_HEADER_BYTES;
        long used = 0;
        for (int i = 0; i < count; i++) {
            used += available - Page.free(pages.buffer(group[i]), pages.offset(group[i]), LEAF_SLOT_BYTES);
        }
        return (int) ((used + available - 1) / available);
    }

    /** Plans the page boundaries for refilling the group's entries in order; returns the number of pages. */
    private int plan(int count, int bytes) {
        int available = bytes - PAGE_HEADER_BYTES;
        int pageCount = 1;
        int used = 0;
        cutPage[0] = 0;
        cutIndex[0] = 0;
        for (int i = 0; i < count; i++) {
            UnsafeBuffer b = pages.buffer(group[i]);
            int p = pages.offset(group[i]);
            for (int j = 0, entries = Page.count(b, p); j < entries; j++) {
                int need = Page.entryBytes(b, Page.entry(b, p, LEAF_SLOT_BYTES, j)) + LEAF_SLOT_BYTES;
                if (used + need > available) {
                    if (pageCount == GROUP_MAX) {
                        return GROUP_MAX;
                    }
                    cutPage[pageCount] = i;
                    cutIndex[pageCount] = j;
                    pageCount++;
                    used = 0;
                }
                used += need;
            }
        }
        return pageCount;
    }

    private boolean separatorsFit(TreePath path, int depth, int count, int pageCount) {
        UnsafeBuffer parent = path.buffers[depth];
        int pp = path.offsets[depth];
        int free = Page.free(parent, pp, BRANCH_SLOT_BYTES);
        for (int i = 1; i < count; i++) {
            int entry = Page.entry(parent, pp, BRANCH_SLOT_BYTES, path.indexes[depth] + i);
            free += BRANCH_SLOT_BYTES + Page.entryBytes(parent, entry);
        }
        int longestMax = TreeWriter.entryBytesMax(1, pages.pageBytes(path.blocks[depth]));
        for (int i = 1; i < pageCount; i++) {
            int need = BRANCH_SLOT_BYTES + ENTRY_KEY + separatorLength(i);
            if (need > longestMax) {
                return false;
            }
            free -= need;
        }
        return free >= 0;
    }

    /** Length of the shortest prefix that separates the first key of planned page {@code i} from the key before. */
    private int separatorLength(int i) {
        UnsafeBuffer b = pages.buffer(group[cutPage[i]]);
        int p = pages.offset(group[cutPage[i]]);
        int page = cutPage[i];
        int index = cutIndex[i] - 1;
        while (index < 0) {
            page--;
            index = Page.count(pages.buffer(group[page]), pages.offset(group[page])) - 1;
        }
        UnsafeBuffer a = pages.buffer(group[page]);
        int last = Page.entry(a, pages.offset(group[page]), LEAF_SLOT_BYTES, index);
        int first = Page.entry(b, p, LEAF_SLOT_BYTES, cutIndex[i]);
        return 1
                + SearchKey.commonPrefix(
                        a, last + ENTRY_KEY, Page.keyLength(a, last), b, first + ENTRY_KEY, Page.keyLength(b, first));
    }

    private int build(BTree tree, int i, int pageCount, int count, int bytes) {
        int block = tree.writer().newPage(0, bytes);
        UnsafeBuffer b = pages.buffer(block);
        int p = pages.offset(block);
        int lastPage = i + 1 < pageCount ? cutPage[i + 1] : count - 1;
        for (int page = cutPage[i]; page <= lastPage; page++) {
            UnsafeBuffer source = pages.buffer(group[page]);
            int sp = pages.offset(group[page]);
            int from = page == cutPage[i] ? cutIndex[i] : 0;
            int to = i + 1 < pageCount && page == lastPage ? cutIndex[i + 1] : Page.count(source, sp);
            Page.append(b, p, source, sp, from, to);
        }
        Page.refit(b, p);
        return block;
    }
}
