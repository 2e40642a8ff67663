package io.stele.node.lease;

import java.util.concurrent.TimeUnit;

/**
 * The clock by which the leader expires leases: monotonic time minus process pauses, so that no lease ages while
 * renewals cannot be received.
 *
 * <p>It advances whenever clients are polled; a TTL that starts in between uses {@link #nowMs(long)}.
 *
 * <p>After a pause, no lease expires or is renewed until a quorum has confirmed the leadership, since another member
 * may have led meanwhile. Expiry waits a little longer, so that renewals sent during the pause are processed.
 */
public final class LeaseClock {
    private final long gapNs;
    private long lastNs;
    private long ranNs;
    private long pauseCount;
    private long confirmedCount;
    private long quietUntilNs;

    /**
     * Starts at 0.
     *
     * @param gapNs a longer gap between two readings of the clock is a pause
     */
    public LeaseClock(long gapNs, long nowNs) {
        this.gapNs = gapNs;
        lastNs = nowNs;
    }

    /** Advances the clock; true if there was a pause. */
    public boolean advance(long nowNs) {
        long sinceNs = nowNs - lastNs;
        lastNs = nowNs;
        if (sinceNs > gapNs) {
            pauseCount++;
            return true;
        }
        ranNs += Math.max(sinceNs, 0);
        return false;
    }

    public long nowMs() {
        return TimeUnit.NANOSECONDS.toMillis(ranNs);
    }

    /**
     * The clock's value plus the time since it last advanced, but at most two gaps: one up to a poll that the clock has
     * not seen yet, and one after that poll. Any further time is a pause, which must not be added to a TTL.
     */
    public long nowMs(long nowNs) {
        return TimeUnit.NANOSECONDS.toMillis(ranNs + Math.min(Math.max(nowNs - lastNs, 0), 2 * gapNs));
    }

    /** Identifies the last pause, for {@link #confirm}. */
    public long pauseCount() {
        return pauseCount;
    }

    /** A quorum has confirmed the leadership after this pause. */
    public void confirm(long pause) {
        if (pause == pauseCount && confirmedCount != pause) {
            confirmedCount = pause;
            quietUntilNs = ranNs + gapNs;
        }
    }

    public boolean isConfirmed() {
        return confirmedCount == pauseCount;
    }

    public boolean mayExpire() {
        return isConfirmed() && ranNs >= quietUntilNs;
    }
}
