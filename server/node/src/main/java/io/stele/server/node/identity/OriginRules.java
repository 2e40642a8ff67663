package io.stele.server.node.identity;

import io.stele.storage.wal.ClusterOrigin;
import io.stele.storage.wal.ClusterOrigin.Status;

/**
 * When a member's {@link ClusterOrigin} changes.
 *
 * <ol>
 *   <li>A new or restored data directory draws a provisional origin.
 *   <li>A provisional member takes its leader's origin, after it has dropped the entries of any other.
 *   <li>A member that knows an entry to be committed settles its origin, because a quorum has that origin too.
 *   <li>A release without origins cannot store one, so a cluster in which it takes part has the legacy origin.
 * </ol>
 */
public final class OriginRules {
    private OriginRules() {}

    /** The origin of a member that knows an entry of its timeline to be committed. */
    public static ClusterOrigin afterCommit(ClusterOrigin origin) {
        return origin.isProvisional() ? origin.with(Status.SETTLED) : origin;
    }

    /** Whether a member may still take this origin. */
    public static boolean mayAdopt(LocalMember self, ClusterOrigin other) {
        return self.nextOrigin().isProvisional()
                && (!self.hasCommitted() || self.origin().matches(other));
    }

    /**
     * The member's origin, once a peer's handshake has shown whether an older release takes part in the cluster. A
     * member brings entries into the legacy origin only if the peer is empty or has this cluster's data. Having met a
     * member of that name is no proof of that.
     */
    public static ClusterOrigin beside(LocalMember self, PeerOrigin peer) {
        ClusterOrigin own = self.nextOrigin();
        ClusterOrigin other = peer.origin();
        if (own.isLegacy()) {
            return other.status() == Status.SETTLED && !own.matches(other) && !self.hasData() ? other : own;
        }
        if (other.isLegacy() && own.matches(other)) {
            return other;
        }
        if (!other.isLegacy() || !self.allowsOlderReleases()) {
            return own;
        }
        if (peer.isOlderRelease() && (peer.isBlank() || own.isTagOf(peer.olderReleaseIncarnation()))) {
            return own.with(Status.LEGACY);
        }
        boolean hasEntries = self.lastIndex() >= self.firstIndex() && self.hasData();
        return mayAdopt(self, other) && !hasEntries && (peer.isOlderRelease() || peer.isBlank()) ? other : own;
    }

    /** Whether the member could go back to an older release, which its peers recognize by its incarnation's tag. */
    public static boolean usesTag(LocalMember self) {
        return self.origin().status() == Status.SETTLED && self.allowsOlderReleases();
    }
}
