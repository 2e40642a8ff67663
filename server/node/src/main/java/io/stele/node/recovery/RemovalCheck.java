package io.stele.node.recovery;

import io.stele.consensus.RaftStatus;
import io.stele.machine.cluster.MemberTable;
import io.stele.node.log.MemberMetadata;
import io.stele.node.peer.PeerRegistry;
import io.stele.node.recovery.rules.DiskSpace;
import io.stele.node.recovery.rules.MemberFacts;
import io.stele.node.recovery.rules.MemberTimeline;
import io.stele.node.recovery.rules.TimelineQueryRule;
import io.stele.node.recovery.rules.TimelineReport;
import io.stele.node.state.StateView;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides whether this member stops because it was removed. That takes a committed removal, which its own state
 * records. If it was down or cut off at the time, a voter's answer to its query shows the removal instead.
 */
public final class RemovalCheck {
    private static final Logger LOG = LoggerFactory.getLogger(RemovalCheck.class);

    /** A removed member's vote may still be needed by voters that have not learned of the removal. */
    private static final long REMOVED_LONG_NS = TimeUnit.SECONDS.toNanos(3);

    private static final long WARNING_INTERVAL_NS = TimeUnit.SECONDS.toNanos(30);

    private final MemberMetadata metadata;
    private final RaftStatus raft;
    private final StateView state;
    private final PeerRegistry peers;
    private long removedSinceNs;
    private long nextWarningNs;
    private boolean hasPeersProof;

    public RemovalCheck(MemberMetadata metadata, RaftStatus raft, StateView state, PeerRegistry peers, long nowNs) {
        this.metadata = metadata;
        this.raft = raft;
        this.state = state;
        this.peers = peers;
        nextWarningNs = nowNs;
    }

    /** Whether this member was removed, and the remaining voters can do without it. */
    public boolean shouldStop(long nowNs) {
        return hasPeersProof || isLongRemoved(nowNs);
    }

    private boolean isLongRemoved(long nowNs) {
        MemberTable members = state.machine().members();
        if (!hasRemoved(raft.memberId())) {
            removedSinceNs = 0;
            return false;
        }
        if (removedSinceNs == 0) {
            removedSinceNs = nowNs;
        }
        // Two or more voters are also a quorum of the configuration before. A single one needs this member's vote
        // after a restart, until it has applied the removal.
        long[] voters = members.membership().voters();
        boolean isNeeded = voters.length == 1
                && peers.appliedIndex(voters[0]) < state.machine().appliedIndex();
        return !isNeeded && nowNs - removedSinceNs >= REMOVED_LONG_NS;
    }

    private boolean hasRemoved(long memberId) {
        MemberTable members = state.machine().members();
        return members.wasRemoved(memberId) && !members.membership().contains(memberId);
    }

    /** A learner tells of no removal, because it may have applied one that the last voter has not saved yet. */
    MemberFacts factsFor(long senderId) {
        boolean tellsOfRemovals = state.machine().members().membership().isVoter(raft.memberId())
                && !state.isFenced()
                && !metadata.hasUnboundedVoteFloor();
        return new MemberFacts(
                tellsOfRemovals && hasRemoved(senderId),
                metadata.incarnation(),
                peers.unlistedIds().sorted().boxed().toList(),
                peers.linkedIds(),
                new DiskSpace(state.freeBytesToReceive(state.snapshotBytes()), state.diskFreeBytes()));
    }

    /** The answer to a query of an address in this member's list. */
    void onAnswer(MemberTimeline own, long queriedId, TimelineReport answer, long nowNs) {
        long peerId = answer.member().memberId();
        if (hasPeersProof) {
            return;
        }
        if (TimelineQueryRule.provesRemoval(own, queriedId, answer, metadata.peerIncarnation(peerId))) {
            hasPeersProof = true;
            LOG.warn("member {} has applied the removal of this member", peers.describe(peerId));
        } else if (state.lostReason() != null && TimelineQueryRule.isReplaced(own, answer)) {
            hasPeersProof = true;
            LOG.warn("the cluster that has declared this member lost has added another member at its address");
        } else if (TimelineQueryRule.lacks(own, answer.member()) && !raft.isLed() && nowNs - nextWarningNs >= 0) {
            nextWarningNs = nowNs + WARNING_INTERVAL_NS;
            LOG.warn(
                    "member {} does not list this member, but has no proof of its removal. That member may run on an"
                            + " old disk, so this one keeps running and keeps its data. Follow 'A peer does not list"
                            + " a member' in docs/recovery.md",
                    peers.describe(peerId));
        }
    }
}
