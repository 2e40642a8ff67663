package io.stele.machine.history;

import io.stele.machine.kv.KeySpace;
import io.stele.machine.kv.LeaseTable;
import io.stele.machine.kv.VersionChain;
import io.stele.machine.record.Bytes;
import io.stele.machine.record.KeyDescriptor;
import io.stele.machine.record.KeyRecord;
import io.stele.machine.record.MachineMetadata;
import io.stele.machine.record.RevisionDescriptor;
import io.stele.machine.record.RevisionView;
import io.stele.machine.record.StateDigest;
import io.stele.machine.record.TombstoneDescriptor;
import io.stele.machine.record.TreeIds;
import io.stele.storage.page.BTree;
import io.stele.storage.page.PageStore;
import io.stele.storage.page.cursor.Cursor;
import io.stele.storage.page.layout.Slice;
import java.util.function.LongConsumer;
import java.util.function.Predicate;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Writes another store's MVCC history into an empty page store. Unlike {@link KeySpace} it assigns no numbers: a
 * compacted history has gaps, and a key's first record may be any version or a tombstone.
 */
public final class HistoryImport {
    private final BTree keys;
    private final BTree tombstones;
    private final BTree revisions;
    private final VersionChain chain;
    private final Slice slice = new Slice();
    private final UnsafeBuffer revisionKey = KeySpace.scratch(RevisionDescriptor.KEY_LENGTH);
    private final UnsafeBuffer entry = KeySpace.scratch(Math.max(KeyDescriptor.LENGTH_MAX, TombstoneDescriptor.LENGTH));
    private final ExpandableArrayBuffer content = new ExpandableArrayBuffer();

    /** One version of a key. Version 0 is a tombstone. */
    public record Version(
            long main, int sub, DirectBuffer key, DirectBuffer value, long createRevision, long version, long lease) {}

    public HistoryImport(PageStore store) {
        keys = store.tree(TreeIds.KEYS);
        tombstones = store.tree(TreeIds.TOMBSTONES);
        revisions = store.tree(TreeIds.REVISIONS);
        chain = new VersionChain(revisions, new MachineMetadata(store.userMetadata()));
    }

    /** Versions must come in revision order. */
    public void add(Version version) {
        DirectBuffer key = version.key();
        DirectBuffer value = version.value();
        KeyRecord next = new KeyRecord();
        next.modRevision = version.main();
        next.modSubRevision = version.sub();
        next.createRevision = version.createRevision();
        next.version = version.version();
        next.lease = version.lease();
        next.valueHash = StateDigest.valueHash(value, 0, value.capacity());
        KeyRecord previous = newest(key);
        chain.extend(previous, next);

        int keyOffset = RevisionDescriptor.encodeHeader(content, next, previous, key.capacity());
        int valueOffset = keyOffset + key.capacity();
        content.putBytes(keyOffset, key, 0, key.capacity());
        content.putBytes(valueOffset, value, 0, value.capacity());
        RevisionDescriptor.encodeKey(revisionKey, 0, version.main(), version.sub());
        revisions.put(revisionKey, 0, RevisionDescriptor.KEY_LENGTH, content, 0, valueOffset + value.capacity(), false);

        if (next.version == 0) {
            TombstoneDescriptor.encode(entry, 0, next);
            tombstones.put(key, 0, key.capacity(), entry, 0, TombstoneDescriptor.LENGTH, false);
            keys.remove(key, 0, key.capacity());
        } else {
            keys.putSought(entry, 0, KeyDescriptor.encode(entry, 0, next), true);
            if (previous != null && previous.version == 0) {
                tombstones.remove(key, 0, key.capacity());
            }
        }
    }

    /** After the last version: adds the live keys to the digest and attaches them to their leases. */
    public void finish(StateDigest digest, LeaseTable leases, LongConsumer onMissingLease) {
        KeyRecord record = new KeyRecord();
        var cursor = keys.cursor();
        for (boolean on = cursor.first(); on; on = cursor.next()) {
            UnsafeBuffer key = new UnsafeBuffer(cursor.key().toByteArray());
            KeyDescriptor.decode(cursor.value(), record);
            digest.addKey(key, 0, key.capacity(), record);
            if (record.lease != 0) {
                if (!leases.exists(record.lease)) {
                    onMissingLease.accept(record.lease);
                }
                leases.move(key, 0, key.capacity(), 0, record.lease);
                cursor.seek(key, 0, key.capacity()); // a write to the store invalidates cursors
            }
        }
    }

    /** Returns a test of whether the store holds exactly a version. It must get all versions, in revision order. */
    public Predicate<Version> comparison() {
        Cursor cursor = revisions.cursor();
        cursor.first();
        RevisionView stored = new RevisionView();
        return version -> {
            if (!cursor.valid()) {
                return false;
            }
            Slice at = cursor.key();
            Slice value = cursor.value();
            stored.slice.wrap(value.buffer(), value.offset(), value.length());
            stored.wrap();
            boolean isSame = RevisionDescriptor.main(at.buffer(), at.offset()) == version.main()
                    && RevisionDescriptor.sub(at.buffer(), at.offset()) == version.sub()
                    && stored.createRevision() == version.createRevision()
                    && stored.version() == version.version()
                    && stored.lease() == version.lease()
                    && isEqual(version.key(), stored, stored.keyOffset(), stored.keyLength())
                    && isEqual(version.value(), stored, stored.valueOffset(), stored.valueLength());
            cursor.next();
            return isSame;
        };
    }

    private static boolean isEqual(DirectBuffer whole, RevisionView stored, int offset, int length) {
        return Bytes.equal(whole, 0, whole.capacity(), stored.buffer(), offset, length);
    }

    /** The key's newest version or tombstone so far, or null. A put of the key need not search again. */
    private KeyRecord newest(DirectBuffer key) {
        KeyRecord record = new KeyRecord();
        if (keys.seekForPut(key, 0, key.capacity(), slice)) {
            KeyDescriptor.decode(slice, record);
        } else if (tombstones.get(key, 0, key.capacity(), slice)) {
            TombstoneDescriptor.decode(slice, record);
        } else {
            return null;
        }
        return record;
    }
}
