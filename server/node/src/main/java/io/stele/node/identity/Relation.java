package io.stele.node.identity;

import io.stele.storage.wal.ClusterOrigin;

/** How a peer's timeline relates to this member's. */
public enum Relation {
    /** The peer's current process has not reported its origin. */
    UNKNOWN,
    SAME,
    /** One of the two is provisional, and can still take the other's origin. */
    UNDECIDED,
    FOREIGN;

    /** {@code peer} is null before the peer's handshake. */
    public static Relation of(ClusterOrigin own, PeerOrigin peer) {
        if (peer == null) {
            return UNKNOWN;
        }
        if (own.matches(peer.origin())) {
            return SAME;
        }
        return own.isProvisional() || peer.origin().isProvisional() ? UNDECIDED : FOREIGN;
    }

    /** Whether the two exchange more than handshakes. */
    public boolean isAdmitted() {
        return this != UNKNOWN && this != FOREIGN;
    }
}
