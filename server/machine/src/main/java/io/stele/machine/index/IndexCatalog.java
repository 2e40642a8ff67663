package io.stele.machine.index;

import io.stele.machine.kv.KeyRange;
import io.stele.machine.kv.KeySpace;
import io.stele.machine.record.Bytes;
import io.stele.machine.record.MachineMetadata;
import io.stele.storage.page.cursor.Cursor;
import io.stele.storage.page.layout.Slice;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/** The definitions of all label indexes: stored in the tree, and kept in memory for lookups by key. */
public final class IndexCatalog {
    private final IndexTree tree;
    private final KeySpace space;
    private final MachineMetadata metadata;
    private final Index[] byId = new Index[IndexDescriptor.ID_MAX + 1];
    /** Without the dropped ones. No prefix begins with another. */
    private Index[] byPrefix = new Index[0];

    private Index building;
    private Index dropped;
    private int definitionCount;
    private long changeCount;

    IndexCatalog(IndexTree tree, KeySpace space, MachineMetadata metadata) {
        this.tree = tree;
        this.space = space;
        this.metadata = metadata;
        Cursor cursor = tree.cursor();
        for (boolean on = cursor.first(); on && isDefinition(cursor.key()); on = cursor.next()) {
            Slice key = cursor.key();
            int id = key.buffer().getByte(key.offset() + IndexDescriptor.HEADER_LENGTH) & 0xFF;
            byId[id] = IndexDescriptor.decodeDefinition(id, cursor.value());
            byId[id].markedRevision = metadata.revision();
        }
        refresh();
    }

    private static boolean isDefinition(Slice key) {
        return IndexDescriptor.id(key) == IndexDescriptor.CATALOG_ID
                && IndexDescriptor.term(key) == IndexDescriptor.DEFINITIONS;
    }

    /** The index whose prefix the key has, or null. */
    public Index containing(DirectBuffer key, int offset, int length) {
        int low = 0;
        int high = byPrefix.length - 1;
        while (low <= high) {
            int middle = (low + high) >>> 1;
            Index index = byPrefix[middle];
            int prefixLength = index.prefixLength();
            int order = Bytes.compare(key, offset, Math.min(length, prefixLength), index.prefix, 0, prefixLength);
            if (order == 0) {
                return index;
            } else if (order > 0) {
                low = middle + 1;
            } else {
                high = middle - 1;
            }
        }
        return null;
    }

    /** The index whose prefix every key of the range has, or null. */
    public Index covering(KeyRange range) {
        DirectBuffer buffer = range.buffer();
        Index index = containing(buffer, range.keyOffset(), range.keyLength());
        if (index == null || range.isSingleKey() || index.prefixEnd == null) {
            return index;
        }
        DirectBuffer end = index.prefixEnd;
        boolean endsWithin = !range.isUnbounded()
                && Bytes.compare(buffer, range.endOffset(), range.endLength(), end, 0, end.capacity()) <= 0;
        return endsWithin ? index : null;
    }

    /** The indexes that are not dropped, by name. */
    public List<Index> all() {
        return Arrays.stream(byPrefix).sorted(Comparator.comparing(Index::name)).toList();
    }

    /** Whether the index that this log entry created exists and is not dropped. */
    public boolean exists(long createdIndex) {
        for (Index index : byPrefix) {
            if (index.createdIndex() == createdIndex) {
                return true;
            }
        }
        return false;
    }

    /** Rises whenever an index is created, built or dropped. */
    public long changeCount() {
        return changeCount;
    }

    /** The index that the next build slice is for, or null. */
    public Index building() {
        return building;
    }

    /** The index that the next purge slice is for, or null. */
    public Index dropped() {
        return dropped;
    }

    /** Keys under the prefix, whether they are indexed yet or not. */
    public long keyCount(Index index) {
        DirectBuffer end = index.prefixEnd;
        return space.keys.countRange(index.prefix, 0, index.prefixLength(), end, 0, end == null ? 0 : end.capacity());
    }

    public long indexedCount(Index index) {
        return tree.count(index.id, IndexDescriptor.RECORDS);
    }

    public long unparsableCount(Index index) {
        return tree.count(index.id, IndexDescriptor.UNPARSABLE);
    }

    /** Keys whose labels are too many or too long for postings. */
    public long oversizedCount(Index index) {
        return tree.count(index.id, IndexDescriptor.OVERSIZED);
    }

    /** Bytes of the keys and values of all index entries, including those of dropped indexes. */
    public long byteCount() {
        return metadata.indexBytes();
    }

    /** Indexes that are not dropped. */
    int count() {
        return byPrefix.length;
    }

    /** In the order of the prefixes. */
    Index at(int position) {
        return byPrefix[position];
    }

    /** Dropped or not; null if the ID is free. */
    Index withId(int id) {
        return byId[id];
    }

    boolean hasMarkers() {
        return tree.catalogCount() > definitionCount;
    }

    /** 0 if all are taken. */
    int freeId() {
        for (int id = 1; id < byId.length; id++) {
            if (byId[id] == null) {
                return id;
            }
        }
        return 0;
    }

    /** Stores a new or a changed definition. */
    void save(Index index) {
        ExpandableArrayBuffer value = new ExpandableArrayBuffer();
        int length = IndexDescriptor.encodeDefinition(value, index);
        definitionOf(index).put(value, length);
        boolean isOnlyProgress = byId[index.id] != null && index.state == Index.State.BUILDING;
        byId[index.id] = index;
        if (!isOnlyProgress) {
            refresh();
        }
    }

    /** Frees the ID of a dropped index that has no entries left. */
    void remove(Index index) {
        tree.remove(definitionOf(index).get());
        byId[index.id] = null;
        refresh();
    }

    private IndexTree definitionOf(Index index) {
        UnsafeBuffer id = new UnsafeBuffer(new byte[] {(byte) index.id});
        return tree.at(IndexDescriptor.CATALOG_ID, IndexDescriptor.DEFINITIONS, id, 0, 1);
    }

    private void refresh() {
        List<Index> defined = Arrays.stream(byId)
                .filter(Objects::nonNull)
                .sorted(Comparator.comparingLong(Index::createdIndex))
                .toList();
        byPrefix = defined.stream()
                .filter(index -> index.state != Index.State.DROPPED)
                .sorted((one, other) -> Arrays.compareUnsigned(one.prefix.byteArray(), other.prefix.byteArray()))
                .toArray(Index[]::new);
        building = first(defined, Index.State.BUILDING);
        dropped = first(defined, Index.State.DROPPED);
        definitionCount = defined.size();
        changeCount++;
    }

    private static Index first(List<Index> indexes, Index.State state) {
        return indexes.stream()
                .filter(index -> index.state == state)
                .findFirst()
                .orElse(null);
    }
}
