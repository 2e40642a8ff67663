package io.stele.storage.page;

import static io.stele.storage.page.layout.PageDescriptor.BRANCH_SLOT_BYTES;
import static io.stele.storage.page.layout.PageDescriptor.ENTRY_KEY;
import static io.stele.storage.page.layout.PageDescriptor.LEAF_SLOT_BYTES;
import static io.stele.storage.page.layout.PageDescriptor.PAGE_BLOCK;
import static io.stele.storage.page.layout.PageDescriptor.PAGE_CRC;
import static io.stele.storage.page.layout.PageDescriptor.PAGE_EPOCH;
import static io.stele.storage.page.layout.PageDescriptor.PAGE_HEADER_BYTES;

import io.stele.storage.page.access.Page;
import io.stele.storage.page.access.PageGuard;
import io.stele.storage.page.access.Pages;
import io.stele.storage.page.access.SearchKey;
import io.stele.storage.page.cursor.TreePath;
import io.stele.storage.page.layout.PageDescriptor;
import io.stele.storage.page.layout.TreeRoot;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Makes pages writable, inserts entries and splits pages, along the path that the tree has descended.
 *
 * <p>A page has the tree's page length unless an entry needs more than its share, which is half of a leaf or an eighth
 * of a branch; then the page grows to fit. So a split always finds parts that fit, each part of a branch has several
 * children whatever their keys, and the tree's height is logarithmic.
 */
final class TreeWriter {
    /** The number of entries, of any length, that fit into a branch. */
    static final int BRANCH_ENTRIES_MIN = 8;

    /** After this many ascending insertions a page is split at the insertion point, leaving full pages behind. */
    private static final int RUN_MIN = 6;

    private static final int LEAF_ENTRIES_MIN = 2;

    private final Epochs epochs;
    private final BlockSupply supply;
    private final UnsafeBuffer scratch;
    private final Pages pages;
    private final TreeRoot root;
    private final TreePath path;
    private final int pageBytes;
    private boolean buffersLeaves;
    private int longestBytes;
    private UnsafeBuffer valueBuffer;
    private int valueOffset;
    /** The leaf's guard while its new entry waits for the value; null if the leaf is being rewritten. */
    private PageGuard valueGuard;

    private int valueEntry;

    TreeWriter(TreeParts parts, TreeRoot root, TreePath path, int pageBytes) {
        epochs = parts.epochs();
        supply = parts.supply();
        scratch = parts.scratch();
        this.pages = parts.pages();
        this.root = root;
        this.path = path;
        this.pageBytes = pageBytes;
        this.longestBytes = pageBytes;
    }

    /** Bytes of an entry with its slot. A branch's slot is longer, its entries have no value. */
    static int entryBytes(int keyLength, int valueLength) {
        return ENTRY_KEY + keyLength + valueLength + LEAF_SLOT_BYTES;
    }

    /** Longest entry, slot included, that a page of this length may hold. */
    static int entryBytesMax(int level, int pageBytes) {
        return (pageBytes - PAGE_HEADER_BYTES) / entriesMin(level);
    }

    /** Longest key that branches of at most this length may hold. */
    static int keyLengthMax(int branchBytes) {
        return entryBytesMax(1, branchBytes) - ENTRY_KEY - BRANCH_SLOT_BYTES;
    }

    /** Length of a page of that level that may hold an entry of this length. */
    static int bytesFor(int level, int entryBytes, int pageBytes) {
        int least = entriesMin(level) * entryBytes + PAGE_HEADER_BYTES;
        return (least + pageBytes - 1) / pageBytes * pageBytes;
    }

    private static int entriesMin(int level) {
        return level == 0 ? LEAF_ENTRIES_MIN : BRANCH_ENTRIES_MIN;
    }

    int pageBytes() {
        return pageBytes;
    }

    /** The longest page that has been written to since the store was opened. */
    int longestBytes() {
        return longestBytes;
    }

    /** From now on a leaf that is added at the tree's end is filled in a buffer, and written whole. */
    void bufferLeaves() {
        buffersLeaves = true;
    }

