package io.stele.machine.cluster;

import static java.nio.ByteOrder.BIG_ENDIAN;

import io.stele.machine.record.MemberRecord;
import io.stele.machine.record.StateDigest;
import io.stele.machine.record.TreeIds;
import io.stele.membership.Membership;
import io.stele.membership.MembershipChange;
import io.stele.membership.MembershipEdit;
import io.stele.storage.page.BTree;
import io.stele.storage.page.PageStore;
import io.stele.storage.page.cursor.Cursor;
import io.stele.storage.page.layout.Slice;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.ObjLongConsumer;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.collections.Long2LongHashMap;
import org.agrona.collections.LongHashSet;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * The authoritative member list, as of the applied index. In the {@code system} tree:
 *
 * <pre>
 *   'c'                      the configuration: {@link Membership}
 *   'k' member id (8, BE)    the bytes of its disk (8, BE); feature level 8
 *   'm' member id (8, BE)    {@link MemberRecord}
 *   'n' 0 (8)                empty: the cluster began as a new one; feature level 8
 *   'r' member id (8, BE)    empty: a removed member, whose ID is never reused
 *   's'                      {@link StopQueue}
 * </pre>
 */
public final class MemberTable {
    /** The disk size of a member that has reported none. */
    public static final long UNKNOWN_DISK = -1;

    private static final byte CONFIGURATION = 'c';
    private static final byte MEMBER = 'm';
    private static final byte REMOVED = 'r';
    private static final byte DISK = 'k';
    private static final byte NEW_CLUSTER = 'n';

    /** These three are only in the digest: the marks themselves are part of the member's record. */
    private static final byte AUTO_PROMOTED = 'p';

    private static final byte REPLICA = 'l';
    private static final byte STANDBY = 'b';

    private static final int KEY_LENGTH = 1 + Long.BYTES;
    private static final long DIGEST_SEED = 0x452821E638D01377L;

    private final BTree tree;
    private final StopQueue stopQueue;
    private final Slice slice = new Slice();
    private final UnsafeBuffer key = new UnsafeBuffer(new byte[KEY_LENGTH]);
    private final ExpandableArrayBuffer value = new ExpandableArrayBuffer();

    /** A copy of the tree's records. The node's timers read them, and must not wait for a page that was evicted. */
    private final Map<Long, MemberRecord> records = new TreeMap<>(Long::compareUnsigned);

    private final LongHashSet removedIds = new LongHashSet();
    private final LongHashSet replicaIds = new LongHashSet();
    private final Long2LongHashMap diskBytes = new Long2LongHashMap(UNKNOWN_DISK);
    private boolean isNewCluster;
    private Membership membership = Membership.EMPTY;
    private List<MemberRecord> autoPromoted = List.of();
    private long smallestVoterDiskBytes;
    private long changeCount;
    private long digestLow;
    private long digestHigh;

    public MemberTable(PageStore store) {
        tree = store.tree(TreeIds.SYSTEM);
        stopQueue = new StopQueue(tree);
        key.putByte(0, CONFIGURATION);
        if (tree.get(key, 0, 1, slice)) {
            membership = Membership.decode(slice.buffer(), slice.offset(), slice.length());
        }
        forEach(
                MEMBER,
                (found, memberId) ->
                        records.put(memberId, MemberRecord.decode(found.buffer(), found.offset(), found.length())));
        forEach(REMOVED, (none, memberId) -> removedIds.add(memberId));
        forEach(
                DISK,
                (found, memberId) -> diskBytes.put(memberId, found.buffer().getLong(found.offset(), BIG_ENDIAN)));
        isNewCluster = tree.get(key(NEW_CLUSTER, 0), 0, KEY_LENGTH, slice);
        refresh();
    }

    /** The table of a store that no state machine is using. */
    public static MemberTable in(PageStore store) {
        return new MemberTable(store);
    }

    /** The configuration as of the applied index; empty in a member that has not joined yet. */
    public Membership membership() {
        return membership;
    }

    /** The learners that the leader promotes once they have caught up. */
    public List<MemberRecord> autoPromoted() {
        return autoPromoted;
    }

    /** Whether the member is a read replica: a learner that serves clients, and that no voter waits for. */
    public boolean isReplica(long memberId) {
        return replicaIds.contains(memberId);
    }

    /** Whether the member is a read replica that has the cluster's keys. False for all below feature level 8. */
    public boolean isStandby(long memberId) {
        MemberRecord member = records.get(memberId);
        return member != null && member.isStandby();
    }

    public int replicaCount() {
        return replicaIds.size();
    }

    /** The members that want to stop, the earliest first. The list never changes. */
    public List<StopQueue.Entry> stopQueue() {
        return stopQueue.entries();
    }

