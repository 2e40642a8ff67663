package io.stele.transport.peer;

/**
 * Which streams may come in: a stream costs memory before its first frame is seen, so it is looked at before.
 *
 * <p>A sender chooses its session id so that its upper bits follow from cluster, sender, receiver and lane; a receiver
 * knows the ids that its peers may choose and drops the packets of any other. That keeps out what strays, and makes
 * guessing costly; it is no secret.
 *
 * <pre>
 *    31          12 11           0
 *   +--------------+--------------+
 *   |  tag         |  differs     |
 *   |              |  in each life|
 *   +--------------+--------------+
 * </pre>
 */
final class PeerSessions {
    private static final int TAG_MASK = 0xFFFFF000;

    private final PeerIdentity identity;

    PeerSessions(PeerIdentity identity) {
        this.identity = identity;
    }

    /** A session id for the stream to a peer. */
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

    /** Whether a peer has chosen the id for its stream to this member. */
    boolean isFrom(long memberId, StreamKind streamKind, int sessionId) {
        return (sessionId & TAG_MASK) == tag(memberId, identity.memberId(), streamKind);
    }
}
