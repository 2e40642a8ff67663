package io.stele.node.peer;

import io.stele.machine.FeatureLevel;
import io.stele.transport.peer.PeerCounters;
import io.stele.transport.peer.StreamKind;
import java.util.List;
import org.agrona.DirectBuffer;

/** Sending to other members, and their status. */
public interface Peers {
    /** Sends a frame without blocking; returns a {@link io.stele.protocol.SendResult}. */
    int send(long memberId, StreamKind streamKind, DirectBuffer buffer, int offset, int length);

    /** Whether a BULK frame would be refused for now, so that a long one need not be built; a hint. */
    boolean isBackPressured(long memberId);

    /** Whether frames to the member can arrive; true for some time after it has stopped. */
    boolean isConnected(long memberId);

    /** Whether frames from the member can arrive; likewise. */
    boolean isHeard(long memberId);

    /** Whether the member has persisted this member's incarnation, and so accepts its requests. */
    boolean hasAcknowledged(long memberId);

    /** The operator has given new peer URLs for a member, which cannot be committed now. They must be valid. */
    void onMoveRequested(long memberId, List<String> peerUrls, long nowNs);

    /** Which members run at their listed peer URLs. */
    ListedAddresses listedAddresses();

    /** The longest frame that can be sent. */
    int frameLengthMax();

    /** Traffic counters of the peer link. */
    PeerCounters counters();

    /** The member's name and ID, for log lines. */
    String describe(long memberId);

    /** How many running peers this member refuses for their timeline ID. */
    int refusedCount();

    /** Whether the member is one of those. */
    boolean isRefused(long memberId);

    /**
     * Whether any peer has answered this process, and the member's timeline ID allows it to be sent Raft's messages.
     */
    boolean maySend(long memberId);

    /** The member's last report; null if its current process has sent none, or is refused. */
    PeerVersion version(long memberId);

    /** The highest feature level that the member is known to agree to. */
    default int featureLevel(long memberId) {
        PeerVersion version = version(memberId);
        return version == null ? FeatureLevel.BASE : version.offeredLevel();
    }
}
