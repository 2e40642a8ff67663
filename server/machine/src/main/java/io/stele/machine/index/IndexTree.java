package io.stele.machine.index;

import io.stele.machine.kv.KeySpace;
import io.stele.machine.label.Quoted;
import io.stele.machine.record.MachineMetadata;
import io.stele.machine.record.StateDigest;
import io.stele.machine.record.TreeIds;
import io.stele.storage.page.BTree;
import io.stele.storage.page.PageStore;
import io.stele.storage.page.PageStoreContext;
import io.stele.storage.page.cursor.Cursor;
import io.stele.storage.page.layout.Slice;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * The tree of all label indexes. Every change goes through here and updates the digest and the byte count in the
 * metadata. An entry is addressed with {@link #at}, which copies the key.
 */
final class IndexTree {
    private static final DirectBuffer EMPTY = new UnsafeBuffer(new byte[0]);

    private final BTree tree;
    private final MachineMetadata metadata;
    private final StateDigest digest;
    private final Cursor cursor;
    private final UnsafeBuffer key = KeySpace.scratch(PageStoreContext.KEY_LENGTH_MAX);
    private final UnsafeBuffer endKey = KeySpace.scratch(IndexDescriptor.HEADER_LENGTH);
    private final Slice value = new Slice();
    private int keyLength;
    private boolean isCounted;
    private boolean isInDigest;
    private boolean isFound;

    IndexTree(PageStore store, MachineMetadata metadata, StateDigest digest) {
        tree = store.tree(TreeIds.INDEXES);
        this.metadata = metadata;
        this.digest = digest;
        cursor = tree.cursor();
    }

    IndexTree at(int id, long term, DirectBuffer suffix, int offset, int length) {
        keyLength = IndexDescriptor.encodeKey(key, id, term, suffix, offset, length);
        isCounted = id != IndexDescriptor.CATALOG_ID;
        isInDigest = isCounted || term != IndexDescriptor.MARKERS;
        return this;
    }

    /** A record or a posting, by the user's whole key. */
    IndexTree at(Index index, long term, DirectBuffer userKey, int offset, int length) {
        return at(index.id, term, userKey, offset + index.prefixLength(), length - index.prefixLength());
    }

    IndexTree atMarker(DirectBuffer userKey, int offset, int length) {
        return at(IndexDescriptor.CATALOG_ID, IndexDescriptor.MARKERS, userKey, offset, length);
    }

    /** The entry's value, valid until the next call or change of the store; null if there is none. */
    Slice get() {
        return tree.get(key, 0, keyLength, value) ? value : null;
    }

    /** In a dry run: what adding or removing the entry reads. */
    void fetch() {
        tree.fetchForRemoval(key, 0, keyLength, 1);
    }

    /** Like {@link #get}, for a {@link #putSought} that may come next and need not search again. */
    Slice seekForPut() {
        isFound = tree.seekForPut(key, 0, keyLength, value);
        return isFound ? value : null;
    }

    void put(DirectBuffer newValue, int length) {
        seekForPut();
        putSought(newValue, length);
    }

    void putSought(DirectBuffer newValue, int length) {
        if (isFound) {
            onRemoved(value);
        }
        tree.putSought(newValue, 0, length, isCounted);
        metadata.indexBytes(metadata.indexBytes() + keyLength + length);
        if (isInDigest) {
            digest.addEntry(IndexTotals.DIGEST_KIND, key, keyLength, newValue, 0, length);
        }
    }

    void putPosting() {
        put(EMPTY, 0);
    }

    /** Removes an entry that must exist. {@code stored} is its value, as just read. */
    void remove(Slice stored) {
        if (stored != null) {
            onRemoved(stored);
        }
        if (!tree.remove(key, 0, keyLength)) {
            throw new IllegalStateException("the index entry " + Quoted.of(key, 0, keyLength) + " is missing");
        }
    }

    void removePosting() {
        remove(value.wrap(EMPTY, 0, 0));
    }

    /** Removes the first entry of an index; false if it has none. */
    boolean removeFirst(int id) {
        IndexDescriptor.encodeHeader(key, id, 0);
        if (!cursor.seek(key, 0, IndexDescriptor.HEADER_LENGTH) || IndexDescriptor.id(cursor.key()) != id) {
            return false;
        }
        Slice first = cursor.key();
        int header = IndexDescriptor.HEADER_LENGTH;
        at(id, IndexDescriptor.term(first), first.buffer(), first.offset() + header, first.length() - header)
                .remove(cursor.value());
        return true;
    }

    private void onRemoved(Slice old) {
        metadata.indexBytes(metadata.indexBytes() - keyLength - old.length());
        if (isInDigest) {
            digest.removeEntry(IndexTotals.DIGEST_KIND, key, keyLength, old.buffer(), old.offset(), old.length());
        }
    }

    /** Entries of an index with one of the reserved terms. Logarithmic. */
    long count(int id, long term) {
        IndexDescriptor.encodeHeader(key, id, term);
        IndexDescriptor.encodeHeader(endKey, id, term + 1);
        return tree.countRange(key, 0, IndexDescriptor.HEADER_LENGTH, endKey, 0, IndexDescriptor.HEADER_LENGTH);
    }

    /** Records and postings of an index. Logarithmic. */
    long count(int id) {
        key.putByte(0, (byte) id);
        endKey.putByte(0, (byte) (id + 1));
        return tree.countRange(key, 0, 1, id == IndexDescriptor.ID_MAX ? null : endKey, 0, 1);
    }

    /** Records and postings of all indexes. */
    long count() {
        return tree.countedEntries();
    }

    /** Definitions and markers. */
    long catalogCount() {
        return tree.entryCount() - tree.countedEntries();
    }

    Cursor cursor() {
        return tree.cursor();
    }
}
