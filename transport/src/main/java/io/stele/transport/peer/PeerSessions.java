package io.stele.transport.peer;

/**
 * Filters incoming streams by session ID, because a stream costs memory before its first frame can be checked.
 *
 * <p>A sender derives the upper bits of its session ID from the cluster, sender, receiver and stream kind. A receiver
 * knows the IDs that its peers can choose, and drops all other packets. That keeps out stray packets and makes guessing
 * costly, but the IDs are not secret.
 *
 * <pre>
 *    31          12 11           0
 *   +--------------+--------------+
 *   |  tag         |  differs for ||
 *   |              |  each boot   ||
 *   +--------------+--------------+
 * </pre>
 */
final class PeerSessions {
    private static final int TAG_MASK = 0xFFFFF000;

    private final PeerIdentity identity;

    PeerSessions(PeerIdentity identity) {
        this.identity = identity;
    }

    /** A session ID for the stream to a peer. */
    int outgoing(long receiver, StreamKind streamKind, int attempt) {
        int boot = (int) mix(identity.bootId() + attempt);
        return tag(identity.memberId(), receiver, streamKind) | (boot & ~TAG_MASK);
    }

    private int tag(long sender, long receiver, StreamKind streamKind) {
        long mixed = mix(mix(mix(identity.clusterId()) + sender) + receiver) + streamKind.code();
        return (int) (mix(mixed) >>> 32) & TAG_MASK;
    }

    private static long mix(long value) {
        long mixed = (value ^ (value >>> 32)) * 0x9E3779B97F4A7C15L;
        return mixed ^ (mixed >>> 29);
    }

    /** Whether this peer could have chosen the ID for its stream to this member. */
    boolean isFrom(long memberId, StreamKind streamKind, int sessionId) {
        return (sessionId & TAG_MASK) == tag(memberId, identity.memberId(), streamKind);
    }
}
