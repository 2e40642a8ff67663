package io.stele.node.lease;

import io.stele.consensus.RaftStatus;
import io.stele.machine.MachineView;
import io.stele.machine.lease.LeaseObserver;
import io.stele.machine.record.LeaseRecord;
import io.stele.node.lease.LeaseTimers.State;
import io.stele.node.log.NodeConfig;
import io.stele.node.queue.InternalRequests;
import io.stele.node.state.StateView;
import io.stele.protocol.codec.LeaseExpireRequestEncoder;
import io.stele.protocol.codec.MessageHeaderEncoder;
import java.util.concurrent.TimeUnit;
import java.util.function.LongConsumer;
import java.util.function.LongPredicate;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.collections.LongArrayList;
import org.agrona.concurrent.NanoClock;

/**
 * The leader's lease timers. Only the leader tracks lease deadlines and proposes expiry.
 *
 * <pre>
 *   becomes leader       all leases are loaded from the state, in slices. Each gets its checkpointed TTL (usually the
 *                        full one) plus an election timeout, so a leader change never shortens a lease
 *   grant applied        the TTL starts
 *   keep-alive           the TTL restarts (see {@link LeaseRequests})
 *   deadline reached     the expiry is proposed, and takes effect if applied in the same term. It is proposed only
 *                        once all keep-alives from before the deadline are answered; a later one waits for the outcome
 *   long lease ages      a checkpoint is proposed, so that a later leader does not restart the full TTL
 *   loses leadership     all timers are dropped
 * </pre>
 */
public final class LeaseKeeper implements LeaseObserver, LeaseTimers.Handler {
    /** Leases loaded, or timers processed, in one duty cycle. */
    private static final int STEPS_PER_CYCLE = 512;

    /** Expiries in flight, so that a million leases that expire together do not block other writes. */
    private static final int EXPIRING_MAX = 256;

    /** Rejected expiries to skip, so that a lease whose deletion needs too much disk space does not block others. */
    private static final int REFUSED_MAX = 8;

    /** A proposal without an outcome is retried after this time. */
    private static final long RETRY_MS = 1000;

    private final NodeConfig config;
    private final RaftStatus raft;
    private final StateView state;
    private final InternalRequests requests;
    private final NanoClock cycleTime;
    private final LeaseCheckpoints checkpoints;
    private final LongArrayList decided = new LongArrayList();
    private final LeaseRecord record = new LeaseRecord();
    private final ExpandableArrayBuffer buffer = new ExpandableArrayBuffer(128);
    private final MessageHeaderEncoder header = new MessageHeaderEncoder();
    private final LeaseExpireRequestEncoder expire = new LeaseExpireRequestEncoder();
    private LeaseTimers timers;
    private LeaseClock clock;
    private MachineView machine;
    private long term;
    private long graceMs;
    private long nextToLoad;
    private boolean isLoaded;
    private int expiringCount;
    private long endCount;
    private boolean hasPaused;

    public LeaseKeeper(
            NodeConfig config, RaftStatus raft, StateView state, InternalRequests requests, NanoClock cycleTime) {
        this.config = config;
        this.raft = raft;
        this.state = state;
        this.requests = requests;
        this.cycleTime = cycleTime;
        checkpoints = new LeaseCheckpoints(config, raft, state, requests);
    }

    /** Whether this member leads and has applied all earlier terms, and so knows all leases. */
    @SuppressWarnings("ReferenceEquality") // a snapshot install replaces the state machine
    public boolean isActive() {
        return timers != null && leads() && term == raft.term() && machine == state.machine();
    }

    /**
     * Whether this member leads and is not fenced; otherwise every cycle would hit the damaged pages again. While the
     * cluster follows etcd no timer runs, so every lease begins anew when it takes over.
     */
    private boolean leads() {
        return raft.isLeader() && !state.isFenced() && !state.machine().followsEtcd();
    }

    public LeaseTimers timers() {
        return timers;
    }

    public LeaseClock clock() {
        return clock;
    }

    /** Increases when all timers are dropped. */
    public long endCount() {
        return endCount;
    }

    /** Reports the leases whose pending expiry or renewal has been decided since the previous call. */
    public void takeDecided(LongConsumer to) {
        for (int i = 0; i < decided.size(); i++) {
            to.accept(decided.getLong(i));
        }
        decided.clear();
    }

    /** Whether the process has paused since the previous call, so that leadership must be confirmed again. */
    public boolean takePaused() {
        boolean paused = hasPaused;
        hasPaused = false;
        return paused;
    }

