package io.stele.node.platform;

import java.util.concurrent.TimeUnit;

/**
 * The time that one duty cycle may spend on work that can continue in the next: applies, new reads and long reads.
 * Requests, heartbeats and replies wait for no more than that.
 *
 * <p>Each of the three kinds takes at least one step, and may use a third of the quota even if the others have used it
 * up. Otherwise a flood of reads would starve the applies, or the reverse.
 */
public final class CycleQuota {
    public static final long DEFAULT_NS = TimeUnit.MILLISECONDS.toNanos(1);

    private static final int KINDS = 3;

    /** Far less than a heartbeat interval. */
    private static final int QUOTAS_MAX = 16;

    private final long quotaNs;
    private long cycleBeganNs;

    public CycleQuota(long quotaNs) {
        this.quotaNs = quotaNs;
    }

    public void onCycle(long nowNs) {
        cycleBeganNs = nowNs;
    }

    /** The time that each kind may use in any case. */
    public long shareNs() {
        return quotaNs / KINDS;
    }

    /** Whether work of one kind, which began at {@code beganNs} in this cycle, has to stop at {@code nowNs}. */
    public boolean isUsedUp(long beganNs, long nowNs) {
        return nowNs - cycleBeganNs >= quotaNs && nowNs - beganNs >= shareNs();
    }

    /**
     * Likewise for applies. They get as much time as the cycle has spent before them, or receiving the requests of an
     * overload would make those late that are in the log.
     */
    public boolean isUsedUpByApplies(long beganNs, long nowNs) {
        return isUsedUp(beganNs, nowNs) && nowNs - beganNs >= Math.min(beganNs - cycleBeganNs, QUOTAS_MAX * quotaNs);
    }
}
