package io.stele.storage.page;

import static io.stele.storage.page.layout.PageDescriptor.ENTRY_KEY;
import static io.stele.storage.page.layout.PageDescriptor.LEAF_SLOT_BYTES;

import io.stele.storage.page.access.EntryPlaces;
import io.stele.storage.page.access.Page;
import io.stele.storage.page.access.PageGuard;
import io.stele.storage.page.access.Pages;
import io.stele.storage.page.access.SearchKey;
import io.stele.storage.page.cursor.TreePath;
import io.stele.storage.page.layout.Slice;
import io.stele.storage.page.layout.TreeRoot;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Reads and overwrites an entry at the place that {@link EntryPlaces} remembers. That uses no branch, and neither the
 * header nor the slots of the leaf. The entry's own sectors are verified like those of any other lookup.
 */
final class PlacedEntry {
    private final Epochs epochs;
    private final Pages pages;
    private final EntryPlaces places;
    private final TreeRoot root;
    private final TreePath path;
    private final TreeWriter writer;

    private long hash;
    private long place;
    private PageGuard guard;
    private UnsafeBuffer buffer;
    private int valueOffset;
    private int valueLength;

    PlacedEntry(TreeParts parts, TreeRoot root, TreePath path, TreeWriter writer) {
        epochs = parts.epochs();
        pages = parts.pages();
        places = pages.places();
        this.root = root;
        this.path = path;
        this.writer = writer;
    }

    /** Whether the key is at a known place; if so, its value. */
    boolean find(SearchKey key, Slice into) {
        hash = key.hash();
        place = places.find(root.treeId, hash);
        if (place == EntryPlaces.NONE) {
            return false;
        }
        int block = places.block(place);
        pages.requirePage(block, root.treeId);
        guard = path.leafGuard(block).visitWritableLeaf(block);
        buffer = pages.buffer(block);
        int entry = pages.offset(block) + EntryPlaces.offset(place);
        guard.check(entry, Page.entryBytes(buffer, entry)); // a damaged length fails in the first sectors
        valueOffset = Page.value(buffer, entry);
        valueLength = Page.valueLength(buffer, entry);
        into.wrap(buffer, valueOffset, valueLength);
        return key.compareTo(buffer, entry + ENTRY_KEY, Page.keyLength(buffer, entry), 0) == 0;
    }

    /** The path has found the key that {@link #find} did not. */
    void remember() {
        int leaf = path.leaf();
        int block = path.blocks[leaf];
        UnsafeBuffer b = path.buffers[leaf];
        int p = path.offsets[leaf];
        int index = path.indexes[leaf];
        if (!Page.isOverflow(b, p, index) && !pages.isRewriting(block)) {
            int offset = Page.entry(b, p, LEAF_SLOT_BYTES, index) - p;
            places.expect(root.entryCount);
            places.add(root.treeId, hash, block, writer.isWritable(block), offset, Page.isCounted(b, p, index));
        }
    }

    /**
     * Replaces the value that {@link #find} has found. Returns false, and changes nothing, if the length or the mark
     * differs, or if the state has been frozen since.
     */
    boolean tryOverwrite(DirectBuffer value, int offset, int length, boolean counted) {
        if (length != valueLength || counted != EntryPlaces.isCounted(place) || !places.isWritable(place)) {
            return false;
        }
        epochs.noteMutation();
        buffer.putBytes(valueOffset, value, offset, length);
        guard.update(valueOffset, length);
        return true;
    }
}
