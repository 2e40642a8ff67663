package io.stele.server.node.identity;

import io.stele.consensus.MessageType;
import io.stele.storage.wal.ClusterOrigin;

/** How a peer's timeline relates to this member's. */
public enum Relation {
    /** The peer's current process has not reported its origin. */
    UNKNOWN,
    SAME,
    /** One of the two is provisional, and can still take the other's origin. */
    UNDECIDED,
    /** This member is provisional, and the peer runs a release that would take any log for its own timeline's. */
    UNCHECKED,
    /** The peer is empty and has the legacy origin. It takes this member's as soon as its release can store one. */
    EMPTY_LEGACY,
    FOREIGN;

    /** {@code peer} is null before the peer's handshake. */
    public static Relation of(ClusterOrigin own, PeerOrigin peer) {
        if (peer == null) {
            return UNKNOWN;
        }
        if (own.matches(peer.origin())) {
            return SAME;
        }
        if (own.isProvisional() || peer.origin().isProvisional()) {
            return peer.isOlderRelease() ? UNCHECKED : UNDECIDED;
        }
        return peer.origin().isLegacy() && peer.isBlank() ? EMPTY_LEGACY : FOREIGN;
    }

    /** Whether the two exchange more than handshakes. */
    public boolean isAdmitted() {
        return this != UNKNOWN && this != FOREIGN;
    }

    /** A release without origins cannot decide on admission, so the sender does that for it. */
    public boolean maySend(MessageType type) {
        boolean isData = type == MessageType.APPEND || type == MessageType.SNAPSHOT;
        return switch (this) {
            case SAME, UNDECIDED -> true;
            case UNCHECKED -> !isData && !PeerAdmission.isFromLeader(type) && !PeerAdmission.asksForVote(type);
            case EMPTY_LEGACY -> !isData;
            case UNKNOWN, FOREIGN -> false;
        };
    }
}
