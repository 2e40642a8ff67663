package io.stele.machine.kv;

import io.stele.machine.record.Bytes;
import io.stele.machine.record.KeyBatch;
import io.stele.machine.record.LeaseDescriptor;
import io.stele.machine.record.LeaseRecord;
import io.stele.machine.record.MachineMetadata;
import io.stele.machine.record.StateDigest;
import io.stele.machine.record.TreeIds;
import io.stele.storage.page.BTree;
import io.stele.storage.page.PageStore;
import io.stele.storage.page.PageStoreContext;
import io.stele.storage.page.access.DryRun;
import io.stele.storage.page.cursor.Cursor;
import io.stele.storage.page.layout.Slice;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Leases and their attached keys. Stores the granted TTL and the remaining TTL of the last lease checkpoint. It has no
 * clock: the leader tracks time and proposes expiry.
 */
public final class LeaseTable {
    private final BTree tree;
    private final Cursor cursor;
    private final MachineMetadata metadata;
    private final StateDigest digest;
    private final Slice slice = new Slice();
    private final UnsafeBuffer keyScratch = KeySpace.scratch(PageStoreContext.KEY_LENGTH_MAX + 64);
    private final UnsafeBuffer endScratch = KeySpace.scratch(LeaseDescriptor.PREFIX_LENGTH);
    private final UnsafeBuffer valueScratch = KeySpace.scratch(LeaseDescriptor.VALUE_LENGTH_MAX);
    private final LeaseRecord record = new LeaseRecord();
    private final LeaseRecord visited = new LeaseRecord();

    public LeaseTable(PageStore store, MachineMetadata metadata, StateDigest digest) {
        tree = store.tree(TreeIds.LEASES);
        cursor = tree.cursor();
        this.metadata = metadata;
        this.digest = digest;
    }

    public boolean exists(long leaseId) {
        LeaseDescriptor.encodePrefix(keyScratch, LeaseDescriptor.LEASE, leaseId);
        return tree.get(keyScratch, 0, LeaseDescriptor.PREFIX_LENGTH, slice);
    }

    /** Seconds granted, or -1 if there is no such lease. */
    public long ttl(long leaseId) {
        return find(leaseId, record) ? record.ttl : -1;
    }

    public boolean find(long leaseId, LeaseRecord into) {
        if (!exists(leaseId)) {
            return false;
        }
        LeaseDescriptor.decodeValue(leaseId, slice, into);
        return true;
    }

    public long count() {
        return metadata.leaseCount();
    }

    public void grant(LeaseRecord lease) {
        assert !exists(lease.leaseId);
        put(lease);
        metadata.leaseCount(metadata.leaseCount() + 1);
    }

    /** Updates an existing lease. */
    public void update(LeaseRecord lease) {
        boolean found = find(lease.leaseId, record);
        assert found : "updated a lease that does not exist";
        digest.removeLease(lease.leaseId, record.digest());
        put(lease);
    }

    private void put(LeaseRecord lease) {
        LeaseDescriptor.encodePrefix(keyScratch, LeaseDescriptor.LEASE, lease.leaseId);
        int length = LeaseDescriptor.encodeValue(valueScratch, lease);
        tree.put(keyScratch, 0, LeaseDescriptor.PREFIX_LENGTH, valueScratch, 0, length, false);
        digest.addLease(lease.leaseId, lease.digest());
    }

    /** Removes a lease that has no attached keys. */
    public void remove(long leaseId) {
        boolean found = find(leaseId, record);
        assert found : "removed a lease that does not exist";
        digest.removeLease(leaseId, record.digest());
        LeaseDescriptor.encodePrefix(keyScratch, LeaseDescriptor.LEASE, leaseId);
        tree.remove(keyScratch, 0, LeaseDescriptor.PREFIX_LENGTH);
        metadata.leaseCount(metadata.leaseCount() - 1);
    }

    /** Moves a key from one lease to another; 0 is none. */
    public void move(DirectBuffer key, int offset, int length, long from, long to) {
        int attachmentLength = LeaseDescriptor.PREFIX_LENGTH + length;
        keyScratch.putBytes(LeaseDescriptor.PREFIX_LENGTH, key, offset, length);
        if (from != 0) {
            LeaseDescriptor.encodePrefix(keyScratch, LeaseDescriptor.ATTACHMENT, from);
            boolean removed = tree.remove(keyScratch, 0, attachmentLength);
            assert removed : "a key is missing from its lease";
        }
        if (to != 0) {
            LeaseDescriptor.encodePrefix(keyScratch, LeaseDescriptor.ATTACHMENT, to);
            tree.put(keyScratch, 0, attachmentLength, valueScratch, 0, 0, true);
        }
    }

    /** In a dry run: what {@link #move} reads. */
    void fetchMove(DryRun dryRun, DirectBuffer key, int offset, int length, long from, long to) {
        if (from != 0) {
            dryRun.attempt(() -> fetchAttachment(key, offset, length, from));
        }
        if (to != 0) {
            dryRun.attempt(() -> fetchAttachment(key, offset, length, to));
        }
    }

    private void fetchAttachment(DirectBuffer key, int offset, int length, long leaseId) {
        LeaseDescriptor.encodePrefix(keyScratch, LeaseDescriptor.ATTACHMENT, leaseId);
        keyScratch.putBytes(LeaseDescriptor.PREFIX_LENGTH, key, offset, length);
        tree.fetchForRemoval(keyScratch, 0, LeaseDescriptor.PREFIX_LENGTH + length, 1);
    }

