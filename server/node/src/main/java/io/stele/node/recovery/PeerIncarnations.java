package io.stele.node.recovery;

import io.stele.node.log.MemberMetadata;
import io.stele.node.peer.Peers;
import io.stele.node.recovery.rules.Incarnation;
import io.stele.node.recovery.rules.PeerTimeline;
import org.agrona.collections.LongHashSet;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Saves the highest incarnation number of each peer, and knows whether a peer may be judged by the saved one. */
final class PeerIncarnations {
    private static final Logger LOG = LoggerFactory.getLogger(PeerIncarnations.class);

    private final MemberMetadata metadata;
    private final Peers peers;
    private final PeerTimelines peerTimelines;

    /**
     * The peers whose current process may be judged by a number that they reported while they were provisional. That
     * holds until the process ends, because it may catch up with another peer before this member's answer reaches it.
     */
    private final LongHashSet comparable = new LongHashSet();

    private long lastStaleBootId;

    PeerIncarnations(MemberMetadata metadata, Peers peers, PeerTimelines peerTimelines) {
        this.metadata = metadata;
        this.peers = peers;
        this.peerTimelines = peerTimelines;
    }

    /** The new process may have another disk. */
    void onPeerRestarted(long memberId) {
        comparable.remove(memberId);
    }

    /** Whether the peer's current process may be judged by the number that this member remembers. */
    boolean isComparable(long memberId) {
        return !metadata.wasPeerProvisional(memberId)
                || (peerTimelines.isAdmitted(memberId) && comparable.contains(memberId));
    }

    /** Takes what an admitted peer says of itself. For {@code lostTerm}, see {@link Incarnation#countsAnswer}. */
    void onReport(long memberId, long incarnation, long bootId, long lostTerm) {
        PeerTimeline peer = peerTimelines.reportOf(memberId);
        boolean isRecordedProcess = bootId == metadata.peerBootId(memberId);
        if (isRecordedProcess || Incarnation.isComparableWithProvisional(peer, lostTerm)) {
            comparable.add(memberId);
        }
        if (incarnation > (isComparable(memberId) ? metadata.peerIncarnation(memberId) : 0)) {
            metadata.recordPeer(memberId, incarnation, bootId, peer.timelineId().isProvisional());
        } else if (incarnation != 0 && !isRecordedProcess && bootId != lastStaleBootId) {
            lastStaleBootId = bootId;
            LOG.warn(
                    "member {} reported stale incarnation {} (highest seen: {}); check for a restored or"
                            + " emptied data directory, or a second process with the same member ID",
                    peers.describe(memberId),
                    incarnation,
                    metadata.peerIncarnation(memberId));
        }
    }
}
