package io.stele.node.peer;

import io.stele.node.recovery.rules.MemberTimeline;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.LongPredicate;
import org.agrona.collections.Long2ObjectHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Counts and logs the running members of other timelines that queries have found. */
public final class ForeignMembers {
    private static final Logger LOG = LoggerFactory.getLogger(ForeignMembers.class);
    private static final long LOG_INTERVAL_NS = TimeUnit.SECONDS.toNanos(30);

    /** Several rounds of queries, so a member that runs stays counted. */
    private static final long AGE_NS_MAX = TimeUnit.SECONDS.toNanos(10);

    /** The sender of a query chooses its ID. */
    private static final int COUNT_MAX = 64;

    private record PodStatus(long seenNs, long loggedNs) {}

    private final Long2ObjectHashMap<PodStatus> statuses = new Long2ObjectHashMap<>();

    public void onLostMember(MemberTimeline member, long nowNs) {
        if (note(member.memberId(), nowNs)) {
            LOG.error(
                    "cluster origin mismatch: member {} of cluster {} still runs, although a recovery or restore has"
                            + " declared it lost. Stop it, and follow 'A member was declared lost' in docs/recovery.md",
                    Long.toHexString(member.memberId()),
                    Long.toHexString(member.clusterId()));
        }
    }

    public void onOtherCluster(MemberTimeline own, MemberTimeline other, List<String> peerUrls, long nowNs) {
        if (note(other.memberId(), nowNs)) {
            LOG.error(
                    "cluster origin mismatch: member {} of cluster {} (timeline {}) runs at the peer URL {} of"
                            + " cluster {} (timeline {}). Both may serve clients; follow 'Members refuse each other' in"
                            + " docs/recovery.md",
                    Long.toHexString(other.memberId()),
                    Long.toHexString(other.clusterId()),
                    other.timelineId(),
                    String.join(",", peerUrls),
                    Long.toHexString(own.clusterId()),
                    own.timelineId());
        }
    }

    public void expire(long nowNs) {
        statuses.values().removeIf(status -> nowNs - status.seenNs() >= AGE_NS_MAX);
    }

    int countWithout(LongPredicate isCounted) {
        return (int)
                statuses.keySet().stream().filter(id -> !isCounted.test(id)).count();
    }

    /** Returns whether a log line is due. */
    private boolean note(long memberId, long nowNs) {
        PodStatus before = statuses.get(memberId);
        if (before == null && statuses.size() == COUNT_MAX) {
            return false;
        }
        boolean logs = before == null || nowNs - before.loggedNs() >= LOG_INTERVAL_NS;
        statuses.put(memberId, new PodStatus(nowNs, logs ? nowNs : before.loggedNs()));
        return logs;
    }
}
