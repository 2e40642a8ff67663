package io.stele.server.node.leadership;

import io.stele.consensus.Leadership;
import io.stele.membership.Membership;
import io.stele.server.node.member.Peers;
import io.stele.server.node.settings.NodeConfig;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Decides when a healthy leader hands over to a voter of higher {@code --leader-priority}.
 *
 * <p>That voter must first be healthy, and keep up with the log, for a whole probation. The probation doubles whenever
 * the voter leads only briefly or a transfer to it fails, so leadership does not flap. Every member counts that for
 * itself, because any may be the next leader. A leader of priority 0 asks for a probation only after a failed transfer.
 */
final class LeaderPlacement {
    static final long PROBATION_NS = TimeUnit.SECONDS.toNanos(10);
    private static final int DOUBLINGS_MAX = 6;

    /** Leading for this long clears a member's record. */
    private static final long STEADY_NS = TimeUnit.MINUTES.toNanos(10);

    private static final class Voter {
        private final long memberId;
        private int briefLeaderships;
        private int failedTransfers;
        private boolean isFit;
        private long fitSinceNs;

        /** The commit index that it has to reach next, and since when. */
        private long dueIndex;

        private long dueSinceNs;

        Voter(long memberId) {
            this.memberId = memberId;
        }
    }

    private final Leadership raft;
    private final Peers peers;
    private final LeaderHealth health;
    private final NodeConfig config;
    private final List<Voter> voters = new ArrayList<>();
    private Membership membership;
    private long[] voterIds;
    private long nextCheckNs;
    private long leaderId;
    private long term;
    private long leadsSinceNs;

    LeaderPlacement(Leadership raft, Peers peers, LeaderHealth health, NodeConfig config, long nowNs) {
        this.raft = raft;
        this.peers = peers;
        this.health = health;
        this.config = config;
        nextCheckNs = nowNs;
    }

    /** Call in every role. */
    void observeLeader(long nowNs) {
        if (raft.leaderId() == 0 || raft.term() == term) {
            return;
        }
        if (leaderId != 0) {
            Voter former = voter(leaderId);
            former.briefLeaderships = nowNs - leadsSinceNs < STEADY_NS ? former.briefLeaderships + 1 : 0;
        }
        leaderId = raft.leaderId();
        term = raft.term();
        leadsSinceNs = nowNs;
        voter(leaderId).failedTransfers = 0;
        voters.removeIf(voter -> !raft.membership().isVoter(voter.memberId));
        for (Voter voter : voters) {
            voter.isFit = false;
            voter.dueIndex = 0;
        }
    }

    /** On the leader: the voter that the caller must transfer leadership to now, or 0. */
    long takeSuccessor(long nowNs) {
        if (nowNs - nextCheckNs < 0 || !raft.hasCommittedInTerm()) {
            return 0;
        }
        nextCheckNs = nowNs + config.heartbeatNs();
        if (!raft.membership().equals(membership)) {
            membership = raft.membership();
            voterIds = membership.voters();
        }
        Voter best = null;
        for (long memberId : voterIds) {
            Voter voter = voter(memberId);
            if (hasPassedProbation(voter, nowNs)
                    && (best == null || raft.leaderPriority(memberId) > raft.leaderPriority(best.memberId))) {
                best = voter;
            }
        }
        if (best == null) {
            return 0;
        }
        best.failedTransfers++; // until it is seen to lead
        best.isFit = false;
        return best.memberId;
    }

    private boolean hasPassedProbation(Voter voter, long nowNs) {
        boolean wasFit = voter.isFit;
        voter.isFit = raft.leaderPriority(voter.memberId) > config.leaderPriority()
                && keepsUp(voter, nowNs)
                && peers.isConnected(voter.memberId)
                && health.isNoWorse(voter.memberId)
                && (config.isTieBreaker() || raft.hasNormalPriority(voter.memberId));
        if (!wasFit) {
            voter.fitSinceNs = nowNs;
        }
        return wasFit && voter.isFit && nowNs - voter.fitSinceNs >= probationNs(voter);
    }

    private long probationNs(Voter voter) {
        int doublings = voter.failedTransfers + (config.isTieBreaker() ? -1 : voter.briefLeaderships);
        return doublings < 0 ? 0 : PROBATION_NS << Math.min(doublings, DOUBLINGS_MAX);
    }

    /** Whether it takes committed entries about as quickly as a quorum does. */
    private boolean keepsUp(Voter voter, long nowNs) {
        boolean isInTime = voter.dueIndex > 0
                && nowNs - voter.dueSinceNs <= raft.replyTimeoutTicks(voter.memberId) * config.tickNs();
        if (raft.matchIndex(voter.memberId) < voter.dueIndex) {
            return isInTime && voter.isFit;
        }
        voter.dueIndex = raft.commitIndex();
        voter.dueSinceNs = nowNs;
        return isInTime;
    }

    private Voter voter(long memberId) {
        for (int i = 0; i < voters.size(); i++) {
            if (voters.get(i).memberId == memberId) {
                return voters.get(i);
            }
        }
        Voter added = new Voter(memberId);
        voters.add(added);
        return added;
    }
}
