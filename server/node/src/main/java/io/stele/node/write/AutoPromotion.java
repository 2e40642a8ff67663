package io.stele.node.write;

import io.stele.consensus.Proposer;
import io.stele.machine.record.MemberRecord;
import io.stele.membership.MembershipChange;
import io.stele.node.log.NodeConfig;
import io.stele.node.peer.Peers;
import io.stele.node.state.StateView;
import java.util.List;
import org.agrona.collections.Long2ObjectHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * On the leader: promotes the learners that were added for automatic promotion, once they have caught up.
 *
 * <p>As in section 4.2.1 of the Raft dissertation, catching up is measured in rounds. A round ends when the learner has
 * what was committed at its start. After a round shorter than the election timeout plus what the voters' disks and the
 * network take, the learner cannot delay commits for longer than that. Only the mark is replicated; a new leader starts
 * new rounds.
 */
final class AutoPromotion {
    private static final Logger LOG = LoggerFactory.getLogger(AutoPromotion.class);

    private record Round(long targetIndex, long startNs) {}

    private final NodeConfig config;
    private final Proposer raft;
    private final StateView state;
    private final Peers peers;
    private final Long2ObjectHashMap<Round> rounds = new Long2ObjectHashMap<>();
    private long nextCheckNs;

    AutoPromotion(NodeConfig config, Proposer raft, StateView state, Peers peers, long nowNs) {
        this.config = config;
        this.raft = raft;
        this.state = state;
        this.peers = peers;
        nextCheckNs = nowNs;
    }

    int doWork(long nowNs) {
        if (nowNs - nextCheckNs < 0) {
            return 0;
        }
        nextCheckNs = nowNs + config.heartbeatNs();
        List<MemberRecord> learners = state.machine().members().autoPromoted();
        // A pod stays the only voter while it adds the others, so that no resize finds a quorum without seeing it.
        if (learners.isEmpty()
                || !isLeaderOfSettledMembers()
                || config.inviting().getAsBoolean()) {
            rounds.clear();
            return 0;
        }
        for (MemberRecord learner : learners) {
            long memberId = learner.memberId();
            // A learner publishes its name once it has applied its own addition.
            if (endsShortRound(memberId, nowNs) && !learner.name().isEmpty() && promote(memberId)) {
                return 1;
            }
        }
        return 0;
    }

    private boolean isLeaderOfSettledMembers() {
        return raft.isLeader() && state.machine().appliedTerm() == raft.term() && !raft.isMembershipChangePending();
    }

    private boolean endsShortRound(long memberId, long nowNs) {
        Round round = rounds.get(memberId);
        if (round != null && raft.matchIndex(memberId) < round.targetIndex()) {
            return false;
        }
        rounds.put(memberId, new Round(raft.commitIndex(), nowNs));
        return round != null && nowNs - round.startNs() <= raft.replyTimeoutTicks(memberId) * config.tickNs();
    }

    private boolean promote(long memberId) {
        boolean isProposed = new ReconfigurationCheck(config, raft, state, peers).promote(memberId) == null
                && raft.proposeMembership(MembershipChange.addVoter(memberId)) > 0;
        if (isProposed) {
            LOG.info("learner {} has caught up; promoting it to a voter", peers.describe(memberId));
        }
        return isProposed;
    }
}
