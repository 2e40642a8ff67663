package io.stele.node.lease;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

import io.stele.consensus.RaftStatus;
import io.stele.machine.record.LeaseRecord;
import io.stele.node.log.NodeConfig;
import io.stele.node.queue.InternalRequests;
import io.stele.node.state.StateView;
import io.stele.protocol.codec.LeaseCheckpointRequestEncoder;
import io.stele.protocol.codec.MessageHeaderEncoder;
import java.util.ArrayDeque;
import java.util.Iterator;
import java.util.concurrent.TimeUnit;
import org.agrona.ExpandableArrayBuffer;

/**
 * Proposes lease checkpoints: the remaining TTL of long leases, many per entry, and renewals of such leases.
 *
 * <p>Leases of up to five minutes (less in the simulator) get no checkpoint, longer ones get one every five minutes,
 * and very long ones every sixteenth of their TTL. A leader change extends a lease by at most that interval and a
 * second.
 */
final class LeaseCheckpoints {
    private static final int INTERVALS_PER_TTL = 16;
    private static final int ITEMS_MAX = 1000;
    private static final int ITEM_LENGTH = 3 * Long.BYTES;
    private static final long WAIT_MS_MAX = 1000;

    private final NodeConfig config;
    private final RaftStatus raft;
    private final StateView state;
    private final InternalRequests requests;
    private final LeaseRecord record = new LeaseRecord();
    private final ArrayDeque<Long> renewals = new ArrayDeque<>();
    private final ExpandableArrayBuffer items = new ExpandableArrayBuffer(ITEMS_MAX * ITEM_LENGTH);
    private final ExpandableArrayBuffer buffer = new ExpandableArrayBuffer(ITEMS_MAX * ITEM_LENGTH + 128);
    private final MessageHeaderEncoder header = new MessageHeaderEncoder();
    private final LeaseCheckpointRequestEncoder checkpoint = new LeaseCheckpointRequestEncoder();
    private int length;
    private long oldestMs;

    LeaseCheckpoints(NodeConfig config, RaftStatus raft, StateView state, InternalRequests requests) {
        this.config = config;
        this.raft = raft;
        this.state = state;
        this.requests = requests;
    }

    void begin() {
        length = 0;
        renewals.clear();
    }

    /** When a lease that was just granted or renewed is due for a checkpoint. */
    long nextMs(long nowMs, long ttl) {
        long ttlMs = TimeUnit.SECONDS.toMillis(ttl);
        return ttlMs <= config.leaseCheckpointMs()
                ? LeaseTimers.NEVER
                : nowMs + Math.max(config.leaseCheckpointMs(), ttlMs / INTERVALS_PER_TTL);
    }

    /**
     * Queues a lease's remaining time, to be proposed with others within a second, unless the lease expires by then. A
     * checkpoint voids each expiry that is proposed while it is in flight, so none may follow the lease's first expiry.
     */
    void add(long leaseId, long leftMs, long nowMs) {
        if (leftMs <= WAIT_MS_MAX) {
            return;
        }
        if (length == ITEMS_MAX * ITEM_LENGTH) {
            flush();
        }
        if (length == 0) {
            oldestMs = nowMs;
        }
        put(leaseId, (leftMs + 999) / 1000);
    }

    /** Queues a renewal. A lease has at most one pending. */
    void addRenewal(long leaseId) {
        renewals.add(leaseId);
    }

    int propose(long nowMs) {
        if (length > 0 && (!renewals.isEmpty() || nowMs - oldestMs >= WAIT_MS_MAX)) {
            flush(); // a renewal must follow the checkpoint that it undoes
        }
        if (renewals.isEmpty()) {
            return 0;
        }
        int count = Math.min(renewals.size(), ITEMS_MAX);
        Iterator<Long> oldest = renewals.iterator();
        for (int i = 0; i < count; i++) {
            put(oldest.next(), 0);
        }
        for (int i = flush() ? count : 0; i > 0; i--) {
            renewals.poll();
        }
        return 1;
    }

    /** Leaves out a checkpoint that rounds up to the full TTL, which the leader would mistake for a pending renewal. */
    private void put(long leaseId, long seconds) {
        if (state.machine().leases().find(leaseId, record) && seconds < record.ttl()) {
            items.putLong(length, leaseId, LITTLE_ENDIAN);
            items.putLong(length + Long.BYTES, record.grantedIndex(), LITTLE_ENDIAN);
            items.putLong(length + 2 * Long.BYTES, seconds, LITTLE_ENDIAN);
            length += ITEM_LENGTH;
        }
    }

    /** False if it could not be proposed; a checkpoint may be missed, a renewal is tried again. */
    private boolean flush() {
        if (length == 0) {
            return true;
        }
        checkpoint
                .wrapAndApplyHeader(buffer, 0, header)
                .correlationId(0)
                .sessionId(0)
                .sequence(0)
                .term(raft.term());
        checkpoint.putLeases(items, 0, length);
        length = 0;
        return requests.tryPropose(buffer, checkpoint.limit());
    }
}
