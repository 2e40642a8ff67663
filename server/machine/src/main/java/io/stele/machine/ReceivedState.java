package io.stele.machine;

import io.stele.machine.auth.AuthTable;
import io.stele.machine.index.IndexTotals;
import io.stele.machine.kv.VersionSummary;
import io.stele.machine.record.KeyDescriptor;
import io.stele.machine.record.KeyRecord;
import io.stele.machine.record.LeaseDescriptor;
import io.stele.machine.record.LeaseRecord;
import io.stele.machine.record.MachineMetadata;
import io.stele.machine.record.RevisionDescriptor;
import io.stele.machine.record.RevisionView;
import io.stele.machine.record.SessionDescriptor;
import io.stele.machine.record.StateDigest;
import io.stele.machine.record.TreeIds;
import io.stele.storage.page.BTree;
import io.stele.storage.page.PageStore;
import io.stele.storage.page.layout.Slice;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Verifies a snapshot from another member against its metadata. The digest is accumulated as entries
 * arrive, so nothing has to be read again at the end.
 *
 * <p>The digest covers the hashes of values, not the values. Trees arrive in ID order, keys before versions, so each
 * newest version is compared with its key, and every key must have one. Not covered are older versions, deleted keys,
 * index change markers, and the parts that each member rehashes on every change: members and alarms.
 */
public final class ReceivedState {
    private final PageStore store;
    private final BTree keys;
    private final StateDigest digest = new StateDigest();
    private final IndexTotals indexes = new IndexTotals(digest);
    private final Slice value = new Slice();
    private final Slice found = new Slice();
    private final UnsafeBuffer authKey = new UnsafeBuffer(0, 0);
    private final KeyRecord record = new KeyRecord();
    private final LeaseRecord lease = new LeaseRecord();
    private final RevisionView content = new RevisionView();
    private final VersionSummary summary = new VersionSummary();
    private final ExpectedVersions expected = new ExpectedVersions();
    private long keyCount;
    private long keysWithValue;
    private long leaseCount;
    private long replyBytes;
    private String malformed;

    /** Verifies the entries that are received into an empty store. */
    public ReceivedState(PageStore store) {
        this.store = store;
        keys = store.tree(TreeIds.KEYS);
    }

    /** Has the store write the newest page format of the level. It shares one pass over each value with this check. */
    public void useFormatOf(int featureLevel) {
        if (featureLevel >= FeatureLevel.VALUE_EXTENTS) {
            store.tree(TreeIds.REVISIONS).useExtents(summary);
        }
    }

    /** Processes the entry that was just put into the store, which may be malformed. */
    public void onEntry(int treeId, DirectBuffer buffer, int keyAt, int keyLength, int valueAt, int valueLength) {
        value.wrap(buffer, valueAt, valueLength);
        try {
            switch (treeId) {
                case TreeIds.KEYS -> onKey(buffer, keyAt, keyLength);
                case TreeIds.REVISIONS -> onRevision(buffer, keyAt, keyLength);
                case TreeIds.LEASES -> onLease(buffer, keyAt, keyLength);
                case TreeIds.SESSIONS -> onSession(buffer, keyAt, keyLength);
                case TreeIds.INDEXES -> indexes.add(buffer, keyAt, keyLength, value);
                case TreeIds.AUTH -> {
                    authKey.wrap(buffer, keyAt, keyLength);
                    digest.addEntry(AuthTable.DIGEST_KIND, authKey, keyLength, buffer, valueAt, valueLength);
                }
                default -> {} // not in the digest of the metadata
            }
        } catch (IllegalStateException e) {
            malformed = e.getMessage(); // reported at the end
        }
        summary.reset();
    }

    private void onKey(DirectBuffer buffer, int keyAt, int keyLength) {
        KeyDescriptor.decode(value, record);
        digest.addKey(buffer, keyAt, keyLength, record);
        long hash = ExpectedVersions.hash(
                buffer, keyAt, keyLength, record.createRevision, record.version, record.lease, record.valueHash);
        expected.add(record.modRevision, record.modSubRevision, hash);
        keyCount++;
    }

