package io.stele.node.write;

import io.stele.consensus.Limits;
import io.stele.consensus.RaftStatus;
import io.stele.machine.cluster.StopQueue;
import io.stele.machine.record.MemberRecord;
import io.stele.membership.Membership;
import io.stele.node.log.NodeConfig;
import io.stele.node.peer.PeerVersion;
import io.stele.node.peer.Peers;
import io.stele.node.queue.Envelope;
import io.stele.node.state.StateView;
import io.stele.protocol.ApiError;
import java.util.Arrays;
import java.util.List;

/**
 * Checks that the cluster keeps its quorum after a change, like etcd's strict reconfiguration check. A null result
 * allows the change. A member counts towards a quorum only while it {@linkplain #answers answers}.
 */
final class ReconfigurationCheck {
    private static final int READY_PERCENT = 90;

    /** The other half of a configuration's places stays free for voters and ordinary learners. */
    private static final int REPLICAS_MAX = Limits.MEMBERS_MAX / 2;

    private final NodeConfig config;
    private final RaftStatus raft;
    private final Peers peers;
    private final List<MemberRecord> members;
    private final Membership membership;
    private final int replicaCount;
    private final List<StopQueue.Entry> stopQueue;

    ReconfigurationCheck(NodeConfig config, RaftStatus raft, StateView state, Peers peers) {
        this.config = config;
        this.raft = raft;
        this.peers = peers;
        members = state.machine().members().members();
        membership = state.machine().members().membership();
        stopQueue = state.machine().members().stopQueue();
        replicaCount = state.machine().members().replicaCount();
    }

    /** Whether a member other than this one has one of the URLs. */
    boolean isTaken(long memberId, List<String> peerUrls) {
        for (MemberRecord member : members) {
            if (member.memberId() != memberId && member.peerUrls().stream().anyMatch(peerUrls::contains)) {
                return true;
            }
        }
        return false;
    }

    ApiError addVoter() {
        if (!config.listensForPeers() && membership.isSoleVoter(raft.memberId())) {
            return ApiError.NO_PEER_PORT; // it could not join, and its vote would be needed
        }
        if (!config.memberRules().isStrict()) {
            return null;
        }
        int started = startedVoters(0);
        int voters = membership.voterCount() + 1;
        boolean growsFromOne = started == 1 && voters == 2;
        if (!growsFromOne && started < voters / 2 + 1) {
            return ApiError.MEMBERS_NOT_STARTED;
        }
        return wouldKeepQuorum() ? null : ApiError.UNHEALTHY;
    }

    ApiError addLearner() {
        if (config.memberRules().isStrict() && !wouldKeepQuorum()) {
            return ApiError.UNHEALTHY;
        }
        return hasPlaceForLearner() ? null : ApiError.TOO_MANY_LEARNERS;
    }

    private boolean hasPlaceForLearner() {
        return membership.learners().length - replicaCount
                < config.memberRules().learnersMax();
    }

    ApiError addReplica() {
        return replicaCount < REPLICAS_MAX ? null : ApiError.TOO_MANY_LEARNERS;
    }

    /** As in etcd, a new member, even a learner, counts as a voter that is down. A single member may always grow. */
    private boolean wouldKeepQuorum() {
        return membership.voterCount() == 1 || answeringVoters(0) >= (membership.voterCount() + 1) / 2 + 1;
    }

    ApiError promote(long memberId) {
        if (!membership.isLearner(memberId)) {
            return ApiError.MEMBER_NOT_LEARNER;
        }
        long match = raft.matchIndex(memberId);
        // An unreachable learner would count towards the quorum once promoted.
        if (match < raft.commitIndex() * READY_PERCENT / 100 || !answers(memberId)) {
            return ApiError.LEARNER_NOT_READY;
        }
        if (!config.memberRules().isStrict()) {
            return null;
        }
        int voters = membership.voterCount() + 1;
        return startedVoters(0) + 1 < voters / 2 + 1 ? ApiError.MEMBERS_NOT_STARTED : null;
    }