    /** Whether the page may be changed in place: it was allocated in this epoch, and is not a closed leaf. */
    boolean isWritable(int block) {
        return Page.epoch(pages.buffer(block), pages.offset(block)) == epochs.current()
                && !(buffersLeaves && pages.isSealed(block));
    }

    void createRoot() {
        if (root.height == 0) {
            root.page(newPage(0, pageBytes));
            root.height = 1;
        }
    }

    void makePathWritable() {
        epochs.noteMutation();
        int leaf = path.leaf();
        // The pages above a writable page are writable.
        if (!isWritable(path.blocks[leaf])) {
            for (int depth = 0; depth <= leaf; depth++) {
                makeWritable(depth);
            }
        }
    }

    /** Copies the page at {@code depth} unless it is writable; its parent must be writable. */
    void makeWritable(int depth) {
        path.visit(depth);
        if (!isWritable(path.blocks[depth])) {
            replace(depth, copyOf(path.blocks[depth]));
        }
    }

    /** A copy of a page, of the current epoch, in a place of its own. The page itself is freed. */
    int copyOf(int block) {
        pages.checkWhole(block);
        UnsafeBuffer b = pages.buffer(block);
        int p = pages.offset(block);
        int blockCount = Page.blockCount(b, p);
        int copy = supply.allocate(blockCount);
        UnsafeBuffer target = pages.buffer(copy);
        int t = pages.offset(copy);
        target.putBytes(t, b, p, blockCount * pages.blockBytes());
        target.putInt(t + PAGE_CRC, 0);
        target.putInt(t + PAGE_BLOCK, copy);
        target.putLong(t + PAGE_EPOCH, epochs.current());
        pages.onCopied(block, copy, epochs.current());
        longestBytes = Math.max(longestBytes, blockCount * pages.blockBytes());
        free(block);
        return copy;
    }

    void free(int block) {
        path.onShapeChanged();
        UnsafeBuffer b = pages.buffer(block);
        int p = pages.offset(block);
        supply.free(block, Page.blockCount(b, p), Page.epoch(b, p));
    }

    /** Points the parent of the page at {@code depth}, or the root, to another page. */
    void replace(int depth, int block) {
        if (depth == 0) {
            root.page(block);
        } else {
            int index = path.indexes[depth - 1];
            PageGuard parent = path.visit(depth - 1);
            parent.checkSlots(index, index + 1);
            Page.child(path.buffers[depth - 1], path.offsets[depth - 1], index, block);
            parent.updateSlots(index, index + 1);
        }
        path.set(depth, block);
        path.visit(depth);
    }

    void addWeight(long change) {
        root.weight += change;
        for (int depth = 0; depth < path.leaf(); depth++) {
            addWeight(depth, change);
        }
    }

    private void addWeight(int depth, long change) {
        UnsafeBuffer b = path.buffers[depth];
        int p = path.offsets[depth];
        int index = path.indexes[depth];
        PageGuard guard = path.visit(depth);
        guard.checkSlots(index, index + 1);
        Page.weight(b, p, index, Page.weight(b, p, index) + change);
        guard.updateSlots(index, index + 1);
    }

    /** Replaces the value of the path's entry with one of the same length. */
    void overwrite(DirectBuffer value, int offset, int length, int flags) {
        int leaf = path.leaf();
        UnsafeBuffer b = path.buffers[leaf];
        int p = path.offsets[leaf];
        int index = path.indexes[leaf];
        PageGuard guard = path.guard(leaf);
        guard.checkEntry(index);
        if ((Page.word(b, p, LEAF_SLOT_BYTES, index) & ~PageDescriptor.OFFSET_MASK) != flags) {
            pages.places().forget(path.blocks[leaf]);
            Page.flags(b, p, index, flags);
            guard.updateSlots(index, index + 1);
        }
        int at = Page.value(b, Page.entry(b, p, LEAF_SLOT_BYTES, index));
        b.putBytes(at, value, offset, length);
        guard.update(at, length);
    }

