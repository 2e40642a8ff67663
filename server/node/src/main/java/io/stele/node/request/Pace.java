package io.stele.node.request;

import io.stele.node.envelope.Envelope;
import io.stele.transport.client.OverloadGate;
import io.stele.transport.client.OverloadPeriod;
import java.util.concurrent.TimeUnit;

/**
 * Measures how fast a backlog of requests is worked off, and tells which of them would miss their callers' deadlines.
 *
 * <p>No estimate refuses anything until a request has really missed its deadline in a backlog, because the first ones
 * of a cold member can be a hundred times too high. So a burst, or a loader that limits itself, is served whole for as
 * long as that is possible. Only a member that has {@linkplain RecentWork shown its capacity} foresees the miss, when
 * a {@linkplain SurgeDetector surge} exceeds that.
 *
 * <p>Such a miss begins an {@linkplain OverloadPeriod overload}. A queue that only dropped expired requests would now
 * do no useful work, because a request that is begun at the last moment is answered too late. A long backlog serves no
 * more callers than a short one, and requests also queue where the member cannot see them. So a new request needs three
 * quarters of the timeout as a margin, and one whose turn has come a quarter. For a less patient caller than the one
 * that was late, those are parts of its own timeout.
 *
 * <p>Where several members feed one backlog, that holds for a member with an equal share of it or more. The request of
 * a member with less needs only half of the timeout, so that a member which hears of room first does not take it all.
 */
final class Pace {
    /** Many duty cycles, and much shorter than a usual timeout. */
    private static final long INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(100);

    /** An overload outlasts the last refusal by this long, as requests come in waves; in a backlog by a timeout. */
    private static final long OVERLOAD_NS = 5 * INTERVAL_NS;

    private final OverloadPeriod period = new OverloadPeriod();
    private boolean hasBacklog;
    private long backlogBeganNs;
    private long intervalBeganNs;
    private long countAtBegin;
    private long lastCount;

    /** The time for one request in the last interval, and the estimate of that time; 0 while unknown. */
    private long lastCostNs;

    private long costNs;

    /** The shortest time that a request has taken since the backlog began. Refusing others does not save that. */
    private long floorNs = Long.MAX_VALUE;

    /** Holds for an interval after a refusal by the leader, whose backlog the few forwarded writes do not show. */
    private boolean isLeaderRefusing;

    private long leaderRefusedNs;

    /** {@code doneCount} rises by one with each finished request. */
    void onCycle(boolean isBehind, long doneCount, long nowNs) {
        period.endIfQuiet(Math.max(OVERLOAD_NS, isBehind ? period.timeoutNs() : 0), nowNs);
        isLeaderRefusing &= nowNs - leaderRefusedNs < INTERVAL_NS;
        if (!isBehind || !hasBacklog) {
            backlogBeganNs = nowNs;
        }
        if (!isOverloaded() && (!isBehind || !hasBacklog)) {
            beginInterval(doneCount, nowNs);
            lastCostNs = 0;
            costNs = 0;
            floorNs = Long.MAX_VALUE;
        } else if (doneCount > lastCount && nowNs - intervalBeganNs >= INTERVAL_NS) {
            long sampleNs = Math.max(1, (nowNs - intervalBeganNs) / (doneCount - countAtBegin));
            costNs = estimate(sampleNs, nowNs - intervalBeganNs, backlogBeganNs - intervalBeganNs <= 0);
            lastCostNs = sampleNs;
            beginInterval(doneCount, nowNs);
        }
        hasBacklog = isBehind;
        lastCount = doneCount;
    }

    /**
     * Before an overload, the faster of two intervals counts, so that a pause refuses nothing. In one, the rate is
     * averaged over the wait that it has to predict. Single intervals differ severalfold on a busy host, and the
     * backlog would swing between too long and empty. An interval with idle time can only lower the estimate.
     */
    private long estimate(long sampleNs, long elapsedNs, boolean wasBusy) {
        if (!isOverloaded() || costNs == 0) {
            return Math.min(lastCostNs, sampleNs);
        }
        if (!wasBusy && sampleNs > costNs) {
            return costNs;
        }
        double weight = Math.min(0.5, 4.0 * elapsedNs / period.timeoutNs());
        return Math.max(1, Math.round(1 / (weight / sampleNs + (1 - weight) / costNs)));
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
        return period.isOverloaded();
    }

    /** The longest timeout that was missed in this overload; 0 without one. */
    long missedTimeoutNs() {
        return period.timeoutNs();
    }

    /** Notes whether a request that has waited or is being served has run out of time. */
    void observe(Envelope request, long nowNs) {
        long timeoutNs = request.callerTimeoutNs();
        if (timeoutNs != 0 && request.remainingNs(nowNs) <= timeoutNs / OverloadPeriod.TOLERANCE) {
            onMissed(request, nowNs);
        }
    }

