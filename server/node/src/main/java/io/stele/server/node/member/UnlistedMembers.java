package io.stele.server.node.member;

import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import org.agrona.collections.Long2LongHashMap;

/** Members of this timeline that are not in the applied member list, but have sent a query or were named by a peer. */
final class UnlistedMembers {
    /** Several rounds of queries and handshakes. */
    private static final long AGE_NS_MAX = TimeUnit.SECONDS.toNanos(10);
    /** The sender of a query chooses its ID. */
    private static final int COUNT_MAX = 64;

    private final Long2LongHashMap heardNs = new Long2LongHashMap(Long.MIN_VALUE);
    private long roundNs;

    UnlistedMembers(long nowNs) {
        roundNs = nowNs;
    }

    void onHeard(long memberId) {
        if (heardNs.size() < COUNT_MAX || heardNs.containsKey(memberId)) {
            heardNs.put(memberId, roundNs);
        }
    }

    /** Call with each round of queries. */
    void expire(long nowNs) {
        roundNs = nowNs;
        for (var each = heardNs.values().iterator(); each.hasNext(); ) {
            if (nowNs - each.nextValue() >= AGE_NS_MAX) {
                each.remove();
            }
        }
    }

    LongStream ids() {
        return heardNs.keySet().stream().mapToLong(Long::longValue);
    }
}
