package io.stele.node.peer;

import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import org.agrona.collections.Long2LongHashMap;

/** The members of this timeline that have lately been heard of, although the applied member list has never had them. */
public final class UnlistedMembers {
    /** Several rounds of queries and handshakes. */
    private static final long AGE_NS_MAX = TimeUnit.SECONDS.toNanos(10);

    /** The sender of a query chooses its ID. */
    private static final int COUNT_MAX = 64;

    private final Long2LongHashMap heardNs = new Long2LongHashMap(Long.MIN_VALUE);

    /** The peer URLs that such members have given since {@link ProvisionalPeers} last took them. */
    private final TreeMap<Long, String> addresses = new TreeMap<>();

    private long roundNs;

    UnlistedMembers(long nowNs) {
        roundNs = nowNs;
    }

    /** {@code peerUrl} is null unless the member itself has given one. */
    public void onHeard(long memberId, String peerUrl) {
        if (heardNs.size() < COUNT_MAX || heardNs.containsKey(memberId)) {
            heardNs.put(memberId, roundNs);
            if (peerUrl != null) {
                addresses.put(memberId, peerUrl);
            }
        }
    }

    /** Removes and returns a member ID with its peer URL; null if there is none. */
    Map.Entry<Long, String> takeAddress() {
        return addresses.pollFirstEntry();
    }

    /** Call with each round of queries. */
    public void expire(long nowNs) {
        roundNs = nowNs;
        for (var each = heardNs.values().iterator(); each.hasNext(); ) {
            if (nowNs - each.nextValue() >= AGE_NS_MAX) {
                each.remove();
            }
        }
    }

    boolean isEmpty() {
        return heardNs.isEmpty();
    }

    boolean contains(long memberId) {
        return heardNs.containsKey(memberId);
    }

    LongStream ids() {
        return heardNs.keySet().stream().mapToLong(Long::longValue);
    }
}
