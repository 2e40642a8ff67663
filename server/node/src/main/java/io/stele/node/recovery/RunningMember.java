package io.stele.node.recovery;

import io.stele.consensus.RaftStatus;
import io.stele.node.log.MemberMetadata;
import io.stele.node.log.ReplicatedLog;
import io.stele.node.peer.AddressChange;
import io.stele.node.peer.PeerRegistry;
import io.stele.node.recovery.rules.LocalMember;
import io.stele.storage.wal.TimelineId;

/** The {@link LocalMember} of a running node, read from the owners of its state. */
final class RunningMember implements LocalMember {
    private final MemberMetadata metadata;
    private final ReplicatedLog log;
    private final RaftStatus raft;
    private final PeerRegistry peers;
    private final AddressChange address;
    private final AcknowledgingPeers acknowledgers;

    RunningMember(
            MemberMetadata metadata,
            ReplicatedLog log,
            PeerRegistry peers,
            AddressChange address,
            AcknowledgingPeers acknowledgers) {
        this.metadata = metadata;
        this.log = log;
        raft = log.status();
        this.peers = peers;
        this.address = address;
        this.acknowledgers = acknowledgers;
    }

    @Override
    public TimelineId timelineId() {
        return metadata.timelineId();
    }

    @Override
    public TimelineId nextTimelineId() {
        return metadata.stagedTimelineId();
    }

    @Override
    public long term() {
        return raft.term();
    }

    @Override
    public long durableTerm() {
        return metadata.term();
    }

    @Override
    public long firstIndex() {
        return log.reader().firstIndex();
    }

    @Override
    public long lastIndex() {
        return raft.lastIndex();
    }

    @Override
    public long lastTerm() {
        return log.lastTerm();
    }

    @Override
    public long commitIndex() {
        return raft.commitIndex();
    }

    @Override
    public long commitTerm() {
        return log.commitTerm();
    }

    /** Damage before the member's first term cannot have cost it any. */
    @Override
    public boolean hasLostEntries() {
        return (metadata.isFenced() && raft.term() > 0) || metadata.hasVoteFloor();
    }

    @Override
    public boolean isAcknowledged() {
        return acknowledgers.isAcknowledged();
    }

    @Override
    public boolean isAnswered() {
        return peers.hasAnyAnswered();
    }

    @Override
    public boolean commitsAlone() {
        return log.isForked()
                || (raft.membership().isSoleVoter(raft.memberId())
                        && (raft.isLeader() || raft.leaderId() == 0)
                        && !raft.isMembershipChangePending()
                        && !hasLostEntries());
    }

    @Override
    public boolean isUnlisted() {
        return address.isUnlisted();
    }

    @Override
    public boolean hasLeft(long peerId) {
        return peers.isInRemovalGrace(peerId) && peerId != raft.leaderId();
    }
}
