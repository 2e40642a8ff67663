package io.stele.server.node.agent;

import java.util.concurrent.TimeUnit;

/**
 * When Raft ticks, and how long the node may sleep for that.
 *
 * <p>A node that has had nothing but heartbeats for a while is <em>quiet</em>. It sleeps until the next heartbeat is
 * due, and then makes up the ticks that it has slept through. A follower whose heartbeat is late wakes for every tick
 * again, so that it campaigns no later. The peer link's timers run in the same wake-ups, so its packets leave together.
 */
public final class TickSchedule {
    /** Long enough for the peer link to notice and repair the loss of the last packet. */
    private static final long QUIET_AFTER_NS = TimeUnit.MILLISECONDS.toNanos(300);

    /** With longer ticks the node wakes for each: it would gain little, and the peer link's timers need it. */
    private static final long SKIPPED_TICK_NS_MAX = TimeUnit.MILLISECONDS.toNanos(50);

    private final long tickNs;
    private final int ticksPerHeartbeat;

    private long nextTickNs;
    private long activeNs;
    private long heardNs;
    private int ticksSinceHeartbeat;
    private boolean maySkipTicks;
    private boolean isAppending;
    private long appendsPauseNs;

    public TickSchedule(long tickNs, int ticksPerHeartbeat) {
        this.tickNs = tickNs;
        this.ticksPerHeartbeat = ticksPerHeartbeat;
    }

    /** The longest that {@link #sleepNs} returns. */
    public static long sleepNsMax(long heartbeatNs) {
        return heartbeatNs + heartbeatNs / 4;
    }

    public void start(long nowNs) {
        nextTickNs = nowNs;
        activeNs = nowNs;
        heardNs = nowNs;
    }

    /** The ticks that the node has slept through on purpose. They precede the messages that have woken it. */
    public int takeSkipped(long nowNs) {
        boolean hasSkipped = maySkipTicks;
        maySkipTicks = false;
        return hasSkipped ? take(ticksPerHeartbeat + 1, nowNs) : 0;
    }

    /** One if a tick is due. Those missed in a pause of the process are not made up. */
    public int takeDue(long nowNs) {
        return take(1, nowNs);
    }

    private int take(int countMax, long nowNs) {
        if (nowNs - nextTickNs < 0) {
            return 0;
        }
        int count = (int) Math.min(countMax, 1 + (nowNs - nextTickNs) / tickNs);
        nextTickNs += count * tickNs;
        if (nowNs - nextTickNs >= tickNs) {
            nextTickNs = nowNs + tickNs;
        }
        ticksSinceHeartbeat = (ticksSinceHeartbeat + count) % ticksPerHeartbeat;
        return count;
    }

    public boolean isWholeTickLate(long nowNs) {
        return nowNs - nextTickNs >= tickNs;
    }

    /** The node has, or waits for, something else than heartbeats. */
    public void onActivity(long nowNs) {
        activeNs = nowNs;
    }

    public boolean isQuiet(long nowNs) {
        return nowNs - activeNs >= QUIET_AFTER_NS;
    }

    public void onHeartbeatSent() {
        ticksSinceHeartbeat = 0;
    }

    public void onAppendSent(long nowNs) {
        isAppending = true;
        appendsPauseNs = nowNs + ticksPerHeartbeat * tickNs;
    }

    /** True once, a heartbeat interval after the last append. */
    public boolean takeAppendsPaused(long nowNs) {
        boolean hasPaused = isAppending && nowNs - appendsPauseNs >= 0;
        isAppending &= !hasPaused;
        return hasPaused;
    }

    public void onHeartbeatAnswered(long nowNs) {
        heardNs = nowNs;
    }

    /** How long the node may sleep from now on. */
    public long sleepNs(boolean isLeader, long nowNs) {
        maySkipTicks = isQuiet(nowNs) && tickNs <= SKIPPED_TICK_NS_MAX;
        if (!maySkipTicks) {
            // Most ticks fall into cycles that messages cause.
            return isAppending ? Math.max(1, Math.min(tickNs, appendsPauseNs - nowNs)) : tickNs;
        }
        long dueNs = isLeader
                ? nextTickNs + (ticksPerHeartbeat - 1 - ticksSinceHeartbeat) * tickNs
                : heardNs + sleepNsMax(ticksPerHeartbeat * tickNs);
        return Math.max(1, Math.max(dueNs - nowNs, nextTickNs - nowNs));
    }
}
