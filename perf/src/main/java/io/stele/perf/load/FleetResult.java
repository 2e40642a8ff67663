package io.stele.perf.load;

import java.util.Map;
import java.util.TreeMap;

/**
 * What became of a fleet's clients. Their times are in the lanes beside the operations.
 *
 * @param joined clients that got their lease, key and watches
 * @param away of those, the clients that had no working connection at the end
 * @param retries why clients connected or asked again, and how often
 * @param memoryBefore resident bytes of all endpoints before the clients joined, or 0 if one did not report them
 * @param memoryAfter the same when the measurement began
 * @param isPart whether the clients of other generators may have taken some of that memory
 * @param isJoinLimited whether the generator's CPU set the pace of the join
 * @param limit the limit of the generator's host that the fleet has met, or null
 */
public record FleetResult(
        long clients,
        long joined,
        long away,
        long lostLeases,
        Map<String, Long> retries,
        long memoryBefore,
        long memoryAfter,
        boolean isPart,
        boolean isJoinLimited,
        String limit) {
    /** The clients that did not join or come back, and the leases that were lost. */
    public long failures() {
        return clients - joined + away + lostLeases;
    }

    /** The fleet of two generators that ran at the same time. */
    public FleetResult beside(FleetResult other) {
        Map<String, Long> both = new TreeMap<>(retries);
        other.retries.forEach((reason, count) -> both.merge(reason, count, Long::sum));
        return new FleetResult(
                clients + other.clients,
                joined + other.joined,
                away + other.away,
                lostLeases + other.lostLeases,
                both,
                Math.min(memoryBefore, other.memoryBefore),
                Math.max(memoryAfter, other.memoryAfter),
                false,
                isJoinLimited || other.isJoinLimited,
                limit == null ? other.limit : limit);
    }
}