    /** Applies a committed request to join or leave the stop queue. */
    public void changeStopQueue(StopQueue.Entry entry, boolean joins) {
        if (joins && membership.contains(entry.memberId())) {
            stopQueue.add(entry);
        } else {
            stopQueue.removeIf(entry::equals);
        }
        digest();
    }

    /**
     * Whether the cluster began without data at feature level 8 or later, so that it bounds its history by default. A
     * restore empties this table, and so drops the mark.
     */
    public boolean isNewCluster() {
        return isNewCluster;
    }

    /** Applies the first feature level of such a cluster. */
    public void markNewCluster() {
        isNewCluster = true;
        tree.put(key(NEW_CLUSTER, 0), 0, KEY_LENGTH, value, 0, 0, false);
        digest();
    }

    /** The disk space that a member has last reported, or {@link #UNKNOWN_DISK}. */
    public long diskBytes(long memberId) {
        return diskBytes.get(memberId);
    }

    /** The least disk space that a voter has reported, or {@link #UNKNOWN_DISK}. */
    public long smallestVoterDiskBytes() {
        return smallestVoterDiskBytes;
    }

    /** Applies a committed report. */
    public void recordDiskBytes(long memberId, long bytes) {
        if (membership.contains(memberId) && bytes >= 0) {
            diskBytes.put(memberId, bytes);
            value.putLong(0, bytes, BIG_ENDIAN);
            tree.put(key(DISK, memberId), 0, KEY_LENGTH, value, 0, Long.BYTES, false);
            refresh();
        }
    }

    /** The record that an encoded change carries; null if it has none. */
    public static MemberRecord recordOf(DirectBuffer buffer, int offset, int length) {
        return record(MembershipChange.decode(buffer, offset, length).context());
    }

    /** Whether an encoded change sets no more than a member's name, its client URLs, and whether it has the keys. */
    public static boolean onlyPublishes(DirectBuffer buffer, int offset, int length) {
        MembershipChange change = MembershipChange.decode(buffer, offset, length);
        MemberRecord record = record(change.context());
        return change.stepCount() == 1
                && change.kind(0) == MembershipChange.Kind.UPDATE
                && (record == null || record.peerUrls() == null);
    }

    private static MemberRecord record(DirectBuffer context) {
        return context.capacity() == 0 ? null : MemberRecord.decode(context, 0, context.capacity());
    }

    /** Increases with each change, so that callers can detect one. */
    public long changeCount() {
        return changeCount;
    }

    /** Bootstraps a cluster. The result is the same on every initial member. */
    public void begin(List<MemberRecord> members) {
        assert membership.isEmpty();
        become(Membership.ofVoters(
                members.stream().mapToLong(MemberRecord::memberId).toArray()));
        members.forEach(this::put);
        refresh();
    }

    /** Keeps one member as the voter and these as its learners, and removes the others, without a log entry. */
    public void keepOnly(long memberId, List<MemberRecord> learners) {
        become(Membership.of(
                new long[] {memberId},
                learners.stream().mapToLong(MemberRecord::memberId).toArray()));
        for (MemberRecord member : members()) {
            if (!membership.contains(member.memberId())) {
                remove(member.memberId());
            }
        }
        learners.forEach(this::put);
        refresh();
    }

    /** Gives the only voter another name and address, without a log entry. */
    public void move(long memberId, String name, List<String> peerUrls) {
        assert membership.isSoleVoter(memberId);
        put(member(memberId).with(new MemberRecord(memberId, name, peerUrls, null)));
        refresh();
    }

    /** Applies a committed change. */
    public void apply(DirectBuffer buffer, int offset, int length) {
        MembershipChange change = MembershipChange.decode(buffer, offset, length);
        MembershipEdit edit = MembershipEdit.of(membership, change);
        if (edit.refusal() != MembershipEdit.Refusal.NONE) {
            throw new IllegalStateException("committed change does not fit " + membership + ": " + edit.refusal());
        }
        become(edit.result());
        for (int step = 0; step < change.stepCount(); step++) {
            long memberId = change.memberId(step);
            switch (change.kind(step)) {
                case ADD_VOTER, ADD_LEARNER, UPDATE -> describe(memberId, change.context());
                case REMOVE -> remove(memberId);
            }
        }
        refresh();
    }

    /** The table's part in the state's digest: equal where members and their peer addresses are. */
    public long digestLow() {
        return digestLow;
    }

    public long digestHigh() {
        return digestHigh;
    }

    private void refresh() {
        autoPromoted = members().stream().filter(MemberRecord::autoPromotes).toList();
        smallestVoterDiskBytes = Arrays.stream(membership.voters())
                .map(diskBytes::get)
                .filter(bytes -> bytes != UNKNOWN_DISK)
                .min()
                .orElse(UNKNOWN_DISK);
        replicaIds.clear();
        members().stream().filter(MemberRecord::isReplica).forEach(replica -> replicaIds.add(replica.memberId()));
        digest();
    }

