package io.stele.node.identity;

import io.stele.storage.wal.ClusterOrigin;
import io.stele.storage.wal.ClusterOrigin.Status;

/**
 * When a member's {@link ClusterOrigin} changes.
 *
 * <ol>
 *   <li>A new or restored data directory draws a provisional origin.
 *   <li>A provisional member takes its leader's origin, after it has dropped the entries of any other.
 *   <li>A member that knows an entry to be committed settles its origin, because a quorum has that origin too.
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
}
