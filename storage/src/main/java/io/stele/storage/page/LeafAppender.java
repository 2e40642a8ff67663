package io.stele.storage.page;

import static io.stele.storage.page.layout.PageDescriptor.BRANCH_SLOT_BYTES;
import static io.stele.storage.page.layout.PageDescriptor.ENTRY_KEY;
import static io.stele.storage.page.layout.PageDescriptor.LEAF_SLOT_BYTES;

import io.stele.storage.page.access.Page;
import io.stele.storage.page.access.Pages;
import io.stele.storage.page.access.SearchKey;
import io.stele.storage.page.cursor.TreePath;
import io.stele.storage.page.layout.PageDescriptor;
import io.stele.storage.page.layout.TreeRoot;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Appends to a tree's last leaf without a search, a checksum or a reservation, in two cases. An uncounted entry goes
 * straight into the open leaf of the {@code LeafBuffers}. During a bulk load, whose keys ascend, the path has been
 * verified and stays open for rewriting, and the next leaf is added when one is full. Every other entry, including one
 * that needs a new branch, goes through the {@link TreeWriter}.
 */
final class LeafAppender {
    private static final long CLOSED = -1;

    private final Epochs epochs;
    private final WrittenBlocks written;
    private final Pages pages;
    private final TreeRoot root;
    private final TreePath path;
    private final TreeWriter writer;

    /** The {@link Pages#rewriteRound} in which the path was opened. */
    private long round = CLOSED;

    private int entryBytesMax;

    LeafAppender(TreeParts parts, TreeRoot root, TreePath path, TreeWriter writer) {
        this.writer = writer;
        epochs = parts.epochs();
        written = parts.written();
        this.root = root;
        this.path = path;
        pages = parts.pages();
    }

    /** Call it after any other put, which has made its path writable. */
    void open() {
        if (written.isBulkLoad() && pages.isInBatch() && path.isAppending()) {
            for (int depth = 0; depth < path.height(); depth++) {
                pages.beginRewrite(path.blocks[depth]);
            }
            entryBytesMax = TreeWriter.entryBytesMax(0, pages.pageBytes(path.blocks[path.leaf()]));
            pages.keepRewrites();
            round = pages.rewriteRound();
        }
    }

    /**
     * Call it before a put on a path that was sought earlier. If the leaf was open then, its guard updates no
     * checksums, but a put into another tree may have closed it since.
     */
    void resumeSoughtPath() {
        if (written.isBulkLoad()) {
            path.visit(path.leaf());
        }
    }

    /** Returns false, and changes nothing, unless the key follows all others and an open leaf or path has room. */
    boolean tryAppend(SearchKey key, DirectBuffer value, int offset, int length, int flags) {
        return (pages.isOpenLeaf(root.lastLeaf) && (flags & PageDescriptor.FLAG_COUNTED) == 0)
                ? tryAppendToOpenLeaf(key, value, offset, length, flags)
                : tryAppendOnPath(key, value, offset, length, flags);
    }

    private boolean tryAppendToOpenLeaf(SearchKey key, DirectBuffer value, int offset, int length, int flags) {
        UnsafeBuffer b = pages.buffer(root.lastLeaf);
        int p = pages.offset(root.lastLeaf);
        int bytes = TreeWriter.entryBytes(key.length(), length);
        if (bytes > Math.min(Page.gap(b, p, LEAF_SLOT_BYTES), TreeWriter.entryBytesMax(0, writer.pageBytes()))) {
            return false;
        }
        int last = Page.entry(b, p, LEAF_SLOT_BYTES, Page.count(b, p) - 1); // an empty leaf would have been freed
        if (key.compareTo(b, last + ENTRY_KEY, Page.keyLength(b, last), 0) <= 0) {
            return false;
        }
        path.onAppendedElsewhere();
        append(b, p, key, value, offset, length, flags);
        return true;
    }

    private boolean tryAppendOnPath(SearchKey key, DirectBuffer value, int offset, int length, int flags) {
        int bytes = TreeWriter.entryBytes(key.length(), length);
        boolean isOpen = round == pages.rewriteRound() && path.isAppending() && bytes <= entryBytesMax;
        boolean fits = isOpen && bytes <= gap(path.leaf(), LEAF_SLOT_BYTES);
        if (!(fits || (isOpen && canAddLeaf(key))) || !path.tryFollow(key)) {
            round = CLOSED;
            return false;
        }
        if (!fits) {
            addLeaf(key);
        }
        append(path.buffers[path.leaf()], path.offsets[path.leaf()], key, value, offset, length, flags);
        if ((flags & PageDescriptor.FLAG_COUNTED) != 0) {
            addWeight();
        }
        return true;
    }

    private void append(UnsafeBuffer b, int p, SearchKey key, DirectBuffer value, int offset, int length, int flags) {
        epochs.noteMutation();
        int index = Page.count(b, p);
        b.putBytes(Page.insert(b, p, index, key.bytes(), 0, key.length(), length), value, offset, length);
        Page.flags(b, p, index, flags);
        root.entryCount++;
    }

    private int gap(int depth, int stride) {
        return Page.gap(path.buffers[depth], path.offsets[depth], stride);
    }

    /** Whether the leaf has the usual length, and its parent has room for any prefix of the key. */
    private boolean canAddLeaf(SearchKey key) {
        int parent = path.leaf() - 1;
        int bytes = ENTRY_KEY + key.length() + BRANCH_SLOT_BYTES;
        return parent >= 0
                && writer.bytesOf(path.leaf()) == writer.pageBytes()
                && bytes <= gap(parent, BRANCH_SLOT_BYTES)
                && bytes <= TreeWriter.entryBytesMax(1, writer.bytesOf(parent));
    }

    /** Moves the path to a new, empty leaf. On a full disk, it throws before the tree has changed. */
    private void addLeaf(SearchKey key) {
        int block = writer.newPage(0, writer.pageBytes());
        int leaf = path.leaf();
        int separatorLength =
                Page.separatorLength(path.buffers[leaf], path.offsets[leaf], key.bytes(), 0, key.length());
        pages.finishRewrite(path.blocks[leaf]);
        UnsafeBuffer b = path.buffers[leaf - 1];
        int p = path.offsets[leaf - 1];
        int index = Page.count(b, p);
        Page.insert(b, p, index, key.bytes(), 0, separatorLength, 0);
        Page.child(b, p, index, block);
        Page.weight(b, p, index, 0);
        path.enterAddedLeaf(index, block);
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