    /** Removes the path's entry. */
    void removeFromLeaf() {
        int leaf = path.leaf();
        int index = path.indexes[leaf];
        int count = path.count(leaf);
        PageGuard guard = path.guard(leaf);
        guard.checkSlots(index, count);
        pages.places().forget(path.blocks[leaf]);
        Page.remove(path.buffers[leaf], path.offsets[leaf], index);
        guard.updateHeaderAndSlots(index, count);
    }

    /** Reserves space for one insertion and any splits that it causes. Throws on a full disk, before any change. */
    void reserveEntrySpace(int keyLength, int valueLength) {
        int entryBytes = entryBytes(keyLength, valueLength);
        int leaf = path.leaf();
        UnsafeBuffer b = path.buffers[leaf];
        int p = path.offsets[leaf];
        if (Page.free(b, p, LEAF_SLOT_BYTES) >= entryBytes && entryBytes <= entryBytesMax(0, bytesOf(leaf))) {
            return;
        }
        // Each level may split and may need longer pages for a longer key, and a root may be added. The key that goes
        // up from a leaf may be any of the leaf's; one from a branch needs no longer a page than that branch is.
        int separator = keyLength;
        if (!needsNextLeaf(leaf, entryBytes)) {
            pages.beginRewrite(path.blocks[leaf]);
            for (int i = 0, count = path.count(leaf); i < count; i++) {
                separator = Math.max(separator, Page.keyLength(b, Page.entry(b, p, LEAF_SLOT_BYTES, i)));
            }
        }
        int longest = Math.max(
                bytesFor(0, entryBytes, pageBytes), bytesFor(1, ENTRY_KEY + separator + BRANCH_SLOT_BYTES, pageBytes));
        for (int depth = 0; depth <= leaf; depth++) {
            path.visit(depth);
            longest = Math.max(longest, bytesOf(depth));
        }
        supply.reserve(2 * path.height() + 2, longest / pages.blockBytes());
    }

    /**
     * Inserts into the page at {@code depth}. In a leaf {@code word} holds the flags and the value is filled later; in
     * a branch it names the child.
     */
    void insert(
            int depth,
            int index,
            UnsafeBuffer key,
            int keyOffset,
            int keyLength,
            int valueLength,
            int word,
            long weight) {
        int level = path.level(depth);
        int stride = Page.stride(level);
        int need = ENTRY_KEY + keyLength + valueLength + stride;
        valueGuard = null;
        if (needsNextLeaf(depth, need)) {
            path.guard(depth).checkKey(index - 1); // the separator depends on it
            int next = newLastLeaf(Math.max(bytesOf(depth), pageBytes));
            UnsafeBuffer nb = pages.buffer(next);
            int np = pages.offset(next);
            fill(nb, np, 0, 0, Page.insert(nb, np, 0, key, keyOffset, keyLength, valueLength), word, weight);
            link(depth, next);
            root.lastLeaf = next;
            return;
        }
        boolean isLocal = prepareLocalInsert(depth, index, need, key, keyOffset, keyLength);
        if (!isLocal) {
            pages.beginRewrite(path.blocks[depth]);
        }
        if (need > entryBytesMax(level, bytesOf(depth))) {
            resize(depth, bytesFor(level, need, pageBytes));
        }
        UnsafeBuffer b = path.buffers[depth];
        int p = path.offsets[depth];
        if (Page.gap(b, p, stride) < need) {
            if (Page.free(b, p, stride) < need) {
                split(depth, index, key, keyOffset, keyLength, valueLength, word, weight);
                return;
            }
            Page.compact(b, p, bytesOf(depth), scratch);
        }
        int available = Page.insert(b, p, index, key, keyOffset, keyLength, valueLength);
        fill(b, p, level, index, available, word, weight);
        if (isLocal) {
            PageGuard guard = path.guard(depth);
            guard.updateHeaderAndSlots(index, path.count(depth));
            if (level == 0) {
                valueGuard = guard;
                valueEntry = Page.heap(b, p);
            } else {
                guard.update(Page.heap(b, p), need - stride);
            }
        }
    }

