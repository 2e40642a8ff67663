package io.stele.server.node.leadership;

import io.stele.consensus.Leadership;
import io.stele.server.node.diagnostics.LeadershipLog;
import io.stele.server.node.member.Peers;
import io.stele.server.node.settings.NodeConfig;
import io.stele.server.node.state.StateView;
import java.util.concurrent.TimeUnit;
import java.util.function.LongPredicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Transfers leadership when the leader is about to stop, is too slow, or is fenced, so that clients wait neither for an
 * election nor for a slow leader. It also follows the {@link LeaderPlacement}.
 *
 * <p>Transfers for slowness back off exponentially, so leadership does not circulate among equally slow members. A
 * leader whose disk holds a write up for 2 s skips that backoff: members in the same state are not better.
 *
 * <p>No request fails in a planned transfer. The leader does this:
 *
 * <ol>
 *   <li>It stops proposing. Its own clients' writes wait, and forwarded ones go back to their followers, where they
 *       wait too.
 *   <li>It commits what it has proposed, so it can answer those requests itself, and then tells its successor to
 *       campaign.
 *   <li>Followers wait for the former leader's replies until it stops or has been silent for an election timeout. A
 *       leader that is shutting down stays for one more heartbeat interval, to return late requests.
 *   <li>A removed leader gets one heartbeat from its successor, and forwards its clients' writes until it exits. It
 *       serves no more linearizable reads.
 * </ol>
 */
public final class LeadershipTransfer {
    private static final Logger LOG = LoggerFactory.getLogger(LeadershipTransfer.class);
    private static final long BACK_OFF_MIN_NS = TimeUnit.SECONDS.toNanos(30);
    private static final long BACK_OFF_MAX_NS = TimeUnit.MINUTES.toNanos(8);
    private static final long RETRY_NS = TimeUnit.SECONDS.toNanos(5);

    /** What etcd waits for the transfer, with its default timeouts. */
    private static final long SHUTDOWN_NS_MAX = TimeUnit.SECONDS.toNanos(7);

    private final Leadership raft;
    private final StateView state;
    private final Peers peers;
    private final LongPredicate isConnected;
    private final LongPredicate isBetter;
    private final LeaderHealth health;
    private final LeaderPlacement placement;
    private final LeadershipLog changes;
    private final long timeoutNs;
    private final long lingerNs;
    private final long tickNs;
    private volatile boolean requested;
    private volatile long shutdownTimeoutNs;
    private long backOffNs = BACK_OFF_MIN_NS;
    private long handedOverNs;
    private long nextNs;
    private long lingerUntilNs;
    private long lostSinceNs;
    private long transferCount;
    private boolean hasHandedOver;

    public LeadershipTransfer(
            Leadership raft,
            StateView state,
            Peers peers,
            LeaderHealth health,
            LeadershipLog changes,
            NodeConfig config,
            long nowNs) {
        this.raft = raft;
        this.state = state;
        this.peers = peers;
        isConnected = peers::isConnected;
        isBetter = peerId -> peers.isConnected(peerId) && health.isBetter(peerId);
        this.health = health;
        placement = new LeaderPlacement(raft, peers, health, config, nowNs);
        this.changes = changes;
        timeoutNs = config.electionTimeoutNs();
        lingerNs = config.heartbeatNs();
        tickNs = config.tickNs();
        shutdownTimeoutNs = 2 * timeoutNs;
        lingerUntilNs = nowNs;
        nextNs = nowNs;
        handedOverNs = nowNs;
    }

    /** Any thread. */
    public void request() {
        health.onStopping();
        requested = true;
    }

    /**
     * Whether this member should not stop yet: it leads and has a possible successor, a transfer's election is
     * undecided, it sees no new leader after its transfer, or followers may still be forwarding requests to it.
     */
    public boolean isNeededAsLeader(long nowNs) {
        if (raft.isLeader()) {
            return successor() != 0;
        }
        return raft.isTransferring()
                || (hasHandedOver && !peers.isConnected(raft.leaderId()))
                || nowNs - lingerUntilNs < 0;
    }

    /** How long a leader that is shutting down should wait for its successor; any thread. */
    public long shutdownTimeoutNs() {
        return shutdownTimeoutNs;
    }

    /** The number of leadership transfers for slowness. */
    public long transferCount() {
        return transferCount;
    }

    public int doWork(long nowNs) {
        placement.observeLeader(nowNs);
        if (!raft.isLeader()) {
            lostSinceNs = 0;
            return 0;
        }
        lingerUntilNs = nowNs + lingerNs;
        if (state.isFenced()) {
            changes.onTransfer("the leader is fenced", nowNs);
            return giveUp(nowNs);
        }
        if (raft.transferTarget() != 0) {
            return 0;
        }
        if (requested) {
            hasHandedOver = true;
            long neededNs = 2 * raft.replyTimeoutTicks(successor()) * tickNs;
            shutdownTimeoutNs = Math.max(2 * timeoutNs, Math.min(neededNs, SHUTDOWN_NS_MAX));
            changes.onTransfer("the leader is shutting down", nowNs);
            return transferTo(successor());
        }
        return transferIfUnhealthy(nowNs) > 0 ? 1 : transferByPriority(nowNs);
    }

    private int transferByPriority(long nowNs) {
        long successor = placement.takeSuccessor(nowNs);
        if (successor != 0) {
            LOG.info(
                    "transferring leadership to member {}, which has a higher --leader-priority",
                    peers.describe(successor));
            changes.onTransfer("another member has a higher leader priority", nowNs);
        }
        return transferTo(successor);
    }

    private int transferTo(long successor) {
        if (successor == 0) {
            return 0;
        }
        raft.transferLeadership(successor);
        return 1;
    }

    /** A fenced leader transfers to any voter, and steps down if there is none. */
    private int giveUp(long nowNs) {
        if (lostSinceNs == 0) {
            lostSinceNs = nowNs;
        }
        if (nowNs - lostSinceNs >= timeoutNs || (raft.transferTarget() == 0 && successor() == 0)) {
            raft.stepDown();
            return 1;
        }
        return raft.transferTarget() == 0 ? transferTo(successor()) : 0;
    }

    private int transferIfUnhealthy(long nowNs) {
        String reason = health.reason();
        boolean isUrgent = health.isOverdue();
        if (reason == null || nowNs - (isUrgent ? handedOverNs + timeoutNs : nextNs) < 0) {
            return 0;
        }
        long successor = raft.successor(isBetter);
        if (successor == 0) {
            nextNs = nowNs + RETRY_NS;
            return 0;
        }
        boolean isAgain = transferCount > 0 && nowNs - handedOverNs < 2 * backOffNs;
        backOffNs = isAgain ? Math.min(2 * backOffNs, BACK_OFF_MAX_NS) : BACK_OFF_MIN_NS;
        handedOverNs = nowNs;
        nextNs = nowNs + backOffNs;
        transferCount++;
        LOG.warn("transferring leadership to member {}, because {}", peers.describe(successor), reason);
        changes.onTransfer(reason, nowNs);
        return transferTo(successor);
    }

    private long successor() {
        return raft.successor(isConnected);
    }
}
