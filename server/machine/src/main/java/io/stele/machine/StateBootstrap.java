package io.stele.machine;

import io.stele.machine.cluster.MemberTable;
import io.stele.machine.kv.KeySpace;
import io.stele.machine.kv.LeaseTable;
import io.stele.machine.record.KeyDescriptor;
import io.stele.machine.record.KeyRecord;
import io.stele.machine.record.LeaseRecord;
import io.stele.machine.record.MachineMetadata;
import io.stele.machine.record.MemberRecord;
import io.stele.machine.record.RevisionDescriptor;
import io.stele.machine.record.RevisionView;
import io.stele.machine.record.StateDigest;
import io.stele.machine.record.TreeIds;
import io.stele.storage.page.BTree;
import io.stele.storage.page.PageStore;
import io.stele.storage.page.cursor.Cursor;
import io.stele.storage.page.layout.Slice;
import java.util.List;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Bootstraps an empty store with imported keys, keeping their revisions, versions and leases. There is no history: the
 * state is compacted at its revision.
 *
 * <p>Keys may be added in any order, once each. Keys of one revision get sub-revisions in the order of their addition.
 */
public final class StateBootstrap {
    /** The applied index of an imported state: it follows the lease grants and records their remaining TTLs. */
    public static final long LOG_INDEX = 2;

    public static final long TERM = 1;

    private static final long GRANTED_INDEX = 1;
    private static final int SCRATCH_FIRST = 64 * 1024;

    private final PageStore store;
    private final BTree keys;
    private final BTree revisions;
    private final MachineMetadata metadata;
    private final StateDigest digest = new StateDigest();
    private final LeaseTable leases;
    private final KeyRecord record = new KeyRecord();
    private final LeaseRecord lease = new LeaseRecord();
    private final Slice slice = new Slice();
    private final UnsafeBuffer revisionKey = KeySpace.scratch(RevisionDescriptor.KEY_LENGTH);
    private final UnsafeBuffer keyValue = KeySpace.scratch(KeyDescriptor.LENGTH_MAX);
    private UnsafeBuffer content = KeySpace.scratch(SCRATCH_FIRST);

    public StateBootstrap(PageStore store) {
        this.store = store;
        keys = store.tree(TreeIds.KEYS);
        revisions = store.tree(TreeIds.REVISIONS);
        metadata = new MachineMetadata(store.userMetadata());
        leases = new LeaseTable(store, metadata, digest);
        if (metadata.appliedIndex() != 0 || keys.entryCount() != 0) {
            throw new IllegalStateException("the store is not empty");
        }
    }

    /** The longest key that there may be. */
    public int keyLengthMax() {
        return KeyDescriptor.keyLengthMax(store.keyLengthMax());
    }

    public boolean hasLease(long leaseId) {
        return leases.exists(leaseId);
    }

    public void lease(long leaseId, long grantedSeconds, long remainingSeconds) {
        lease.leaseId = leaseId;
        lease.ttl = grantedSeconds;
        lease.remaining = Math.min(remainingSeconds, grantedSeconds);
        lease.grantedIndex = GRANTED_INDEX;
        lease.epoch = LOG_INDEX;
        leases.grant(lease);
    }

    /** Adds a key; its lease may be added later. */
    public void key(
            DirectBuffer key, DirectBuffer value, long createRevision, long modRevision, long version, long leaseId) {
        record.createRevision = createRevision;
        record.modRevision = modRevision;
        record.modSubRevision = freeSubRevision(modRevision);
        record.version = version;
        record.lease = leaseId;
        record.valueHash = StateDigest.valueHash(value, 0, value.capacity());
        int lengthMax = RevisionDescriptor.HEADER_LENGTH_MAX + key.capacity() + value.capacity();
        if (content.capacity() < lengthMax) {
            content = KeySpace.scratch(lengthMax + lengthMax / 2);
        }
        int keyOffset = RevisionDescriptor.encodeHeader(content, record, null, key.capacity());
        int valueOffset = keyOffset + key.capacity();
        int length = valueOffset + value.capacity();
        content.putBytes(keyOffset, key, 0, key.capacity());
        content.putBytes(valueOffset, value, 0, value.capacity());
        RevisionDescriptor.encodeKey(revisionKey, 0, modRevision, record.modSubRevision);
        revisions.put(revisionKey, 0, RevisionDescriptor.KEY_LENGTH, content, 0, length, false);
        int entryLength = KeyDescriptor.encode(keyValue, 0, record);
        if (!keys.put(key, 0, key.capacity(), keyValue, 0, entryLength, true)) {
            throw new IllegalArgumentException("the source delivered a key twice");
        }
        digest.addKey(key, 0, key.capacity(), record);
        if (leaseId != 0) {
            leases.move(key, 0, key.capacity(), 0, leaseId);
        }
    }

    private int freeSubRevision(long modRevision) {
        int sub = 0;
        RevisionDescriptor.encodeKey(revisionKey, 0, modRevision, sub);
        while (revisions.get(revisionKey, 0, RevisionDescriptor.KEY_LENGTH, slice)) {
            RevisionDescriptor.encodeKey(revisionKey, 0, modRevision, ++sub);
        }
        return sub;
    }

    /** Completes the import as the initial state of a cluster of these members. */
    public void finish(long revision, List<MemberRecord> members) {
        metadata.revision(revision);
        metadata.compactRevision(revision);
        metadata.swept(revision + 1, 0);
        metadata.sweptTarget(revision);
        metadata.digest(digest.low(), digest.high());
        metadata.applied(LOG_INDEX, TERM);
        metadata.installed();
        MemberTable.in(store).begin(members);
    }

    /** Reads all keys of a store again, in order. */
    public static void readBack(PageStore store, Reader reader) {
        Cursor cursor = store.tree(TreeIds.KEYS).cursor();
        BTree revisions = store.tree(TreeIds.REVISIONS);
        KeyRecord record = new KeyRecord();
        RevisionView content = new RevisionView();
        UnsafeBuffer revisionKey = KeySpace.scratch(RevisionDescriptor.KEY_LENGTH);
        UnsafeBuffer key = new UnsafeBuffer(0, 0);
        UnsafeBuffer value = new UnsafeBuffer(0, 0);
        for (boolean on = cursor.first(); on; on = cursor.next()) {
            KeyDescriptor.decode(cursor.value(), record);
            RevisionDescriptor.encodeKey(revisionKey, 0, record.modRevision, record.modSubRevision);
            if (!revisions.get(revisionKey, 0, RevisionDescriptor.KEY_LENGTH, content.slice)) {
                throw new IllegalStateException("revision " + record.modRevision + " is missing");
            }
            content.wrap();
            key.wrap(cursor.key().buffer(), cursor.key().offset(), cursor.key().length());
            value.wrap(content.buffer(), content.valueOffset(), content.valueLength());
            reader.onKey(key, value, content.createRevision(), record.modRevision, content.version(), content.lease());
        }
    }

    /** Receives the keys that are read back. */
    public interface Reader {
        void onKey(
                DirectBuffer key, DirectBuffer value, long createRevision, long modRevision, long version, long lease);
    }
}
