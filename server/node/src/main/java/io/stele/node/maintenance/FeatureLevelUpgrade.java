package io.stele.node.maintenance;

import io.stele.consensus.RaftStatus;
import io.stele.machine.FeatureLevel;
import io.stele.node.log.MemberLevel;
import io.stele.node.peer.FirstLevel;
import io.stele.node.peer.PeerVersion;
import io.stele.node.peer.Peers;
import io.stele.node.queue.InternalRequests;
import io.stele.node.state.StateView;
import io.stele.protocol.codec.FeatureLevelRequestEncoder;
import io.stele.protocol.codec.MessageHeaderEncoder;
import java.util.concurrent.TimeUnit;
import org.agrona.ExpandableArrayBuffer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Raises the cluster's feature level once every member, learners included, offers a higher one. Read replicas are
 * left out: one that is too old stops when it learns the level.
 *
 * <ol>
 *   <li>The leader records the level in its superblock, and each follower does so when it sees that.
 *   <li>When every member has reported the level on disk, the leader proposes it.
 * </ol>
 *
 * Without the first step, a member could be rolled back between its offer and the entry.
 *
 * <p>A new cluster has nothing to roll back to, so its leader proposes the {@link FirstLevel} at once.
 */
public final class FeatureLevelUpgrade {
    private static final Logger LOG = LoggerFactory.getLogger(FeatureLevelUpgrade.class);

    /** Members report every two seconds. An older report may be from a member that is being rolled back. */
    private static final long REPORT_AGE_NS_MAX = TimeUnit.SECONDS.toNanos(3);

    private final RaftStatus raft;
    private final MemberLevel level;
    private final StateView state;
    private final Peers peers;
    private final InternalRequests requests;
    private final ExpandableArrayBuffer buffer = new ExpandableArrayBuffer();
    private int loggedLevel;
    private long proposedTerm;
    private long proposedIndex;

    public FeatureLevelUpgrade(
            RaftStatus raft, MemberLevel level, StateView state, Peers peers, InternalRequests requests) {
        this.raft = raft;
        this.level = level;
        this.state = state;
        this.peers = peers;
        this.requests = requests;
        loggedLevel = state.machine().featureLevel();
    }

    /** Proposes a new cluster's level. Writes wait for it, so it does not wait for a tick. */
    public int doWork() {
        int first = raft.isLeader() ? FirstLevel.of(raft, level, state, peers) : FeatureLevel.BASE;
        return first > FeatureLevel.BASE && isSettled() && level.request("the cluster", first) ? propose(first) : 0;
    }

    public int onTick(long nowNs) {
        int current = state.machine().featureLevel();
        if (current > loggedLevel) {
            loggedLevel = current;
            LOG.info("the cluster's feature level is now {}", current);
        }
        if (!raft.isLeader()) {
            followLeader();
            return 0;
        }
        return current < level.offered() && isSettled() ? raise(current, nowNs) : 0;
    }

    private void followLeader() {
        PeerVersion leader = peers.version(raft.leaderId());
        if (leader != null && leader.diskLevel() <= level.offered()) {
            level.request("the leader", leader.diskLevel());
        }
    }

    /** Whether the log holds neither an unapplied level nor a member that the check would miss. */
    private boolean isSettled() {
        return state.serves()
                && state.machine().appliedTerm() == raft.term()
                && !raft.isMembershipChangePending()
                && (proposedTerm != raft.term() || raft.appliedIndex() >= proposedIndex);
    }

    private int raise(int current, long nowNs) {
        int target = level.offered();
        int onAllDisks = target;
        for (long memberId : raft.membership().memberIds()) {
            if (memberId == raft.memberId() || state.machine().members().isReplica(memberId)) {
                continue;
            }
            PeerVersion version = peers.version(memberId);
            if (version == null || !peers.isConnected(memberId) || nowNs - version.reportedNs() > REPORT_AGE_NS_MAX) {
                return 0;
            }
            target = Math.min(target, version.offeredLevel());
            onAllDisks = Math.min(onAllDisks, version.diskLevel());
        }
        if (target <= current) {
            return 0;
        }
        return level.request("the cluster", target) && onAllDisks >= target ? propose(target) : 0;
    }

    private int propose(int target) {
        FeatureLevelRequestEncoder request = new FeatureLevelRequestEncoder()
                .wrapAndApplyHeader(buffer, 0, new MessageHeaderEncoder())
                .correlationId(0)
                .level(target);
        if (!requests.tryPropose(buffer, request.limit())) {
            return 0;
        }
        proposedTerm = raft.term();
        proposedIndex = raft.lastIndex();
        return 1;
    }
}
