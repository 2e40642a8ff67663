package io.stele.storage.page.cursor;

import io.stele.storage.page.access.Page;
import io.stele.storage.page.access.Pages;
import io.stele.storage.page.access.SearchKey;
import io.stele.storage.page.layout.PageDescriptor;
import io.stele.storage.page.layout.Slice;
import io.stele.storage.page.layout.TreeRoot;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * A position in one tree, of the current state or of a pinned view. Allocates nothing after construction. Every
 * mutation of the store invalidates the cursors of its current state: seek again; a view's cursors stay valid until it
 * closes. A view's cursor allocates a buffer for each level, and its key and value are valid only until it moves.
 */
public final class Cursor {
    private final Pages pages;
    private final TreeRoot root;
    private final TreePath path;
    private final SearchKey searchKey = new SearchKey();
    private final Slice key = new Slice();
    private final Slice value = new Slice();

    /** Null if extents are read through the mapping. */
    private final ExtentReader extents;

    private boolean valid;

    public Cursor(Pages pages, TreeRoot root, ExtentReader extents) {
        this.extents = extents;
        this.pages = pages;
        this.root = root;
        this.path = new TreePath(pages, root);
    }

    /** Goes to the first entry at or after the key; false if there is none. */
    public boolean seek(DirectBuffer keyBuffer, int offset, int length) {
        descend(keyBuffer, offset, length);
        valid = root.height > 0 && (path.indexes[path.leaf()] < path.count(path.leaf()) || path.nextLeaf());
        return valid;
    }

    public boolean first() {
        path.begin();
        valid = root.height > 0;
        if (valid) {
            path.descendFirst(0);
            valid = path.count(path.leaf()) > 0;
        }
        return valid;
    }

    public boolean last() {
        path.begin();
        valid = root.height > 0;
        if (valid) {
            path.descendLast(0);
            valid = path.count(path.leaf()) > 0;
        }
        return valid;
    }

    public boolean next() {
        assert valid;
        pages.onRead(1);
        int leaf = path.leaf();
        valid = ++path.indexes[leaf] < path.count(leaf) || path.nextLeaf();
        return valid;
    }

    public boolean previous() {
        assert valid;
        valid = --path.indexes[path.leaf()] >= 0 || path.previousLeaf();
        return valid;
    }

    /** Whether the cursor is positioned on an entry. */
    public boolean valid() {
        return valid;
    }

    public Slice key() {
        assert valid;
        int leaf = path.leaf();
        path.guard(leaf).checkKey(path.indexes[leaf]);
        UnsafeBuffer b = path.buffers[leaf];
        int entry = Page.entry(b, path.offsets[leaf], PageDescriptor.LEAF_SLOT_BYTES, path.indexes[leaf]);
        return key.wrap(b, entry + PageDescriptor.ENTRY_KEY, Page.keyLength(b, entry));
    }

    public Slice value() {
        assert valid;
        int leaf = path.leaf();
        path.guard(leaf).checkEntry(path.indexes[leaf]);
        UnsafeBuffer b = path.buffers[leaf];
        if (extents != null && isExtent()) {
            return extents.read(b, path.offsets[leaf], path.indexes[leaf], value);
        }
        return ValueReference.read(pages, b, path.offsets[leaf], path.indexes[leaf], value);
    }

    /** The value's {@code ValueSummary}, or null if it has none. Does not read the value. */
    public Slice summary() {
        assert valid;
        int leaf = path.leaf();
        path.guard(leaf).checkEntry(path.indexes[leaf]);
        return ValueReference.readSummary(path.buffers[leaf], path.offsets[leaf], path.indexes[leaf], value)
                ? value
                : null;
    }

    /** The value's length. Does not read the value. */
    public int valueLength() {
        assert valid;
        int leaf = path.leaf();
        path.guard(leaf).checkEntry(path.indexes[leaf]);
        return ValueReference.length(path.buffers[leaf], path.offsets[leaf], path.indexes[leaf]);
    }

    /** Whether the value lies in the leaf. Reads only the entry's slot. */
    public boolean isInline() {
        int leaf = path.leaf();
        path.guard(leaf).checkSlots(path.indexes[leaf], path.indexes[leaf] + 1);
        return !Page.isOverflow(path.buffers[leaf], path.offsets[leaf], path.indexes[leaf]);
    }

    public boolean isExtent() {
        int leaf = path.leaf();
        path.guard(leaf).checkSlots(path.indexes[leaf], path.indexes[leaf] + 1);
        return Page.isExtent(path.buffers[leaf], path.offsets[leaf], path.indexes[leaf]);
    }

    /** Where the extent of a verified entry begins. */
    public long extentPosition() {
        return ValueReference.extentPosition(path.buffers[path.leaf()], reference(), pages.blockBytes());
    }

    /** In a {@code DryRun}: requests the value unless it is cached. Returns its length. */
    public int fetchValue() {
        int length = valueLength();
        int leaf = path.leaf();
        ValueReference.fetch(pages, path.buffers[leaf], path.offsets[leaf], path.indexes[leaf]);
        return length;
    }

    private int reference() {
        int leaf = path.leaf();
        return ValueReference.offset(path.buffers[leaf], path.offsets[leaf], path.indexes[leaf]);
    }

    public boolean counted() {
        assert valid;
        int leaf = path.leaf();
        path.guard(leaf).checkSlots(path.indexes[leaf], path.indexes[leaf] + 1);
        return Page.isCounted(path.buffers[leaf], path.offsets[leaf], path.indexes[leaf]);
    }

    /** Counted entries before the key. */
    public long rank(DirectBuffer keyBuffer, int offset, int length) {
        descend(keyBuffer, offset, length);
        return path.rank();
    }

    /** Counted entries with {@code from <= key < to}. Within one leaf, it reads and verifies only their slots. */
    public long count(DirectBuffer from, int fromOffset, int fromLength, DirectBuffer to, int toOffset, int toLength) {
        if (root.height == 0) {
            return 0;
        }
        descend(to, toOffset, toLength);
        int endBlock = path.blocks[path.leaf()];
        int endIndex = path.indexes[path.leaf()];
        descend(from, fromOffset, fromLength);
        if (path.blocks[path.leaf()] == endBlock) {
            return path.countInLeaf(endIndex);
        }
        long before = path.rank();
        return Math.max(0, rank(to, toOffset, toLength) - before);
    }

    private void descend(DirectBuffer keyBuffer, int offset, int length) {
        searchKey.set(keyBuffer, offset, Math.min(length, PageDescriptor.KEY_LENGTH_MAX));
        path.begin();
        path.descend(searchKey);
    }
}
