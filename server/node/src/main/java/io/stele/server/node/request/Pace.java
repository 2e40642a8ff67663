package io.stele.server.node.request;

import io.stele.server.node.envelope.Envelope;
import java.util.concurrent.TimeUnit;

/**
 * Measures how fast a backlog of requests is worked off, and tells which of them would miss their callers' deadlines.
 *
 * <p>A request that is begun at the last moment is answered too late, so a queue that only drops expired requests does
 * no useful work under overload. Here a request needs a margin. That is the time that the whole backlog takes, and at
 * most a quarter of its timeout. So nothing is refused while all can be served in time.
 *
 * <p>The estimates favour the request. They use the faster of two intervals, so that a pause refuses nothing. And they
 * never exceed the time for which the backlog has lasted, so that the first requests of a burst do not judge the rest.
 *
 * <p>The first refusal begins an <em>overload</em>. A long backlog then serves no more callers than a short one, and
 * requests also queue where the member cannot see them. So the backlog is kept to a quarter of the refused callers'
 * timeout, and requests that have used up most of that on their way are refused. Far more patient callers still wait.
 */
final class Pace {
    /** Many duty cycles, and much shorter than a usual timeout. */
    private static final long INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(100);

    /** An overload outlasts the last refusal by this long, because requests come in waves. */
    private static final long OVERLOAD_NS = 5 * INTERVAL_NS;

    private boolean hasBacklog;
    private long backlogBeganNs;
    private long intervalBeganNs;
    private long countAtBegin;
    private long lastCount;

    /** The time for one request in the last interval, and the lower of that and the one before; 0 while unknown. */
    private long lastCostNs;

    private long costNs;

    /** The longest timeout that this overload has refused, and when it last refused a similar one; 0 without one. */
    private long refusedTimeoutNs;

    private long refusedNs;

    /** {@code doneCount} rises by one with each finished request. */
    void onCycle(boolean isBehind, long doneCount, long nowNs) {
        if (nowNs - refusedNs >= OVERLOAD_NS) {
            refusedTimeoutNs = 0;
        }
        if (!isBehind || !hasBacklog) {
            beginInterval(doneCount, nowNs);
            if (refusedTimeoutNs == 0) {
                backlogBeganNs = nowNs;
                lastCostNs = 0;
                costNs = 0;
            }
        } else if (doneCount > lastCount && nowNs - intervalBeganNs >= INTERVAL_NS) {
            long sampleNs = Math.max(1, (nowNs - intervalBeganNs) / (doneCount - countAtBegin));
            costNs = Math.min(lastCostNs, sampleNs);
            lastCostNs = sampleNs;
            beginInterval(doneCount, nowNs);
        }
        hasBacklog = isBehind;
        lastCount = doneCount;
    }

    private void beginInterval(long doneCount, long nowNs) {
        intervalBeganNs = nowNs;
        countAtBegin = doneCount;
    }

    /** The time for one request; 0 while that is unknown, as it is without a backlog or an overload. */
    long costNs() {
        return costNs;
    }

    /** Whether the owner has to refuse a new request that would have so many others ahead of it. */
    boolean refusesNew(Envelope request, long aheadCount, long nowNs) {
        if (hasBacklog && request.callerTimeoutNs() / 2 < refusedTimeoutNs) {
            return refuses(request, 2 * durationNs(aheadCount, nowNs) + refusedTimeoutNs / 2, nowNs);
        }
        return refusesOldest(request, aheadCount, 0, nowNs);
    }

    /** Likewise for a request whose turn has come, and that has so many others behind it. */
    boolean refusesOldest(Envelope request, long aheadCount, long behindCount, long nowNs) {
        long marginNs = Math.min(request.callerTimeoutNs() / 4, durationNs(aheadCount + behindCount, nowNs));
        return refuses(request, durationNs(aheadCount, nowNs) + Math.max(marginNs, refusedTimeoutNs / 4), nowNs);
    }

    private boolean refuses(Envelope request, long neededNs, long nowNs) {
        long timeoutNs = request.callerTimeoutNs();
        boolean isLate = timeoutNs != 0 && neededNs >= request.remainingNs(nowNs) && !request.isUrgent();
        if (isLate && costNs != 0 && timeoutNs > refusedTimeoutNs / 2) {
            refusedTimeoutNs = Math.max(refusedTimeoutNs, timeoutNs);
            refusedNs = nowNs;
        }
        return isLate;
    }

    private long durationNs(long count, long nowNs) {
        return Math.min(count * costNs, costNs == 0 ? 0 : nowNs - backlogBeganNs);
    }
}