    ApiError remove(long memberId) {
        boolean isUnchecked =
                membership.voterCount() > 1 && !config.memberRules().isStrict();
        return membership.isLearner(memberId) || isUnchecked ? null : removeVoter(memberId);
    }

    /** Checked also without {@code --strict-reconfig-check}. The caller adds {@link #isQuorumHeard}. */
    ApiError demote(long memberId) {
        if (!membership.isVoter(memberId)) {
            return ApiError.MEMBER_NOT_VOTER;
        }
        if (membership.voterCount() == 1) {
            return ApiError.ONLY_VOTER;
        }
        return removeVoter(memberId) == null ? addReplica() : ApiError.DEMOTION_COSTS_QUORUM;
    }

    private ApiError removeVoter(long memberId) {
        int remaining = membership.voterCount() - 1;
        if (remaining > 0 && memberId == raft.memberId() && !hasSuccessor()) {
            return ApiError.UNHEALTHY;
        }
        if (remaining == 0 || startedVoters(memberId) < remaining / 2 + 1) {
            return ApiError.MEMBERS_NOT_STARTED;
        }
        // A member that is merely silent may be back soon, and others may have been allowed to stop because of it.
        boolean isDown = memberId != raft.memberId() && !peers.isConnected(memberId);
        return isDown || answeringVoters(memberId) - stoppingBefore(memberId) >= remaining / 2 + 1
                ? null
                : ApiError.UNHEALTHY;
    }

    /** The answering voters that may have got permission to stop because they count on this member. */
    private long stoppingBefore(long memberId) {
        return stopQueue.stream()
                .mapToLong(StopQueue.Entry::memberId)
                .takeWhile(id -> id != memberId)
                .distinct()
                .filter(id -> membership.isVoter(id) && answers(id))
                .count();
    }

    /** Checked also without {@code --strict-reconfig-check}. The caller adds {@link #isQuorumHeard}. */
    ApiError replace(long memberId) {
        boolean isLearner = membership.isLearner(memberId);
        if (!isLearner && !hasPlaceForLearner()) {
            return ApiError.TOO_MANY_LEARNERS;
        }
        return isLearner ? null : removeVoter(memberId);
    }

    /**
     * Whether a majority of the voters other than {@code removedId} has reported since the request arrived.
     */
    boolean isQuorumHeard(long removedId, Envelope request) {
        int heard = 0;
        int remaining = 0;
        for (long voter : membership.voters()) {
            if (voter != removedId) {
                PeerVersion report = peers.version(voter);
                boolean isHeard =
                        voter == raft.memberId() || (report != null && request.arrivedBefore(report.reportedNs()));
                heard += isHeard ? 1 : 0;
                remaining++;
            }
        }
        return heard > remaining / 2;
    }

    /** Whether another voter can lead. If all remaining members were fenced, none could lead or get a snapshot. */
    private boolean hasSuccessor() {
        for (long voter : membership.voters()) {
            if (voter != raft.memberId() && (raft.hasNormalPriority(voter) || raft.isOutOfSpace(voter))) {
                return true;
            }
        }
        return false;
    }

    private int startedVoters(long but) {
        int started = 0;
        for (MemberRecord member : members) {
            long id = member.memberId();
            if (id != but && membership.isVoter(id) && !member.name().isEmpty()) {
                started++;
            }
        }
        return started;
    }

    private int answeringVoters(long but) {
        int answering = 0;
        for (MemberRecord member : members) {
            long id = member.memberId();
            if (id != but && membership.isVoter(id) && answers(id)) {
                answering++;
            }
        }
        return answering;
    }

    /** A connection alone does not show that, because it outlasts a paused or unreachable member by some seconds. */
    private boolean answers(long memberId) {
        return memberId == raft.memberId() || (peers.isConnected(memberId) && !raft.isSilent(memberId));
    }

    /** Whether a voter is silent although it is connected, so that a refusal may be due to a short pause. */
    boolean mayHavePausedVoter() {
        return Arrays.stream(membership.voters()).anyMatch(id -> raft.isSilent(id) && peers.isConnected(id));
    }
}