    /** Requests another confirmation of the leadership, after one has failed. */
    public void retryConfirmation() {
        hasPaused = true;
    }

    /**
     * Runs the timers.
     *
     * @param polledNs when clients were last polled. The lease clock stops while keep-alives are not read
     * @param hasKeepAliveFromBefore whether a keep-alive that arrived before this time is still unanswered
     */
    public int doWork(long polledNs, LongPredicate hasKeepAliveFromBefore) {
        if (timers != null && !isActive()) {
            end();
        }
        if (timers == null) {
            if (!leads() || state.machine().appliedTerm() != raft.term()) {
                return 0;
            }
            begin(polledNs);
        }
        if (state.serves()) {
            hasPaused |= clock.advance(polledNs); // else renewals are rejected, which counts as a pause
        }
        int workCount = load();
        workCount += timers.poll(clock.nowMs(), STEPS_PER_CYCLE, this);
        workCount += checkpoints.propose(clock.nowMs());
        return workCount + proposeExpiries(polledNs, hasKeepAliveFromBefore);
    }

    private void begin(long polledNs) {
        timers = new LeaseTimers();
        // A leader sleeps for a fifth of the election timeout at most. That sleep is not taken off a gap, because a
        // pause
        // may have begun with it, and no lease may age during a pause.
        clock = new LeaseClock(config.electionTimeoutNs() / 2, polledNs);
        term = raft.term();
        graceMs = TimeUnit.NANOSECONDS.toMillis(config.electionTimeoutNs());
        nextToLoad = 0;
        isLoaded = false;
        expiringCount = 0;
        hasPaused = false;
        checkpoints.begin();
        machine = state.machine();
        machine.leases().observer(this);
    }

    private void end() {
        machine.leases().observer(LeaseObserver.NONE);
        machine = null;
        timers = null;
        clock = null;
        endCount++;
    }

    /** Loads the next slice of existing leases. */
    private int load() {
        if (isLoaded) {
            return 0;
        }
        int count = state.machine().leases().visit(nextToLoad, STEPS_PER_CYCLE, lease -> {
            nextToLoad = lease.leaseId() + 1;
            startTimer(lease);
        });
        isLoaded = count < STEPS_PER_CYCLE || nextToLoad == 0;
        return count;
    }

    private int startTimer(LeaseRecord lease) {
        int slot = timers.find(lease.leaseId());
        if (slot == LeaseTimers.NONE) {
            long nowMs = clock.nowMs(cycleTime.nanoTime());
            long deadlineMs = nowMs + TimeUnit.SECONDS.toMillis(lease.remaining()) + graceMs;
            slot = timers.add(lease.leaseId(), lease.ttl(), deadlineMs, checkpoints.nextMs(nowMs, lease.ttl()));
            timers.checkpointed(slot, lease.remaining() < lease.ttl());
        }
        return slot;
    }

    /** The slot of a lease, loading it if necessary; {@link LeaseTimers#NONE} if it does not exist. */
    public int find(long leaseId) {
        int slot = timers.find(leaseId);
        return slot == LeaseTimers.NONE && !isLoaded && state.machine().leases().find(leaseId, record)
                ? startTimer(record)
                : slot;
    }

    /** Whether this member is the active leader and has a timer for the lease. Reads nothing from the state. */
    public boolean knows(long leaseId) {
        return isActive() && timers.find(leaseId) != LeaseTimers.NONE;
    }

    /** Restarts the TTL of a live lease without a promise to its client. A longer life is always safe. */
    public void extend(long leaseId) {
        int slot = isActive() ? timers.find(leaseId) : LeaseTimers.NONE;
        if (slot != LeaseTimers.NONE && timers.state(slot) == State.LIVE) {
            renew(slot);
        }
    }

    /** Restarts the lease's TTL. */
    public void renew(int slot) {
        long nowMs = clock.nowMs(cycleTime.nanoTime());
        long ttl = timers.ttl(slot);
        timers.renew(slot, nowMs + TimeUnit.SECONDS.toMillis(ttl), checkpoints.nextMs(nowMs, ttl));
    }

    /** Renews a checkpointed lease through the log, or a later leader would use the shorter, checkpointed TTL. */
    public void renewThroughLog(int slot) {
        checkpoints.addRenewal(timers.leaseId(slot));
        timers.state(slot, State.RENEWING);
        timers.stop(slot);
        timers.schedule(slot, clock.nowMs() + RETRY_MS);
    }

