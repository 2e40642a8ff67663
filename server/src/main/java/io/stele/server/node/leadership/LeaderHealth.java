package io.stele.server.node.leadership;

import io.stele.consensus.ElectionPriority;
import io.stele.consensus.Leadership;
import io.stele.server.node.log.ReplicatedLog;
import io.stele.server.node.member.IncarnationHandshake;
import io.stele.server.node.state.StateView;
import java.util.concurrent.TimeUnit;
import org.agrona.concurrent.NanoClock;

/**
 * Decides this member's election priority, and whether it should give up leadership. The node's thread measures
 * everything with the node's clocks, so the simulator sees the same.
 *
 * <pre>
 *   fsync    the wait for the durable index to advance while the log is ahead of it
 *   slow     an fsync has exceeded {@link #FSYNC_SLOW_NS}, and no faster one has followed, for {@link #SLOW_FOR_NS}
 *   paused   the node's thread did not run for half an election timeout, {@link #STALLS_MAX} times in a while
 * </pre>
 *
 * <p>A pause of the whole process does not count against the disk, and a long duty cycle is not a pause.
 */
public final class LeaderHealth {
    static final long FSYNC_SLOW_NS = TimeUnit.MILLISECONDS.toNanos(500);
    static final long SLOW_FOR_NS = TimeUnit.SECONDS.toNanos(3);
    static final int STALLS_MAX = 3;
    static final long STALLS_WITHIN_NS = TimeUnit.SECONDS.toNanos(30);

    /** An idle disk stops counting as slow after this time. */
    private static final long CALM_NS = TimeUnit.SECONDS.toNanos(10);

    /** Pauses soon after start-up are ignored: they come from class loading and compilation. */
    static final long WARM_UP_NS = TimeUnit.SECONDS.toNanos(15);

    /** Long entries stall every member alike, and so do the replies and watch events that follow them. */
    private static final long AFTER_LONG_ENTRY_NS = TimeUnit.SECONDS.toNanos(5);

    private static final long PAUSE_NS = TimeUnit.MILLISECONDS.toNanos(100);
    private static final long NEVER = Long.MIN_VALUE;

    private final ReplicatedLog log;
    private final StateView state;
    private final Leadership raft;
    private final IncarnationHandshake handshake;
    private final PauseDetector pauses;
    private final long leaderlessMaxNs;
    private final long[] stalls = new long[STALLS_MAX];
    private long stallsCountFromNs;
    private int stallCount;
    private long lastNs = NEVER;
    private long waitingSinceNs = NEVER;
    private long slowSinceNs = NEVER;
    private long lastSlowNs = NEVER;
    private long lastDurable;
    private long ledNs;
    private volatile boolean isStopping;
    private boolean isWarmingUp;

    public LeaderHealth(
            ReplicatedLog log,
            StateView state,
            IncarnationHandshake handshake,
            NanoClock cpuClock,
            long electionTimeoutNs,
            long nowNs) {
        this.log = log;
        this.state = state;
        raft = log.leadership();
        this.handshake = handshake;
        pauses = new PauseDetector(cpuClock, electionTimeoutNs / 2);
        leaderlessMaxNs = 3 * electionTimeoutNs;
        stallsCountFromNs = nowNs + WARM_UP_NS;
        ledNs = nowNs;
        lastDurable = log.fsyncMark();
    }

    /** Called in every duty cycle, and whenever a long apply yields to heartbeats. */
    public int doWork(long nowNs) {

        if (lastNs != NEVER) {
            onCycle(nowNs, nowNs - lastNs);
        }
        lastNs = nowNs;
        watchFsyncs(nowNs);
        raft.electionPriority(electionPriority(nowNs));
        return 0;
    }

    public void onLongEntry(long nowNs) {
        if (nowNs + AFTER_LONG_ENTRY_NS - stallsCountFromNs > 0) {
            stallsCountFromNs = nowNs + AFTER_LONG_ENTRY_NS;
        }
    }

    /** Any thread. A member that is shutting down does not campaign, and is not chosen as a successor. */
    void onStopping() {
        isStopping = true;
    }

    void warmingUp(boolean value) {
        isWarmingUp = value;
    }

    private ElectionPriority electionPriority(long nowNs) {
        if (raft.leaderId() != 0) {
            ledNs = nowNs;
        }
        if (isStopping || !handshake.isComplete()) {
            return ElectionPriority.INELIGIBLE;
        }
        if (state.isFenced()) {
            // It may be the only reachable member with a complete log; it then leads until another catches up.
            return nowNs - ledNs < leaderlessMaxNs ? ElectionPriority.INELIGIBLE : ElectionPriority.LOW;
        }
        return reason() == null && !isWarmingUp ? ElectionPriority.NORMAL : ElectionPriority.LOW;
    }

    private void onCycle(long nowNs, long gapNs) {
        if (gapNs >= PAUSE_NS) {
            waitingSinceNs = later(waitingSinceNs, gapNs);
            slowSinceNs = later(slowSinceNs, gapNs);
        }
        if (pauses.wasPaused(gapNs, nowNs) && nowNs - stallsCountFromNs >= 0) {
            stalls[stallCount++ % STALLS_MAX] = nowNs;
        }
    }

    private static long later(long timeNs, long byNs) {
        return timeNs == NEVER ? NEVER : timeNs + byNs;
    }

    private void watchFsyncs(long nowNs) {
        long durable = log.fsyncMark();
        boolean isBehind = log.isFsyncPending();
        if (durable != lastDurable) {
            lastDurable = durable;
            if (waitingSinceNs != NEVER && nowNs - waitingSinceNs < FSYNC_SLOW_NS) {
                slowSinceNs = NEVER;
            }
            waitingSinceNs = NEVER;
        }
        if (!isBehind) {
            waitingSinceNs = NEVER;
            if (slowSinceNs != NEVER && nowNs - lastSlowNs >= CALM_NS) {
                slowSinceNs = NEVER;
            }
            return;
        }
        if (waitingSinceNs == NEVER) {
            waitingSinceNs = nowNs;
        }
        if (nowNs - waitingSinceNs >= FSYNC_SLOW_NS) {
            slowSinceNs = slowSinceNs == NEVER ? waitingSinceNs : slowSinceNs;
            lastSlowNs = nowNs;
        }
    }

    /** Why this member should not lead; null if it is healthy. */
    String reason() {
        if (slowSinceNs != NEVER && lastSlowNs - slowSinceNs >= SLOW_FOR_NS) {
            return "the leader's WAL fsyncs have taken over 500 ms for 3 s";
        }
        if (stallCount >= STALLS_MAX && lastNs - stalls[stallCount % STALLS_MAX] <= STALLS_WITHIN_NS) {
            return "the leader's process paused 3 times in 30 s";
        }
        return null;
    }
}
