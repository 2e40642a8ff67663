package io.stele.node.leadership;

import io.stele.consensus.ElectionPriority;
import io.stele.consensus.Leadership;
import io.stele.consensus.WriteDelay;
import io.stele.node.log.NodeConfig;
import io.stele.node.state.StateView;
import java.util.concurrent.TimeUnit;
import org.agrona.concurrent.NanoClock;

/**
 * Reports the {@link WriteDelay} of this member, and its election priority. The node's thread measures everything with
 * the node's clocks, so the simulator sees the same.
 */
public final class LeaderHealth {
    static final int PAUSES_MAX = 3;
    private static final long PAUSES_WITHIN_NS = TimeUnit.SECONDS.toNanos(30);

    /** Pauses do not count for this long after the start or a long entry, which stall every member alike. */
    static final long GRACE_NS = TimeUnit.SECONDS.toNanos(15);

    private static final long OVERDUE_NS = TimeUnit.MILLISECONDS.toNanos(SuccessorRule.OVERDUE_MS);

    private final DiskHealth disk;
    private final StateView state;
    private final Leadership raft;
    private final PauseDetector detector;
    private final long leaderlessMaxNs;
    private final long tickNs;
    private final boolean isTieBreaker;
    private final long[] pauses = new long[PAUSES_MAX];
    private long pausesCountFromNs;
    private int pauseCount;
    private long lastNs;
    private long lastAwakeNs;
    private long ledNs;
    private volatile boolean isStopping;
    private boolean isWarmingUp;

    public LeaderHealth(
            Leadership raft, DiskHealth disk, StateView state, NanoClock cpuClock, NodeConfig config, long nowNs) {
        this.disk = disk;
        this.state = state;
        this.raft = raft;
        tickNs = config.tickNs();
        isTieBreaker = config.isTieBreaker();
        detector = new PauseDetector(cpuClock, config.electionTimeoutNs() / 2);
        leaderlessMaxNs = 3 * config.electionTimeoutNs();
        pausesCountFromNs = nowNs + GRACE_NS;
        lastNs = nowNs;
        lastAwakeNs = nowNs;
        ledNs = nowNs;
    }

    /** Called in every duty cycle, and whenever a long apply yields to heartbeats. */
    public void report(long nowNs, long awakeNs, long activeNs) {
        if (detector.wasPaused(awakeNs - lastAwakeNs, nowNs, activeNs) && nowNs - pausesCountFromNs >= 0) {
            pauses[pauseCount++ % PAUSES_MAX] = nowNs;
        }
        lastNs = nowNs;
        lastAwakeNs = awakeNs;
        long delayTicks = delayTicks();
        raft.writeDelay(disk.fsyncNs() / tickNs, delayTicks);
        raft.electionPriority(electionPriority(delayTicks, nowNs));
    }

    public void onLongEntry(long nowNs) {
        pausesCountFromNs = nowNs + GRACE_NS;
    }

    /** Any thread. */
    void onStopping() {
        isStopping = true;
    }

    boolean isStopping() {
        return isStopping;
    }

    void warmingUp(boolean value) {
        isWarmingUp = value;
    }

    private boolean takesNoWrites() {
        return isStopping || state.isFenced() || state.areFilesLost();
    }

    private long delayTicks() {
        if (takesNoWrites()) {
            return WriteDelay.UNBOUNDED;
        }
        long delayNs = Math.max(disk.delayNs(), keepsPausing() || isWarmingUp ? DiskWait.ROUND_SLOW_NS : 0);
        return delayNs / tickNs + (state.isDiskFull() ? WriteDelay.NO_SPACE : 0);
    }

    private ElectionPriority electionPriority(long delayTicks, long nowNs) {
        boolean hearsLeader = raft.leaderId() != 0 && raft.leaderSilentTicks() < 2 * NodeConfig.TICKS_PER_HEARTBEAT;
        if (hearsLeader) {
            ledNs = nowNs;
        }
        boolean isHeldUp = disk.isHeldUp(OVERDUE_NS / 2);
        if (isStopping || state.areFilesLost() || (hearsLeader && (isHeldUp || state.isFenced()))) {
            return ElectionPriority.INELIGIBLE;
        }
        if (!WriteDelay.isBounded(delayTicks)) {
            // If the others elect no leader, they are no better off, or only this member has a complete log.
            return nowNs - ledNs < leaderlessMaxNs ? ElectionPriority.ON_TRANSFER : ElectionPriority.LOW;
        }
        return isHeldUp || isWarmingUp || isTieBreaker || cause() != null
                ? ElectionPriority.LOW
                : ElectionPriority.NORMAL;
    }

    private boolean keepsPausing() {
        return pauseCount >= PAUSES_MAX && lastNs - pauses[pauseCount % PAUSES_MAX] <= PAUSES_WITHIN_NS;
    }

    /** The least that a delay with a {@link #cause} counts as. The last report is rounded, and may be a cycle old. */
    long lastingDelayMs() {
        return takesNoWrites() ? WriteDelay.UNBOUNDED : SuccessorRule.SLOW_MS;
    }

    /** The cause of a lasting delay, for the log; null if there is none. */
    String cause() {
        if (state.isFenced()) {
            return "the leader is fenced";
        }
        if (state.areFilesLost()) {
            return "the leader's data files were deleted or replaced";
        }
        if (isStopping) {
            return "the leader is shutting down";
        }
        if (disk.waitNs() >= OVERDUE_NS) {
            return "a write has waited 2 s for the leader's disk";
        }
        if (state.isDiskFull() && raft.hasQuorumWithSpace(false)) {
            return "the leader's disk is full";
        }
        if (disk.slowness() != null) {
            return "the leader's " + disk.slowness();
        }
        return keepsPausing() ? "the leader's process paused 3 times in 30 s" : null;
    }
}
