package io.stele.node.peer;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BiPredicate;

/**
 * New peer URLs that the operator has given for members, and that the member list does not have yet. Changing the list
 * needs a quorum, and the quorum may need those members, so the URLs are used at once. They are not persisted.
 */
final class RequestedMoves {
    /** Long enough to start the other members, and short enough that a mistaken URL is forgotten. */
    static final long LIFETIME_NS = TimeUnit.MINUTES.toNanos(10);

    record Move(long memberId, List<String> peerUrls, long deadlineNs) {}

    private final Map<Long, Move> moves = new TreeMap<>();
    private List<String> ownUrls = List.of();

    /** Replaces an earlier request for the member. Returns whether the URLs differ from that one's. */
    boolean add(long memberId, List<String> peerUrls, long nowNs) {
        Move earlier = moves.put(memberId, new Move(memberId, peerUrls, nowNs + LIFETIME_NS));
        return earlier == null || !earlier.peerUrls.equals(peerUrls);
    }

    boolean isEmpty() {
        return moves.isEmpty();
    }

    /** Forgets the requests that have expired or are settled, and returns the others. */
    List<Move> pending(BiPredicate<Long, List<String>> isSettled, long nowNs) {
        moves.values().removeIf(move -> nowNs - move.deadlineNs >= 0 || isSettled.test(move.memberId, move.peerUrls));
        return List.copyOf(moves.values());
    }

    /** The operator has given these URLs for this member, here or at a peer. */
    void onOwnUrls(List<String> peerUrls) {
        ownUrls = peerUrls;
    }

    /** Whether the operator has said that this member is at these URLs. */
    boolean confirms(List<String> advertised) {
        return ownUrls.containsAll(advertised);
    }
}