    /** Whether an entry follows a full last leaf. That leaf does not change, so it need not be verified whole. */
    private boolean needsNextLeaf(int depth, int need) {
        return depth == path.leaf()
                && path.isAppending()
                && Page.free(path.buffers[depth], path.offsets[depth], LEAF_SLOT_BYTES) < need
                && need <= entryBytesMax(0, bytesOf(depth));
    }

    /**
     * Whether an insertion changes only the header, the slots from {@code index} on and the gap of a visited page.
     * If so, the sectors that it will write to have been verified.
     */
    private boolean prepareLocalInsert(int depth, int index, int need, UnsafeBuffer key, int keyOffset, int keyLength) {
        UnsafeBuffer b = path.buffers[depth];
        int p = path.offsets[depth];
        int level = path.level(depth);
        int stride = Page.stride(level);
        int first = Page.firstKeyed(level);
        int count = path.count(depth);
        if (pages.isRewriting(path.blocks[depth])
                || count <= first
                || Page.gap(b, p, stride) < need
                || need > entryBytesMax(level, bytesOf(depth))) {
            return false;
        }
        PageGuard guard = path.guard(depth);
        guard.checkKey(first);
        guard.checkSlots(Math.min(index, count - 1), count);
        guard.check(Page.heap(b, p), 1);
        int prefix = Page.prefixLength(b, p);
        int firstKey = Page.entry(b, p, stride, first) + ENTRY_KEY;
        return SearchKey.commonPrefix(key, keyOffset, keyLength, b, firstKey, prefix) == prefix;
    }

    void fillValue(DirectBuffer value, int offset, int length) {
        valueBuffer.putBytes(valueOffset, value, offset, length);
        if (valueGuard != null) {
            valueGuard.update(valueEntry, valueOffset + length - valueEntry);
        }
    }

    int newPage(int level, int bytes) {
        longestBytes = Math.max(longestBytes, bytes);
        int block = supply.allocate(bytes / pages.blockBytes());
        init(block, level, bytes);
        Page.clearGap(pages.buffer(block), pages.offset(block));
        pages.onNewPage(block, epochs.current());
        return block;
    }

    private int newLastLeaf(int bytes) {
        if (!buffersLeaves || bytes != pageBytes) {
            return newPage(0, bytes);
        }
        int block = supply.allocate(bytes / pages.blockBytes());
        pages.openLeaf(block, bytes, epochs.current());
        init(block, 0, bytes);
        return block;
    }

    private void init(int block, int level, int bytes) {
        Page.init(
                pages.buffer(block),
                pages.offset(block),
                root.treeId,
                level,
                epochs.current(),
                block,
                bytes / pages.blockBytes(),
                bytes);
        path.onShapeChanged();
    }

    int bytesOf(int depth) {
        return Page.blockCount(path.buffers[depth], path.offsets[depth]) * pages.blockBytes();
    }

    private void fill(UnsafeBuffer b, int p, int level, int index, int available, int word, long weight) {
        if (level == 0) {
            Page.flags(b, p, index, word);
            valueBuffer = b;
            valueOffset = available;
        } else {
            Page.child(b, p, index, word);
            Page.weight(b, p, index, weight);
        }
    }

    /** Moves the entries of a writable page that is being rewritten into a new page of another length. */
    void resize(int depth, int bytes) {
        int block = newPage(path.level(depth), bytes);
        UnsafeBuffer old = path.buffers[depth];
        int p = path.offsets[depth];
        Page.append(pages.buffer(block), pages.offset(block), old, p, 0, path.count(depth));
        Page.refit(pages.buffer(block), pages.offset(block));
        supply.free(path.blocks[depth], Page.blockCount(old, p), Page.epoch(old, p));
        replace(depth, block);
    }

