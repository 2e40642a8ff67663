package io.stele.storage.page;

import static io.stele.storage.page.PageDescriptor.LEAF_SLOT_BYTES;

import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Fills the last leaf of a tree during a bulk load, whose keys ascend. The path to that leaf has been verified and
 * stays open for rewriting, so an entry needs no search, no checksum and no reservation. Every other entry, including
 * the first of each leaf, goes through the {@link TreeWriter}.
 */
final class LeafAppender {
    private static final long CLOSED = -1;

    private final PageStore store;
    private final Pages pages;
    private final TreeRoot root;
    private final TreePath path;

    /** The {@link Pages#rewriteRound} in which the path was opened. */
    private long round = CLOSED;

    private int entryBytesMax;

    LeafAppender(PageStore store, TreeRoot root, TreePath path) {
        this.store = store;
        this.root = root;
        this.path = path;
        pages = store.pages();
    }

    /** Call it after any other put, which has made its path writable. */
    void open() {
        if (store.isBulkLoad() && pages.isInBatch() && path.isAppending()) {
            for (int depth = 0; depth < path.height(); depth++) {
                pages.beginRewrite(path.blocks[depth]);
            }
            entryBytesMax = TreeWriter.entryBytesMax(0, pages.pageBytes(path.blocks[path.leaf()]));
            round = pages.rewriteRound();
        }
    }

    /** Returns false, and changes nothing, unless the key follows all others and the open leaf has room. */
    boolean tryAppend(SearchKey key, DirectBuffer value, int offset, int length, int flags) {
        if (round != pages.rewriteRound() || !hasRoom(key, length) || !path.tryFollow(key)) {
            round = CLOSED;
            return false;
        }
        store.noteMutation();
        int leaf = path.leaf();
        UnsafeBuffer b = path.buffers[leaf];
        int p = path.offsets[leaf];
        int index = Page.count(b, p);
        b.putBytes(Page.insert(b, p, index, key.bytes(), 0, key.length(), length), value, offset, length);
        Page.flags(b, p, index, flags);
        root.entryCount++;
        if ((flags & PageDescriptor.FLAG_COUNTED) != 0) {
            addWeight();
        }
        return true;
    }

    private boolean hasRoom(SearchKey key, int valueLength) {
        int bytes = TreeWriter.entryBytes(key.length(), valueLength);
        return path.isAppending()
                && bytes <= entryBytesMax
                && bytes <= Page.gap(path.buffers[path.leaf()], path.offsets[path.leaf()], LEAF_SLOT_BYTES);
    }

    private void addWeight() {
        root.weight++;
        for (int depth = 0; depth < path.leaf(); depth++) {
            UnsafeBuffer b = path.buffers[depth];
            int p = path.offsets[depth];
            Page.weight(b, p, path.indexes[depth], Page.weight(b, p, path.indexes[depth]) + 1);
        }
    }
}
