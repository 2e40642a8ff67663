package io.stele.server.node.health;

import io.stele.consensus.Leadership;
import io.stele.consensus.membership.Membership;
import io.stele.server.node.diagnostics.LeadershipLog;
import io.stele.server.node.member.Peers;
import io.stele.server.node.state.StateView;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Transfers leadership when the leader is about to stop, is too slow, or is fenced, so that clients wait neither for an
 * election nor for a slow leader.
 *
 * <p>Transfers for slowness back off exponentially, so leadership does not circulate among equally slow members.
 */
public final class LeadershipTransfer {
    private static final Logger LOG = LoggerFactory.getLogger(LeadershipTransfer.class);
    private static final long BACK_OFF_MIN_NS = TimeUnit.SECONDS.toNanos(30);
    private static final long BACK_OFF_MAX_NS = TimeUnit.MINUTES.toNanos(8);
    private static final long RETRY_NS = TimeUnit.SECONDS.toNanos(5);

    private final Leadership raft;
    private final StateView state;
    private final Peers peers;
    private final LeaderHealth health;
    private final LeadershipLog changes;
    private final long patienceNs;
    private volatile boolean requested;
    private long backOffNs = BACK_OFF_MIN_NS;
    private long handedOverNs;
    private long nextNs;
    private long lostSinceNs;
    private long handOverCount;
    private boolean hasHandedOver;

    public LeadershipTransfer(
            Leadership raft,
            StateView state,
            Peers peers,
            LeaderHealth health,
            LeadershipLog changes,
            long electionTimeoutNs,
            long nowNs) {
        this.raft = raft;
        this.state = state;
        this.peers = peers;
        this.health = health;
        this.changes = changes;
        patienceNs = electionTimeoutNs;
        nextNs = nowNs;
    }

    /** Any thread. */
    public void request() {
        requested = true;
    }

    /** Whether this leader has a possible successor, or has stepped down and sees no new leader yet. */
    public boolean leadsOthers() {
        return raft.isLeader() ? successor(false) != 0 : hasHandedOver && !peers.isConnected(raft.leaderId());
    }

    /** Times that it has handed over for its health. */
    public long handOverCount() {
        return handOverCount;
    }

    public int doWork(long nowNs) {
        if (!raft.isLeader()) {
            lostSinceNs = 0;
            return 0;
        }
        if (state.isFenced()) {
            changes.onTransfer("the leader is fenced", nowNs);
            return giveUp(nowNs);
        }
        if (raft.transferTarget() != 0) {
            return 0;
        }
        if (requested) {
            hasHandedOver = true;
            changes.onTransfer("the leader is shutting down", nowNs);
            return transferTo(successor(false));
        }
        return handOverIfUnfit(nowNs);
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
        if (nowNs - lostSinceNs >= patienceNs || (raft.transferTarget() == 0 && successor(false) == 0)) {
            raft.stepDown();
            return 1;
        }
        return raft.transferTarget() == 0 ? transferTo(successor(false)) : 0;
    }

    private int handOverIfUnfit(long nowNs) {
        String reason = health.reason();
        if (reason == null || nowNs - nextNs < 0) {
            return 0;
        }
        long successor = successor(true);
        if (successor == 0) {
            nextNs = nowNs + RETRY_NS;
            return 0;
        }
        boolean isAgain = handOverCount > 0 && nowNs - handedOverNs < 2 * backOffNs;
        backOffNs = isAgain ? Math.min(2 * backOffNs, BACK_OFF_MAX_NS) : BACK_OFF_MIN_NS;
        handedOverNs = nowNs;
        nextNs = nowNs + backOffNs;
        handOverCount++;
        LOG.warn("transferring leadership to member {}, because {}", peers.describe(successor), reason);
        changes.onTransfer(reason, nowNs);
        return transferTo(successor);
    }

    /** The voter that is within reach and has got furthest, one that is fit before all others; 0 if there is none. */
    private long successor(boolean mustBeFit) {
        Membership membership = raft.membership();
        long best = 0;
        long bestMatch = -1;
        boolean bestIsFit = false;
        for (long memberId : membership.voters()) {
            boolean isFit = raft.isFit(memberId);
            if (memberId == raft.memberId() || !peers.isConnected(memberId) || (mustBeFit && !isFit)) {
                continue;
            }
            long match = raft.matchIndex(memberId);
            if ((isFit && !bestIsFit) || (isFit == bestIsFit && match > bestMatch)) {
                best = memberId;
                bestMatch = match;
                bestIsFit = isFit;
            }
        }
        return best;
    }
}