    private void split(
            int depth,
            int index,
            UnsafeBuffer key,
            int keyOffset,
            int keyLength,
            int valueLength,
            int word,
            long weight) {
        int level = path.level(depth);
        int stride = Page.stride(level);
        UnsafeBuffer b = path.buffers[depth];
        int p = path.offsets[depth];
        int need = ENTRY_KEY + keyLength + valueLength + stride;
        int left = leftCount(depth, index, need);
        boolean isLeft = left > index;
        int cut = isLeft ? left - 1 : left;

        int right = newPage(level, Math.max(bytesOf(depth), pageBytes));
        UnsafeBuffer rb = pages.buffer(right);
        int rp = pages.offset(right);
        Page.append(rb, rp, b, p, cut, path.count(depth));
        Page.cut(b, p, cut);
        Page.refit(rb, rp);
        if (isLeft) {
            if (Page.gap(b, p, stride) < need) {
                Page.compact(b, p, bytesOf(depth), scratch);
            }
            fill(b, p, level, index, Page.insert(b, p, index, key, keyOffset, keyLength, valueLength), word, weight);
        } else {
            int at = index - cut;
            fill(rb, rp, level, at, Page.insert(rb, rp, at, key, keyOffset, keyLength, valueLength), word, weight);
            if (at == 0 && level > 0) {
                Page.refit(rb, rp); // the key of the former slot 0 is compared from now on
            }
        }
        link(depth, right);
    }

    /** Links the new right neighbour of the page at {@code depth} into the parent. */
    private void link(int depth, int right) {
        int level = path.level(depth);
        int stride = Page.stride(level);
        UnsafeBuffer b = path.buffers[depth];
        int p = path.offsets[depth];
        UnsafeBuffer rb = pages.buffer(right);
        int rp = pages.offset(right);
        int first = Page.entry(rb, rp, stride, 0);
        int keyLength = Page.keyLength(rb, first);
        if (level == 0) {
            keyLength = Page.separatorLength(b, p, rb, first + ENTRY_KEY, keyLength);
        }
        long weight = Page.weightOf(rb, rp, level, 0, Page.count(rb, rp));
        if (depth == 0) {
            int top = newPage(level + 1, pageBytes);
            UnsafeBuffer tb = pages.buffer(top);
            int tp = pages.offset(top);
            Page.insert(tb, tp, 0, rb, first, 0, 0);
            fill(tb, tp, level + 1, 0, 0, path.blocks[0], root.weight - weight);
            root.page(top);
            root.height++;
            path.begin();
            path.visit(0);
            path.indexes[0] = 0;
            insert(0, 1, rb, first + ENTRY_KEY, keyLength, 0, right, weight);
        } else {
            addWeight(depth - 1, -weight);
            insert(depth - 1, path.indexes[depth - 1] + 1, rb, first + ENTRY_KEY, keyLength, 0, right, weight);
        }
    }

    /** Whether a page has room for the entries from {@code index} on and one more. */
    private static boolean fitsBeside(
            UnsafeBuffer b, int p, int stride, int index, int count, int need, int pageBytes) {
        int bytes = PAGE_HEADER_BYTES + need;
        for (int i = index; i < count; i++) {
            bytes += Page.entryBytes(b, Page.entry(b, p, stride, i)) + stride;
        }
        return bytes <= pageBytes;
    }

    /** How many entries, including the new one, stay in the left page. */
    private int leftCount(int depth, int index, int need) {
        UnsafeBuffer b = path.buffers[depth];
        int p = path.offsets[depth];
        int count = path.count(depth);
        int run = Page.runLength(b, p, index);
        if (index == count && (run >= RUN_MIN || path.isRightEdge(depth))) {
            return count;
        }
        int stride = Page.stride(path.level(depth));
        if (run >= RUN_MIN && index > count / 4 && fitsBeside(b, p, stride, index, count, need, bytesOf(depth))) {
            return index;
        }
        int total = need;
        for (int i = 0; i < count; i++) {
            total += Page.entryBytes(b, Page.entry(b, p, stride, i)) + stride;
        }
        int bytes = 0;
        for (int i = 0; i <= count; i++) {
            int old = i <= index ? i : i - 1;
            bytes += i == index ? need : Page.entryBytes(b, Page.entry(b, p, stride, old)) + stride;
            if (bytes >= total / 2) {
                // If the middle entry overflows the left page, it fits into the right one.
                int left = bytes > bytesOf(depth) - PAGE_HEADER_BYTES ? i : i + 1;
                return Math.max(1, Math.min(left, count));
            }
        }
        throw new AssertionError("no place to split");
    }
}
