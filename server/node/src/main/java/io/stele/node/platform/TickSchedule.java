package io.stele.node.platform;

/**
 * Turns time into Raft's ticks. The node sleeps through the ticks at which Raft has nothing to do, and counts them when
 * it wakes. It counts none beyond Raft's deadline, so a pause of this process expires no timeout.
 */
public final class TickSchedule {
    private final long tickNs;
    private long nextTickNs;

    public TickSchedule(long tickNs) {
        this.tickNs = tickNs;
    }

    public void start(long nowNs) {
        nextTickNs = nowNs;
    }

    /** The ticks that have passed, but at most {@code ticksUntilDue}. */
    public int take(int ticksUntilDue, long nowNs) {
        if (nowNs - nextTickNs < 0) {
            return 0;
        }
        int count = (int) Math.min(ticksUntilDue, 1 + (nowNs - nextTickNs) / tickNs);
        nextTickNs += count * tickNs;
        if (nowNs - nextTickNs >= tickNs) {
            nextTickNs = nowNs + tickNs;
        }
        return count;
    }

    /** The time until so many ticks will have passed. */
    public long sleepNs(int ticksUntilDue, long nowNs) {
        return nextTickNs + (ticksUntilDue - 1) * tickNs - nowNs;
    }
}