    /** Whole seconds that it has left, as in etcd. The clock's current millisecond has begun, so it does not count. */
    public long secondsLeft(int slot) {
        return Math.max(
                0, TimeUnit.MILLISECONDS.toSeconds(timers.deadlineMs(slot) - clock.nowMs(cycleTime.nanoTime()) - 1));
    }

    @Override
    public void onTimer(int slot) {
        long nowMs = clock.nowMs();
        if (timers.state(slot) == State.RENEWING) {
            timers.schedule(slot, nowMs + RETRY_MS);
        } else if (nowMs >= timers.deadlineMs(slot)) {
            timers.makeDue(slot);
        } else {
            if (nowMs >= timers.checkpointMs(slot)) {
                timers.checkpointed(slot, true);
                timers.checkpointMs(slot, checkpoints.nextMs(nowMs, timers.ttl(slot)));
                checkpoints.add(timers.leaseId(slot), timers.deadlineMs(slot) - nowMs, nowMs);
            }
            timers.schedule(slot);
        }
    }

    private int proposeExpiries(long polledNs, LongPredicate hasKeepAliveFromBefore) {
        int count = 0;
        int refused = 0;
        int slot = timers.firstDue();
        while (slot != LeaseTimers.NONE && expiringCount < EXPIRING_MAX && refused < REFUSED_MAX && mayExpire()) {
            long overdueMs = clock.nowMs() - timers.deadlineMs(slot);
            if (awaitsTransfer(overdueMs)
                    || hasKeepAliveFromBefore.test(polledNs - TimeUnit.MILLISECONDS.toNanos(overdueMs - 1))) {
                break;
            }
            if (propose(slot)) {
                timers.stop(slot);
                timers.state(slot, State.EXPIRING);
                expiringCount++;
                count++;
            } else {
                timers.makeDue(slot);
                refused++;
            }
            slot = timers.firstDue();
        }
        return count;
    }

    /**
     * A new entry can make a successor lose, but a transfer's timeout follows the disks and can be many TTLs. So an
     * expiry waits for an election timeout, as after a leader change, and for one second, which is the unit of TTLs.
     */
    private boolean awaitsTransfer(long overdueMs) {
        return raft.isTransferring() && overdueMs < graceMs + TimeUnit.SECONDS.toMillis(1);
    }

    /** No lease expires while the state may be corrupt. */
    private boolean mayExpire() {
        return clock.mayExpire() && state.serves();
    }

    private boolean propose(int slot) {
        boolean found = state.machine().leases().find(timers.leaseId(slot), record);
        assert found : "every lease that ends is reported to the keeper";
        expire.wrapAndApplyHeader(buffer, 0, header)
                .correlationId(0)
                .sessionId(0)
                .sequence(0)
                .term(term)
                .leaseId(record.leaseId())
                .epoch(record.epoch());
        return requests.tryPropose(buffer, expire.limit());
    }

    @Override
    public void onGranted(LeaseRecord lease) {
        long nowMs = clock.nowMs(cycleTime.nanoTime());
        long deadlineMs = nowMs + TimeUnit.SECONDS.toMillis(lease.ttl());
        timers.add(lease.leaseId(), lease.ttl(), deadlineMs, checkpoints.nextMs(nowMs, lease.ttl()));
    }

    @Override
    public void onCheckpointed(LeaseRecord lease) {
        int slot = timers.find(lease.leaseId());
        if (slot != LeaseTimers.NONE && lease.remaining() == lease.ttl() && timers.state(slot) == State.RENEWING) {
            timers.state(slot, State.LIVE);
            timers.checkpointed(slot, false);
            renew(slot);
            timers.schedule(slot);
            decided.addLong(lease.leaseId());
        }
    }

    @Override
    public void onEnded(long leaseId) {
        int slot = timers.find(leaseId);
        if (slot != LeaseTimers.NONE) {
            expiringCount -= timers.state(slot) == State.EXPIRING ? 1 : 0;
            timers.remove(slot);
            decided.addLong(leaseId);
        }
    }

    @Override
    public long msLeft(LeaseRecord lease) {
        int slot = timers.find(lease.leaseId());
        return slot == LeaseTimers.NONE
                ? NONE.msLeft(lease)
                : timers.deadlineMs(slot) - clock.nowMs(cycleTime.nanoTime());
    }

    @Override
    public void onExpiryRefused(long leaseId) {
        int slot = timers.find(leaseId);
        if (slot != LeaseTimers.NONE && timers.state(slot) == State.EXPIRING) {
            expiringCount--;
            timers.state(slot, State.LIVE);
            timers.schedule(slot);
            decided.addLong(leaseId);
        }
    }
}
