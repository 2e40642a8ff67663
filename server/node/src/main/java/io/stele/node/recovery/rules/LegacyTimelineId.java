package io.stele.node.recovery.rules;

import io.stele.storage.wal.TimelineId;

/**
 * Releases up to 0.5.0 store no timeline ID. When one of them joined a cluster that had one, the other members changed
 * to the legacy status and kept their number. A member that was down then still has to follow them.
 */
public final class LegacyTimelineId {
    private LegacyTimelineId() {}

    /** Whether the peer's timeline ID is this member's own after that change. */
    public static boolean supersedes(TimelineId peer, TimelineId own) {
        return peer.isLegacy() && !own.isLegacy() && own.matches(peer);
    }
}
