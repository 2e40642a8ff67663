package io.stele.node.snapshot;

import java.util.concurrent.TimeUnit;

/**
 * Limits the rate of a leader's snapshots while they delay its writes, and only then.
 *
 * <p>The leader times one entry at a time from proposal to commit, also when it sends no snapshot, which gives the
 * usual latency. Writes suffer in an interval in which they take twice that plus {@link #TOLERANCE_NS} on average. The
 * rate is cut after each such interval, and raised after each other one until it is unlimited again. Latency that stays
 * high at the lowest rate has another cause, and becomes the usual one.
 *
 * <p>Writes that do not commit at all are not measured: they may be waiting for the member that gets the snapshot.
 */
final class SnapshotPace {
    /** Bytes per second, however much writes suffer. */
    static final long RATE_MIN = 2_000_000;

    static final long TOLERANCE_NS = TimeUnit.MILLISECONDS.toNanos(10);

    private static final long UNLIMITED = Long.MAX_VALUE;
    private static final long INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(250);
    private static final long SECOND_NS = TimeUnit.SECONDS.toNanos(1);

    /** Nothing wakes the node's thread when the next chunk is due, so credit accrues for about its longest sleep. */
    private static final long CREDIT_NS_MAX = TimeUnit.MILLISECONDS.toNanos(50);

    /** A limit that is this many times the rate that was reached is lifted. */
    private static final int UNUSED_FACTOR = 4;

    private long rate = UNLIMITED;
    private long credit;
    private long creditedNs;
    private long usualNs;
    private long limitedNs;

    /** The entry that is being timed, or 0. */
    private long timedIndex;

    private long timedSinceNs;

    private long intervalBeganNs;
    private long intervalBytes;
    private long latencySumNs;
    private int latencyCount;

    SnapshotPace(long nowNs) {
        intervalBeganNs = nowNs;
        creditedNs = nowNs;
    }

    /** Once per duty cycle. A member that does not lead passes 0 for {@code lastIndex}. */
    void onCycle(long lastIndex, long commitIndex, boolean isSending, long nowNs) {
        if (timedIndex > lastIndex) {
            timedIndex = 0;
        } else if (timedIndex != 0 && timedIndex <= commitIndex) {
            latencySumNs += nowNs - timedSinceNs;
            latencyCount++;
            timedIndex = 0;
        }
        if (timedIndex == 0 && lastIndex > commitIndex) {
            timedIndex = lastIndex;
            timedSinceNs = nowNs;
        }
        limitedNs += isLimited() ? nowNs - creditedNs : 0;
        if (nowNs - intervalBeganNs >= INTERVAL_NS) {
            endInterval(isSending, nowNs);
        }
        if (isLimited()) {
            long earned = rate * Math.min(nowNs - creditedNs, CREDIT_NS_MAX) / SECOND_NS;
            credit = Math.min(credit + earned, rate * CREDIT_NS_MAX / SECOND_NS);
        }
        creditedNs = nowNs;
    }

    private void endInterval(boolean isSending, long nowNs) {
        long latencyNs = latencyCount == 0 ? 0 : latencySumNs / latencyCount;
        long reached =
                intervalBytes * TimeUnit.SECONDS.toMillis(1) / TimeUnit.NANOSECONDS.toMillis(nowNs - intervalBeganNs);
        if (!isSending) {
            usualNs += latencyCount == 0 ? 0 : (latencyNs - usualNs) / 4;
            rate = UNLIMITED;
        } else if (latencyNs <= 2 * usualNs + TOLERANCE_NS) {
            boolean isUnused = rate / UNUSED_FACTOR > Math.max(reached, RATE_MIN);
            rate = isUnused ? UNLIMITED : rate + rate / 4;
        } else if (rate == RATE_MIN) {
            usualNs = latencyNs;
        } else {
            rate = Math.max(RATE_MIN, Math.min(rate, reached) * 2 / 3);
        }
        credit = isLimited() ? credit : 0;
        intervalBeganNs = nowNs;
        intervalBytes = 0;
        latencySumNs = 0;
        latencyCount = 0;
    }

    boolean isLimited() {
        return rate != UNLIMITED;
    }

    /** The total time for which the rate has been limited. */
    long limitedNs() {
        return limitedNs;
    }

    /** Whether another chunk may be sent. */
    boolean allows() {
        return !isLimited() || credit > 0;
    }

    void onSent(int bytes) {
        intervalBytes += bytes;
        credit -= isLimited() ? bytes : 0;
    }
}
