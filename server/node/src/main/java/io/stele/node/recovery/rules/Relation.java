package io.stele.node.recovery.rules;

import io.stele.storage.wal.TimelineId;

/** How a peer's timeline relates to this member's. */
public enum Relation {
    /** The peer's current process has not reported its timeline ID. */
    UNKNOWN,
    SAME,
    /** One of the two is provisional, and can still take the other's timeline ID. */
    UNDECIDED,
    FOREIGN;

    /** {@code peer} is null before the peer's handshake. */
    public static Relation of(TimelineId own, PeerTimeline peer) {
        if (peer == null) {
            return UNKNOWN;
        }
        if (own.matches(peer.timelineId())) {
            return SAME;
        }
        return own.isProvisional() || peer.timelineId().isProvisional() ? UNDECIDED : FOREIGN;
    }

    /** Whether the two exchange more than handshakes. */
    public boolean isAdmitted() {
        return this != UNKNOWN && this != FOREIGN;
    }
}
