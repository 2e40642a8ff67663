package io.stele.node.leadership;

import io.stele.consensus.Leadership;
import io.stele.consensus.WriteDelay;
import io.stele.membership.Membership;
import io.stele.node.log.NodeConfig;
import io.stele.node.peer.Peers;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** Keeps a record of each voter for the {@link SuccessorRule}. Followers count setbacks too, as any may lead next. */
final class Voters {
    private final Leadership raft;
    private final Peers peers;
    private final NodeConfig config;
    private final VoterRecord self;
    private final List<VoterRecord> others = new ArrayList<>();
    private Membership membership;
    private VoterRecord leader;
    private VoterRecord target;
    private long term;
    private long leadsSinceNs;

    Voters(Leadership raft, Peers peers, NodeConfig config, long nowNs) {
        this.raft = raft;
        this.peers = peers;
        this.config = config;
        self = new VoterRecord(raft, raft.memberId(), config.tickNs(), nowNs);
    }

    /** Call in every role. */
    void observe(long nowNs) {
        if (raft.leaderId() == 0) {
            return;
        }
        if (raft.term() != term) {
            onNewLeader(nowNs);
        }
        if (target != null && raft.transferTarget() == 0) {
            if (raft.leaderId() != target.memberId()) {
                target.onTransferFailed(nowNs);
            }
            target = null;
        }
    }

    private void onNewLeader(long nowNs) {
        followMembership(nowNs);
        if (leader != null) {
            boolean wasBrief = TimeUnit.NANOSECONDS.toMillis(nowNs - leadsSinceNs) < SuccessorRule.BACK_OFF_MS_MAX;
            leader.onLeadershipEnded(wasBrief && !config.isTieBreaker()); // even a brief leader relieves a tie-breaker
        }
        leader = find(raft.leaderId());
        term = raft.term();
        leadsSinceNs = nowNs;
        for (VoterRecord voter : others) {
            voter.onNewLeader(nowNs);
        }
    }

    /**
     * On the leader: the transfer that the caller must begin now, or null.
     *
     * @param lastingMs see {@link LeaderHealth#lastingDelayMs}; 0 if the leader's delay has no lasting cause
     */
    SuccessorRule.Choice choose(long lastingMs, long nowNs) {
        followMembership(nowNs);
        self.measureAsLeader(lastingMs, config.leaderPriority());
        for (int i = 0; i < others.size(); i++) {
            others.get(i).measureAsFollower(peers.isConnected(others.get(i).memberId()), nowNs);
        }
        long baselineMs = SuccessorRule.baselineMs(self, others);
        for (int i = 0; i < others.size(); i++) {
            others.get(i).onBaseline(baselineMs, nowNs);
        }
        SuccessorRule.Choice choice = SuccessorRule.decide(self, lastingMs > 0, others);
        target = choice == null ? null : find(choice.successorId());
        return choice;
    }

    /** Whether this leader would find a successor if it had to stop. */
    boolean hasSuccessor(long nowNs) {
        followMembership(nowNs);
        for (int i = 0; i < others.size(); i++) {
            long memberId = others.get(i).memberId();
            if (peers.isConnected(memberId) && raft.writeTicksUnder(memberId) < WriteDelay.UNBOUNDED) {
                return true;
            }
        }
        return false;
    }

    private void followMembership(long nowNs) {
        if (raft.membership().equals(membership)) {
            return;
        }
        membership = raft.membership();
        others.removeIf(voter -> !membership.isVoter(voter.memberId()));
        for (long memberId : membership.voters()) {
            if (memberId != raft.memberId() && find(memberId) == null) {
                others.add(new VoterRecord(raft, memberId, config.tickNs(), nowNs));
            }
        }
    }

    private VoterRecord find(long memberId) {
        for (VoterRecord voter : others) {
            if (voter.memberId() == memberId) {
                return voter;
            }
        }
        return null;
    }
}
