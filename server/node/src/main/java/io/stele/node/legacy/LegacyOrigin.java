package io.stele.node.legacy;

import io.stele.storage.wal.ClusterOrigin;

/**
 * Releases up to 0.5.0 store no origin. When one of them joined a cluster that had one, the other members changed to
 * the legacy origin and kept their ID. A member that was down then still has to follow them.
 */
public final class LegacyOrigin {
    private LegacyOrigin() {}

    /** Whether the peer's origin is this member's own after that change. */
    public static boolean supersedes(ClusterOrigin peer, ClusterOrigin own) {
        return peer.isLegacy() && !own.isLegacy() && own.matches(peer);
    }
}