    /**
     * Omits names and client URLs, because members may be bootstrapped with different ones until each has published its
     * own. The order of peer URLs is ignored too.
     */
    private void digest() {
        digestLow = 0;
        digestHigh = 0;
        if (membership.isEmpty()) {
            return;
        }
        digest(membership.encode(value, 0));
        DirectBuffer stops = stopQueue.encode();
        if (stops.capacity() > 0) {
            value.putBytes(0, stops, 0, stops.capacity());
            digest(stops.capacity());
        }
        for (MemberRecord member : members()) {
            if (member.autoPromotes()) {
                digest(AUTO_PROMOTED, member.memberId());
            } else if (member.isStandby()) {
                digest(STANDBY, member.memberId());
            }
            value.putLong(0, member.memberId(), BIG_ENDIAN);
            List<String> urls = member.peerUrls().stream().sorted().toList();
            digest(Long.BYTES + value.putStringWithoutLengthUtf8(Long.BYTES, String.join(",", urls)));
        }
        if (isNewCluster) {
            digest(NEW_CLUSTER, 0);
        }
        diskBytes.forEachLong((memberId, bytes) -> {
            value.putBytes(0, key(DISK, memberId), 0, KEY_LENGTH);
            value.putLong(KEY_LENGTH, bytes, BIG_ENDIAN);
            digest(KEY_LENGTH + Long.BYTES);
        });
        removedIds.forEachLong(memberId -> digest(REMOVED, memberId));
        replicaIds.forEachLong(memberId -> digest(REPLICA, memberId));
    }

    private void digest(byte kind, long memberId) {
        value.putBytes(0, key(kind, memberId), 0, KEY_LENGTH);
        digest(KEY_LENGTH);
    }

    private void digest(int length) {
        digestLow += StateDigest.hash(DIGEST_SEED, value, 0, length);
        digestHigh += StateDigest.hash(~DIGEST_SEED, value, 0, length);
    }

    private void become(Membership next) {
        membership = next;
        changeCount++;
        int length = next.encode(value, 0);
        key.putByte(0, CONFIGURATION);
        tree.put(key, 0, 1, value, 0, length, false);
        for (MemberRecord member : members()) {
            if (member.mark() != MemberRecord.Mark.NONE && next.isVoter(member.memberId())) {
                put(member.withMark(MemberRecord.Mark.NONE));
            }
        }
    }

    private void describe(long memberId, DirectBuffer context) {
        MemberRecord known = member(memberId);
        MemberRecord change = record(context);
        if (change != null && change.memberId() == memberId) {
            MemberRecord nothing = new MemberRecord(memberId, "", List.of(), List.of());
            put((known == null ? nothing : known).with(change));
        }
    }

    private void put(MemberRecord member) {
        int length = member.encode(value, 0);
        tree.put(key(MEMBER, member.memberId()), 0, KEY_LENGTH, value, 0, length, false);
        records.put(member.memberId(), MemberRecord.decode(value, 0, length));
    }

    private void remove(long memberId) {
        records.remove(memberId);
        removedIds.add(memberId);
        stopQueue.removeIf(entry -> entry.memberId() == memberId);
        if (diskBytes.remove(memberId) != UNKNOWN_DISK) {
            tree.remove(key(DISK, memberId), 0, KEY_LENGTH);
        }
        tree.remove(key(MEMBER, memberId), 0, KEY_LENGTH);
        tree.put(key(REMOVED, memberId), 0, KEY_LENGTH, value, 0, 0, false);
    }

    /** The member with this ID, or null. */
    public MemberRecord member(long memberId) {
        return records.get(memberId);
    }

    public boolean wasRemoved(long memberId) {
        return removedIds.contains(memberId);
    }

    /** All members, ascending by id. */
    public List<MemberRecord> members() {
        return new ArrayList<>(records.values());
    }

    /** Visits the value and the member ID of the tree's entries of one kind. */
    private void forEach(byte kind, ObjLongConsumer<Slice> visitor) {
        Cursor cursor = tree.cursor();
        boolean on = cursor.seek(key(kind, 0), 0, KEY_LENGTH);
        while (on && cursor.key().buffer().getByte(cursor.key().offset()) == kind) {
            long memberId = cursor.key().buffer().getLong(cursor.key().offset() + 1, BIG_ENDIAN);
            visitor.accept(cursor.value(), memberId);
            on = cursor.next();
        }
    }

    private UnsafeBuffer key(byte kind, long memberId) {
        key.putByte(0, kind);
        key.putLong(1, memberId, BIG_ENDIAN);
        return key;
    }
}