    private void onRevision(DirectBuffer buffer, int keyAt, int keyLength) {
        check(keyLength == RevisionDescriptor.KEY_LENGTH, "a version's key");
        content.slice.wrap(value.buffer(), value.offset(), value.length());
        content.wrap();
        if (content.isTombstone() || content.keyLength() == 0) {
            return;
        }
        long main = RevisionDescriptor.main(buffer, keyAt);
        int sub = RevisionDescriptor.sub(buffer, keyAt);
        if ((expected.contains(main, sub) && expected.hashAt(main) == contentHash()) || matchesItsKey(main, sub)) {
            keysWithValue++;
        }
    }

    private long contentHash() {
        return ExpectedVersions.hash(
                content.buffer(),
                content.keyOffset(),
                content.keyLength(),
                content.createRevision(),
                content.version(),
                content.lease(),
                summary.valueHash(content));
    }

    private boolean matchesItsKey(long main, int sub) {
        if (!keys.get(content.buffer(), content.keyOffset(), content.keyLength(), found)) {
            return false;
        }
        KeyDescriptor.decode(found, record);
        return record.modRevision == main
                && record.modSubRevision == sub
                && record.createRevision == content.createRevision()
                && record.version == content.version()
                && record.lease == content.lease()
                && record.valueHash == summary.valueHash(content);
    }

    private void onLease(DirectBuffer buffer, int keyAt, int keyLength) {
        check(keyLength >= LeaseDescriptor.PREFIX_LENGTH, "a lease's key");
        if (buffer.getByte(keyAt) == LeaseDescriptor.LEASE) {
            check(value.length() >= LeaseDescriptor.VALUE_LENGTH_MIN, "a lease");
            LeaseDescriptor.decodeValue(LeaseDescriptor.leaseId(buffer, keyAt), value, lease);
            digest.addLease(lease.leaseId(), lease.digest());
            leaseCount++;
        }
    }

    private void onSession(DirectBuffer buffer, int keyAt, int keyLength) {
        check(keyLength == SessionDescriptor.KEY_LENGTH, "a session's key");
        int kind = SessionDescriptor.kind(buffer, keyAt);
        check(kind != SessionDescriptor.HEAD || value.length() == SessionDescriptor.HEAD_LENGTH, "a session");
        check(!SessionDescriptor.isTile(kind) || value.length() == SessionDescriptor.TILE_LENGTH, "a session's tile");
        digest.addSession(SessionDescriptor.sessionId(buffer, keyAt), kind, value);
        replyBytes += SessionDescriptor.isTile(kind) ? SessionDescriptor.tileCharge(value.buffer(), value.offset()) : 0;
    }

    private static void check(boolean holds, String what) {
        if (!holds) {
            throw new IllegalStateException(what + " has a wrong length");
        }
    }

    /** Called after the last entry and the metadata. Returns why this is not the state at the given index, or null. */
    public String problem(long logIndex, long logTerm) {

        MachineMetadata metadata;
        try {
            metadata = new MachineMetadata(store.userMetadata());
        } catch (IllegalStateException e) {
            return e.getMessage();
        }
        if (malformed != null) { // after the version check: the records of a newer level may look malformed
            return malformed;
        }
        if (metadata.appliedIndex() != logIndex || metadata.appliedTerm() != logTerm) {
            return "the state is at log index " + metadata.appliedIndex() + " of term " + metadata.appliedTerm();
        }
        if (metadata.digestLow() != digest.low() || metadata.digestHigh() != digest.high()) {
            return "its digest does not match the received data";
        }
        if (keysWithValue != keyCount) {
            return "of " + keyCount + " keys only " + keysWithValue + " have a value that matches its hash";
        }
        if (metadata.leaseCount() != leaseCount) {
            return leaseCount + " leases were received, expected " + metadata.leaseCount();
        }
        if (metadata.replyBytes() != replyBytes) {
            return replyBytes + " bytes of stored replies were received, expected " + metadata.replyBytes();
        }
        return indexes.problem(metadata);
    }
}
