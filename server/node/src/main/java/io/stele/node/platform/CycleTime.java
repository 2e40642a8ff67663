package io.stele.node.platform;

import org.agrona.concurrent.NanoClock;

/**
 * The time of the current duty cycle, for callbacks that cannot take it as an argument. It advances at the beginning of
 * a cycle and during a long apply.
 *
 * <p>Timeouts are checked once per Raft tick. A long gap between two cycles shows no pause of the process, because the
 * node may have planned to sleep that long: measure pauses with {@link #awakeNs}.
 */
public final class CycleTime implements NanoClock {
    private final NanoClock source;
    private final CycleQuota quota;
    private long nowNs;
    private long endedNs;
    private long idleNs;
    private long sleptNs;
    private long plannedSleepNs;

    public CycleTime(NanoClock source, CycleQuota quota) {
        this.quota = quota;
        this.source = source;
        nowNs = source.nanoTime();
        endedNs = nowNs;
    }

    @Override
    public long nanoTime() {
        return nowNs;
    }

    /** Like {@link #nanoTime}, on a clock that stands still between duty cycles. */
    public long activeNs() {
        return nowNs - idleNs;
    }

    /**
     * Like {@link #nanoTime}, on a clock that stands still while the node sleeps as planned. It counts work, and the
     * time by which a cycle begins too late.
     */
    public long awakeNs() {
        return nowNs - sleptNs;
    }

    /** The cycle has ended, and the node will sleep for at most this time. */
    public void planSleep(long sleepNs) {
        plannedSleepNs = sleepNs;
    }

    /** The underlying clock, for measuring work within a cycle. */
    public NanoClock source() {
        return source;
    }

    public CycleQuota quota() {
        return quota;
    }

    /** Like {@link #advance}, at the beginning of a cycle. */
    public long beginCycle() {
        long betweenCyclesNs = advance() - endedNs;
        idleNs += betweenCyclesNs;
        sleptNs += Math.min(betweenCyclesNs, plannedSleepNs);
        plannedSleepNs = 0;
        endedNs = nowNs;
        return nowNs;
    }

    /** Reads the clock without advancing. The last phase to end is the end of the cycle. */
    public long endPhase() {
        endedNs = source.nanoTime();
        return endedNs;
    }

    /** Reads the clock. Only the node's agent calls this. */
    public long advance() {
        nowNs = source.nanoTime();
        return nowNs;
    }
}
