package io.stele.machine.kv;

import static io.stele.machine.record.RevisionDescriptor.KEY_LENGTH;
import static java.nio.ByteOrder.LITTLE_ENDIAN;

import io.stele.machine.record.Bytes;
import io.stele.machine.record.MachineMetadata;
import io.stele.machine.record.RevisionDescriptor;
import io.stele.machine.record.TreeIds;
import io.stele.storage.page.BTree;
import io.stele.storage.page.FoundLeaf;
import io.stele.storage.page.PageStore;
import io.stele.storage.page.cursor.Cursor;
import io.stele.storage.page.layout.Slice;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Compacted versions that are still in the tree of revisions. Removing one would copy its whole leaf, so it is only
 * listed here until the listed versions of that leaf are worth the copy: they take half of the leaf, or their extents
 * four times its length.
 *
 * <p>A listed version counts as removed. An entry has the version's key, and as its value the bytes that the version
 * takes, in 4 bytes, little endian. Every entry is counted.
 */
public final class CompactedVersions {
    /** A leaf's extents are far larger than the leaf. So this factor wastes little space, and saves most copies. */
    private static final int EXTENT_DISCOUNT = 8;

    private final PageStore store;
    private final BTree revisions;
    private final BTree listed;
    private final Cursor cursor;
    private final MachineMetadata metadata;
    private final Slice summary = new Slice();
    private final FoundLeaf leaf = new FoundLeaf();
    private final UnsafeBuffer key = KeySpace.scratch(KEY_LENGTH);
    private final UnsafeBuffer from = KeySpace.scratch(KEY_LENGTH);
    /** A key and a zero: the first key after it. */
    private final UnsafeBuffer to = KeySpace.scratch(KEY_LENGTH + 1);

    private final UnsafeBuffer value = KeySpace.scratch(Integer.BYTES);

    CompactedVersions(PageStore store, MachineMetadata metadata) {
        this.store = store;
        this.metadata = metadata;
        revisions = store.tree(TreeIds.REVISIONS);
        listed = store.tree(TreeIds.COMPACTED);
        cursor = listed.cursor();
    }

    public long count() {
        return listed.entryCount();
    }

    public boolean contains(long main, int sub) {
        RevisionDescriptor.encodeKey(key, 0, main, sub);
        return count() > 0 && listed.get(key, 0, KEY_LENGTH, null);
    }

    /** The bytes of the version that an entry lists. */
    public static int bytesOf(Slice entryValue) {
        return entryValue.buffer().getInt(entryValue.offset(), LITTLE_ENDIAN);
    }

    /**
     * Removes or lists the version that the tree of revisions has just found, and that is not listed. Returns how many
     * other versions were removed with it.
     */
    int discardFound(long main, int sub, boolean mayList) {
        if (!mayList || revisions.foundLeaf(leaf).isWritable()) {
            revisions.removeFound();
            return 0;
        }
        from.putBytes(0, leaf.firstKey().buffer(), leaf.firstKey().offset(), KEY_LENGTH);
        to.putBytes(0, leaf.lastKey().buffer(), leaf.lastKey().offset(), KEY_LENGTH);
        // Assumes that the leaf's other listed versions are as long as this one. A longer one is weighed when it is
        // discarded.
        long listedCount = listed.countRange(from, 0, KEY_LENGTH, to, 0, KEY_LENGTH + 1);
        if (2 * (listedCount + 1) * (leaf.entryBytes() + leaf.outsideBytes() / EXTENT_DISCOUNT) >= leaf.usedBytes()) {
            revisions.removeFound();
            return remove(Integer.MAX_VALUE);
        }
        RevisionDescriptor.encodeKey(key, 0, main, sub);
        int bytes = leaf.entryBytes() + leaf.outsideBytes();
        value.putInt(0, bytes, LITTLE_ENDIAN);
        listed.put(key, 0, KEY_LENGTH, value, 0, Integer.BYTES, true);
        metadata.compactedBytes(metadata.compactedBytes() + bytes);
        return 0;
    }

    /** Removes the first listed versions, at most {@code countMax}; returns how many. */
    int purge(int countMax) {
        from.setMemory(0, KEY_LENGTH, (byte) 0);
        to.setMemory(0, KEY_LENGTH, (byte) 0xFF);
        return remove(countMax);
    }

    /** In a dry run: what {@link #purge} reads. */
    void fetchPurge(Prefetcher prefetcher, int countMax) {
        boolean on = cursor.first();
        for (int i = 0; on && i < prefetcher.lead(countMax) && !prefetcher.isExhausted(); i++, on = cursor.next()) {
            key.putBytes(0, cursor.key().buffer(), cursor.key().offset(), KEY_LENGTH);
            prefetcher.dryRun.attempt(() -> revisions.fetchForRemoval(key, 0, KEY_LENGTH, countMax));
            prefetcher.dryRun.attempt(() -> listed.fetchForRemoval(key, 0, KEY_LENGTH, countMax));
        }
    }

    /**
     * In a dry run: what {@link #discardFound} reads for a version, as one of about {@code count} in its leaf. The
     * version's listed neighbours may go with it.
     */
    void fetchDiscard(long main, int sub, int count) {
        if (contains(main, sub) || !revisions.get(key, 0, KEY_LENGTH, null)) {
            return;
        }
        if (!revisions.foundSummary(summary)) {
            revisions.fetchFoundValue();
        }
        revisions.foundLeaf(leaf);
        from.putBytes(0, leaf.firstKey().buffer(), leaf.firstKey().offset(), KEY_LENGTH);
        to.putBytes(0, leaf.lastKey().buffer(), leaf.lastKey().offset(), KEY_LENGTH);
        int listedCount = (int) listed.countRange(from, 0, KEY_LENGTH, to, 0, KEY_LENGTH + 1);
        revisions.fetchForRemoval(key, 0, KEY_LENGTH, count + listedCount);
        if (listedCount > 0 && cursor.seek(from, 0, KEY_LENGTH)) {
            listed.fetchForRemoval(cursor.key().buffer(), cursor.key().offset(), KEY_LENGTH, count + listedCount);
        }
    }

    private int remove(int countMax) {
        int count = 0;
        store.beginBatch();
        try {
            for (; count < countMax && cursor.seek(from, 0, KEY_LENGTH); count++) {
                key.putBytes(0, cursor.key().buffer(), cursor.key().offset(), KEY_LENGTH);
                if (Bytes.compare(key, 0, KEY_LENGTH, to, 0, KEY_LENGTH) > 0) {
                    break;
                }
                int bytes = bytesOf(cursor.value());
                revisions.remove(key, 0, KEY_LENGTH);
                listed.remove(key, 0, KEY_LENGTH);
                metadata.compactedBytes(metadata.compactedBytes() - bytes);
            }
        } finally {
            store.endBatch();
        }
        return count;
    }
}
