package io.stele.server.node.leadership;

import io.stele.consensus.ElectionPriority;
import io.stele.consensus.Leadership;
import io.stele.server.node.member.IncarnationHandshake;
import io.stele.server.node.settings.NodeConfig;
import io.stele.server.node.state.StateView;
import java.util.concurrent.TimeUnit;
import org.agrona.concurrent.NanoClock;

/**
 * Decides this member's election priority, and whether it should give up leadership. The node's thread measures
 * everything with the node's clocks, so the simulator sees the same.
 *
 * <pre>
 *   slow      see {@link DiskHealth}: low priority, and a leader transfers to a healthy member
 *   paused    the node's thread did not run for half an election timeout, three times in 30 s: likewise
 *   overdue   a write has waited 2 s for the disk: a leader transfers at once, also to a low-priority member
 *   behind    it has waited half as long: the member declines leadership
 * </pre>
 *
 * <p>A successor must be {@linkplain #isBetter measurably better}. So when all disks are slow or hang, the leader
 * stays, and still renews leases. A long duty cycle is not a pause.
 */
public final class LeaderHealth {
    private static final long OVERDUE_NS = TimeUnit.SECONDS.toNanos(2);

    /** An election costs about five fsyncs, and those of busy disks vary widely. */
    private static final int SPEED_UP_MIN = 4;

    static final int STALLS_MAX = 3;
    static final long STALLS_WITHIN_NS = TimeUnit.SECONDS.toNanos(30);

    /** Pauses soon after start-up are ignored: they come from class loading and compilation. */
    static final long WARM_UP_NS = TimeUnit.SECONDS.toNanos(15);

    /** Long entries stall every member alike, and so do the replies and watch events that follow them. */
    private static final long AFTER_LONG_ENTRY_NS = TimeUnit.SECONDS.toNanos(5);

    private static final long NEVER = Long.MIN_VALUE;

    private final DiskHealth disk;
    private final StateView state;
    private final Leadership raft;
    private final IncarnationHandshake handshake;
    private final PauseDetector pauses;
    private final long leaderlessMaxNs;
    private final long tickNs;
    private final boolean isTieBreaker;
    private final long[] stalls = new long[STALLS_MAX];
    private long stallsCountFromNs;
    private int stallCount;
    private long lastNs = NEVER;
    private long ledNs;
    private volatile boolean isStopping;
    private boolean isWarmingUp;

    public LeaderHealth(
            Leadership raft,
            DiskHealth disk,
            StateView state,
            IncarnationHandshake handshake,
            NanoClock cpuClock,
            NodeConfig config,
            long nowNs) {
        long electionTimeoutNs = config.electionTimeoutNs();
        tickNs = config.tickNs();
        isTieBreaker = config.isTieBreaker();
        this.disk = disk;
        this.state = state;
        this.raft = raft;
        this.handshake = handshake;
        pauses = new PauseDetector(cpuClock, electionTimeoutNs / 2);
        leaderlessMaxNs = 3 * electionTimeoutNs;
        stallsCountFromNs = nowNs + WARM_UP_NS;
        ledNs = nowNs;
    }

    /** Called in every duty cycle, and whenever a long apply yields to heartbeats. */
    public int doWork(long nowNs, long activeNs) {
        if (lastNs != NEVER) {
            onCycle(nowNs, activeNs, nowNs - lastNs);
        }
        lastNs = nowNs;
        raft.electionPriority(electionPriority(nowNs));
        raft.diskDelay(disk.fsyncNs() / tickNs, disk.delayNs() / tickNs);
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
        if (disk.isHeldUp(OVERDUE_NS / 2)) {
            // It is no successor for a live leader, but does not delay the election after a dead one.
            boolean hearsLeader = raft.leaderId() != 0 && raft.leaderSilentTicks() < 2 * NodeConfig.TICKS_PER_HEARTBEAT;
            return hearsLeader ? ElectionPriority.INELIGIBLE : ElectionPriority.LOW;
        }
        return reason() == null && !isWarmingUp && !isTieBreaker ? ElectionPriority.NORMAL : ElectionPriority.LOW;
    }

    private void onCycle(long nowNs, long activeNs, long gapNs) {
        if (pauses.wasPaused(gapNs, nowNs, activeNs) && nowNs - stallsCountFromNs >= 0) {
            stalls[stallCount++ % STALLS_MAX] = nowNs;
        }
    }

    /** Whether writes wait so long for this member's disk that a transfer must not be put off. */
    boolean isOverdue() {
        return disk.waitNs() >= OVERDUE_NS;
    }

    /** Whether writes would wait much less under this peer than they do now, or than on a disk that counts as slow. */
    boolean isBetter(long peerId) {
        long ownTicks = Math.max(disk.delayNs(), DiskWait.ROUND_SLOW_NS) / tickNs;
        return raft.writeTicksUnder(peerId) <= ownTicks / SPEED_UP_MIN
                && (isOverdue() || raft.hasNormalPriority(peerId));
    }

    /** Whether writes would wait about as long under this peer, so that it has no reason to hand leadership back. */
    boolean isNoWorse(long peerId) {
        long ownTicks = Math.max(disk.delayNs() / tickNs, raft.writeTicksUnder(raft.memberId()));
        long peerTicks = raft.writeTicksUnder(peerId);
        return peerTicks != Long.MAX_VALUE
                && peerTicks / 2 <= Math.max(ownTicks, DiskWait.ROUND_SLOW_NS / SPEED_UP_MIN / tickNs);
    }

    /** Why this member should not lead; null if it is healthy. */
    String reason() {
        if (isOverdue()) {
            return "a write has waited 2 s for the leader's disk";
        }
        String slowness = disk.slowness();
        if (slowness != null) {
            return "the leader's " + slowness;
        }
        if (stallCount >= STALLS_MAX && lastNs - stalls[stallCount % STALLS_MAX] <= STALLS_WITHIN_NS) {
            return "the leader's process paused 3 times in 30 s";
        }
        return null;
    }
}
