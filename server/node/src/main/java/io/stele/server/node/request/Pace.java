package io.stele.server.node.request;

import io.stele.server.node.envelope.Envelope;
import io.stele.transport.client.OverloadGate;
import java.util.concurrent.TimeUnit;

/**
 * Measures how fast a backlog of requests is worked off, and tells which of them would miss their callers' deadlines.
 *
 * <p>No estimate refuses anything until a request has really missed its deadline in a backlog, because the first ones
 * of a cold member can be a hundred times too high. So a burst, or a loader that limits itself, is served whole for as
 * long as that is possible. Only a member that has {@linkplain RecentWork shown its capacity} foresees the miss.
 *
 * <p>Such a miss begins an <em>overload</em>, for callers that are no more patient than that one. A queue that only
 * dropped expired requests would now do no useful work, because a request that is begun at the last moment is answered
 * too late. A long backlog serves no more callers than a short one, and requests also queue where the member cannot see
 * them. So a new request needs three quarters of the timeout as a margin, and one whose turn has come a quarter.
 *
 * <p>The margins shrink while no request is late, and the overload ends when none is refused. Otherwise a loader that
 * replaces each refused request with a new one would keep it going.
 */
final class Pace {
    /** Many duty cycles, and much shorter than a usual timeout. */
    private static final long INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(100);

    /** An overload outlasts the last refusal by this long, as requests come in waves; in a backlog by a timeout. */
    private static final long OVERLOAD_NS = 5 * INTERVAL_NS;

    /** The margins are gone after this many timeouts. A lasting overload then costs one round of late requests. */
    private static final int SHRINKING_TIMEOUTS = 32;

    /** Clients round their timeouts, and requests take time to get here. So this fraction of one tells nothing. */
    private static final int TOLERANCE = 16;

    private boolean hasBacklog;
    private long backlogBeganNs;
    private long intervalBeganNs;
    private long countAtBegin;
    private long lastCount;

    /** The time for one request in the last interval, and the lower of that and the one before; 0 while unknown. */
    private long lastCostNs;

    private long costNs;

    /** The shortest time that a request has taken since the backlog began. Refusing others does not save that. */
    private long floorNs = Long.MAX_VALUE;

    /** The longest timeout that was missed in this overload; 0 without one. */
    private long missedTimeoutNs;

    private long missedNs;
    private long refusedNs;

    /** {@code doneCount} rises by one with each finished request. */
    void onCycle(boolean isBehind, long doneCount, long nowNs) {
        if (nowNs - refusedNs >= Math.max(OVERLOAD_NS, isBehind ? missedTimeoutNs : 0)) {
            missedTimeoutNs = 0;
        }
        if (!isBehind || !hasBacklog) {
            beginInterval(doneCount, nowNs);
            backlogBeganNs = nowNs;
            if (missedTimeoutNs == 0) {
                lastCostNs = 0;
                costNs = 0;
                floorNs = Long.MAX_VALUE;
            }
        } else if (doneCount > lastCount && nowNs - intervalBeganNs >= INTERVAL_NS) {
            long sampleNs = Math.max(1, (nowNs - intervalBeganNs) / (doneCount - countAtBegin));
            costNs = Math.min(lastCostNs, sampleNs); // the faster of two, so that a pause refuses nothing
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

    /** A request that others have to carry out, such as a quorum, has taken this long there. */
    void onLatency(long latencyNs) {
        floorNs = Math.min(floorNs, latencyNs);
    }

    boolean isOverloaded() {
        return missedTimeoutNs != 0;
    }

    /** Notes whether a request that has waited or is being served has run out of time. */
    void observe(Envelope request, long nowNs) {
        if (request.callerTimeoutNs() != 0 && request.remainingNs(nowNs) <= request.callerTimeoutNs() / TOLERANCE) {
            onMissed(request, nowNs);
        }
    }

    /**
     * Notes whether a new request is bound to be late, both at a proven pace and at the present one. The backlog first
     * gets a quarter of the timeout to show a better one.
     */
    void foresee(Envelope request, long aheadCount, long provenCostNs, long nowNs) {
        long neededNs = aheadCount * Math.min(costNs, provenCostNs);
        boolean isLate = neededNs > 0 && neededNs >= request.remainingNs(nowNs);
        if (isLate && missedTimeoutNs == 0 && nowNs - backlogBeganNs >= request.callerTimeoutNs() / 4) {
            onMissed(request, nowNs);
        }
    }

    private void onMissed(Envelope request, long nowNs) {
        if (costNs != 0) {
            beginOverload(request, nowNs);
        }
    }

    /** The leader has refused the request. That needs no pace, which is unknown for as long as it refuses them all. */
    void onRefusedByLeader(Envelope request, long nowNs) {
        beginOverload(request, nowNs);
    }

    private void beginOverload(Envelope request, long nowNs) {
        if (!request.isUrgent() && request.callerTimeoutNs() > missedTimeoutNs / 2) {
            missedTimeoutNs = Math.max(missedTimeoutNs, request.callerTimeoutNs());
            missedNs = nowNs;
            refusedNs = nowNs;
        }
    }

    /** Whether the owner has to refuse a new request that would have so many others ahead of it. */
    boolean refusesNew(Envelope request, long aheadCount, long nowNs) {
        return refuses(request, aheadCount, hasBacklog ? 3 : 1, nowNs);
    }

    /** A network thread has refused a request that {@link #shareWith} concerns. */
    void onRefusedAtGate(long nowNs) {
        refusedNs = nowNs;
    }

    /**
     * Lets the network threads apply {@link #refusesNew}. They have a backlog of their own, and so ask for the full
     * margin. A caller whose timeout is shorter than that is left to the node.
     */
    void shareWith(OverloadGate gate, long aheadCount, long nowNs) {
        if (missedTimeoutNs == 0) {
            gate.open();
        } else {
            gate.restrict(missedTimeoutNs / 4 * 3, concernedNsMax(), neededNs(aheadCount, 3, nowNs), costNs);
        }
    }

    /** Likewise for a request whose turn has come. */
    boolean refusesOldest(Envelope request, long aheadCount, long nowNs) {
        observe(request, nowNs);
        return refuses(request, aheadCount, 1, nowNs);
    }

    private boolean refuses(Envelope request, long aheadCount, int quarters, long nowNs) {
        long timeoutNs = request.callerTimeoutNs();
        if (timeoutNs == 0) {
            return false;
        }
        long neededNs = timeoutNs <= concernedNsMax() ? neededNs(aheadCount, quarters, nowNs) : 0;
        boolean isLate = neededNs >= request.remainingNs(nowNs) && !request.isUrgent();
        if (isLate && timeoutNs > missedTimeoutNs / 2) {
            refusedNs = nowNs;
        }
        return isLate;
    }

    private long concernedNsMax() {
        return missedTimeoutNs + missedTimeoutNs / (TOLERANCE - 1);
    }

    private long neededNs(long aheadCount, int quarters, long nowNs) {
        return aheadCount * costNs + quarters * marginNs(nowNs) / 4;
    }

    /** A request may have to wait for the batch before its own, so the floor counts twice. */
    private long marginNs(long nowNs) {
        long unavoidableNs = floorNs == Long.MAX_VALUE ? 0 : 2 * floorNs;
        return Math.max(0, missedTimeoutNs - unavoidableNs - (nowNs - missedNs) / SHRINKING_TIMEOUTS);
    }
}