    /**
     * Notes whether a new request would be late at the present pace, while a surge exceeds the proven one.
     * The backlog first gets an eighth of the timeout to show a better pace. Its growth, which takes {@code growthNs}
     * at the proven pace, also has to exceed the quarter of the timeout that an overload allows.
     */
    void foresee(Envelope request, long aheadCount, long growthNs, long nowNs) {
        long timeoutNs = request.callerTimeoutNs();
        boolean isLasting = nowNs - backlogBeganNs >= timeoutNs / 8 && growthNs >= timeoutNs / 4;
        if (isLasting && !isOverloaded() && aheadCount * costNs >= request.remainingNs(nowNs)) {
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
        if (request.callerTimeoutNs() > period.timeoutNs() / 2) {
            isLeaderRefusing = true;
            leaderRefusedNs = nowNs;
        }
        beginOverload(request, nowNs);
    }

    private void beginOverload(Envelope request, long nowNs) {
        if (!request.isUrgent()) {
            period.onMissed(request.callerTimeoutNs(), nowNs);
        }
    }

    /** Whether the owner has to refuse a new request that would have so many others ahead of it. */
    boolean refusesNew(Envelope request, long aheadCount, long nowNs) {
        return refusesNew(request, aheadCount, Long.MAX_VALUE, nowNs);
    }

    /** {@code shareNs}: how long the backlog would take if every member had as much in it as the request's. */
    boolean refusesNew(Envelope request, long aheadCount, long shareNs, long nowNs) {
        long spentNs = request.callerTimeoutNs() <= period.concernedNsMax() ? request.callerSpentNs() : 0;
        period.onQueue(spentNs + aheadCount * costNs, nowNs);
        long marginNs = marginNs(request.callerTimeoutNs(), nowNs);
        long neededNs = hasBacklog
                ? neededByNewNs(aheadCount, shareNs, request.ageNs(nowNs), marginNs)
                : neededNs(aheadCount * costNs, 1, marginNs);
        return refuses(request, neededNs, nowNs);
    }

    /** A network thread has refused a request that {@link #shareWith} concerns. */
    void onRefusedAtGate(long nowNs) {
        period.onRefused(nowNs);
    }

    /**
     * Lets the network threads apply {@link #refusesNew}. They have a backlog of their own, and so ask for the full
     * margin. A caller whose timeout is shorter than that is left to the node. Each of the member's
     * {@code ownCount} requests adds {@code shareCostNs} to its share.
     */
    void shareWith(OverloadGate gate, long aheadCount, long ownCount, long shareCostNs, long nowNs) {
        if (!isOverloaded()) {
            gate.open();
        } else {
            long shareNs = ownCount * shareCostNs;
            long marginNs = marginNs(period.timeoutNs(), nowNs);
            gate.restrict(
                    period.timeoutNs() / 4 * 3,
                    period.concernedNsMax(),
                    isLeaderRefusing ? period.concernedNsMax() : neededByNewNs(aheadCount, shareNs, 0, marginNs),
                    shareNs < aheadCount * costNs ? Math.max(costNs, shareCostNs) : costNs);
        }
    }

    /** Likewise for a request whose turn has come. */
    boolean refusesOldest(Envelope request, long aheadCount, long nowNs) {
        observe(request, nowNs);
        return refuses(request, neededNs(aheadCount * costNs, 1, marginNs(request.callerTimeoutNs(), nowNs)), nowNs);
    }

    private boolean refuses(Envelope request, long neededNs, long nowNs) {
        long timeoutNs = request.callerTimeoutNs();
        if (timeoutNs == 0) {
            return false;
        }
        boolean isConcerned = timeoutNs <= period.concernedNsMax();
        boolean isLate = (isConcerned ? neededNs : 0) >= request.remainingNs(nowNs) && !request.isUrgent();
        if (isLate && timeoutNs > period.timeoutNs() / 2) {
            period.onRefused(nowNs);
        }
        return isLate;
    }

    /** The full margin counts from the request's arrival, or the node would refuse what the gate has just let pass. */
    private long neededByNewNs(long aheadCount, long shareNs, long ageNs, long marginNs) {
        long waitNs = aheadCount * costNs;
        return Math.max(neededNs(Math.min(waitNs, shareNs), 3, marginNs) - ageNs, neededNs(waitNs, 2, marginNs));
    }

    private static long neededNs(long waitNs, int quarters, long marginNs) {
        return waitNs + quarters * marginNs / 4;
    }

    /**
     * A request may have to wait for the batch before its own, so the floor counts twice. It can include the queue on a
     * link that also delays the heartbeats. So a third of the timeout always stays, which keeps the backlog within the
     * three quarters of a trial.
     */
    private long marginNs(long timeoutNs, long nowNs) {
        long wholeNs = Math.min(timeoutNs, period.timeoutNs());
        long unavoidableNs = floorNs == Long.MAX_VALUE ? 0 : 2 * floorNs;
        return period.isTrial(nowNs) ? 0 : Math.max(wholeNs / 3, wholeNs - unavoidableNs);
    }
}