    /** In a dry run: what reading, adding or removing a lease reads. */
    public void fetch(long leaseId) {
        LeaseDescriptor.encodePrefix(keyScratch, LeaseDescriptor.LEASE, leaseId);
        tree.fetchForRemoval(keyScratch, 0, LeaseDescriptor.PREFIX_LENGTH, 1);
    }

    /** Detaches keys that {@link #collectKeys} has returned, a leaf at a time. */
    public void detach(long leaseId, KeyBatch keys) {
        LeaseDescriptor.encodePrefix(keyScratch, LeaseDescriptor.ATTACHMENT, leaseId);
        for (int i = 0; i < keys.count(); ) {
            keyScratch.putBytes(LeaseDescriptor.PREFIX_LENGTH, keys.buffer(), keys.offset(i), keys.length(i));
            int count =
                    tree.removeFrom(keyScratch, 0, LeaseDescriptor.PREFIX_LENGTH + keys.length(i), keys.count() - i);
            if (count == 0) {
                throw new IllegalStateException("a key is no longer attached to lease " + leaseId);
            }
            i += count;
        }
    }

    public boolean isAttached(DirectBuffer key, int offset, int length, long leaseId) {
        LeaseDescriptor.encodePrefix(keyScratch, LeaseDescriptor.ATTACHMENT, leaseId);
        keyScratch.putBytes(LeaseDescriptor.PREFIX_LENGTH, key, offset, length);
        return tree.get(keyScratch, 0, LeaseDescriptor.PREFIX_LENGTH + length, slice);
    }

    /** Collects keys of a lease, in order, as many as a batch takes; false when there is none. */
    public boolean collectKeys(long leaseId, KeyBatch into) {
        into.clear();
        LeaseDescriptor.encodePrefix(keyScratch, LeaseDescriptor.ATTACHMENT, leaseId);
        boolean on = cursor.seek(keyScratch, 0, LeaseDescriptor.PREFIX_LENGTH);
        while (on && !into.isFull() && onPrefix()) {
            Slice key = cursor.key();
            into.add(
                    key.buffer(),
                    key.offset() + LeaseDescriptor.PREFIX_LENGTH,
                    key.length() - LeaseDescriptor.PREFIX_LENGTH);
            on = cursor.next();
        }
        return into.count() > 0;
    }

    /** Finds the lease's first key at or after {@code from}; false if there is none. Valid until the next call. */
    public boolean ceilingKey(long leaseId, DirectBuffer from, Slice into) {
        LeaseDescriptor.encodePrefix(keyScratch, LeaseDescriptor.ATTACHMENT, leaseId);
        keyScratch.putBytes(LeaseDescriptor.PREFIX_LENGTH, from, 0, from.capacity());
        if (!cursor.seek(keyScratch, 0, LeaseDescriptor.PREFIX_LENGTH + from.capacity()) || !onPrefix()) {
            return false;
        }
        Slice key = cursor.key();
        into.wrap(
                key.buffer(),
                key.offset() + LeaseDescriptor.PREFIX_LENGTH,
                key.length() - LeaseDescriptor.PREFIX_LENGTH);
        return true;
    }

    /** Keys attached to a lease. */
    public long keyCount(long leaseId) {
        LeaseDescriptor.encodePrefix(keyScratch, LeaseDescriptor.ATTACHMENT, leaseId);
        int end = LeaseDescriptor.PREFIX_LENGTH;
        LeaseDescriptor.encodePrefix(endScratch, LeaseDescriptor.ATTACHMENT, leaseId + 1);
        return tree.countRange(keyScratch, 0, end, leaseId == -1 ? null : endScratch, 0, end);
    }

    /** Encodes the keys of a lease as KeyValues without values, as many as the reply takes; returns how many. */
    public int encodeKeys(long leaseId, ReplyEncoder reply) {
        int count = 0;
        LeaseDescriptor.encodePrefix(keyScratch, LeaseDescriptor.ATTACHMENT, leaseId);
        boolean on = cursor.seek(keyScratch, 0, LeaseDescriptor.PREFIX_LENGTH);
        while (on && onPrefix() && reply.takesPair()) {
            Slice key = cursor.key();
            reply.key(
                    key.buffer(),
                    key.offset() + LeaseDescriptor.PREFIX_LENGTH,
                    key.length() - LeaseDescriptor.PREFIX_LENGTH);
            count++;
            on = cursor.next();
        }
        return count;
    }

    /** Visits leases in unsigned ID order, beginning with {@code fromId}, at most {@code limit}; returns how many. */
    public int visit(long fromId, int limit, LeaseVisitor visitor) {
        LeaseDescriptor.encodePrefix(keyScratch, LeaseDescriptor.LEASE, fromId);
        boolean on = cursor.seek(keyScratch, 0, LeaseDescriptor.PREFIX_LENGTH);
        int count = 0;
        while (on && count < limit && cursor.key().buffer().getByte(cursor.key().offset()) == LeaseDescriptor.LEASE) {
            Slice key = cursor.key();
            LeaseDescriptor.decodeValue(LeaseDescriptor.leaseId(key.buffer(), key.offset()), cursor.value(), visited);
            visitor.onLease(visited);
            count++;
            on = cursor.next();
        }
        return count;
    }

    private boolean onPrefix() {
        return Bytes.startsWith(cursor.key(), keyScratch, LeaseDescriptor.PREFIX_LENGTH);
    }
}
