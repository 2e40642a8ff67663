package io.stele.node.maintenance;

import io.stele.consensus.RaftStatus;
import io.stele.membership.Membership;
import io.stele.node.diagnostics.NodeCounters;
import io.stele.node.log.NodeConfig;
import io.stele.node.log.ReplicatedLog;
import io.stele.node.platform.DiskPace.Speed;
import io.stele.node.snapshot.SnapshotSenders;
import io.stele.node.snapshot.WalHold;
import io.stele.node.state.StateStore;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;

/**
 * Schedules checkpoints: after a configured amount of WAL, or when changes or freed space have waited for a while, so
 * that a restart replays little and the file shrinks soon. The log that a checkpoint covers is released.
 *
 * <p>A checkpoint is gentle as long as its progress keeps up with its interval, by time and by WAL, whichever passes
 * sooner. It should end within the first quarter, because a restart replays the WAL of that time too.
 *
 * <p>A checkpoint of a large store can take longer than the log takes to grow by that much. It then runs without rests,
 * and a leader admits writes in step with its progress, so that the log to replay stays within about three intervals.
 *
 * <p>A membership change is checkpointed at once. The checks before a start read the member list from the page file,
 * and so does an older release after a rollback.
 *
 * <p>The WAL to replay is bounded. Once the WAL has grown by half of {@code --checkpoint-bytes} during a checkpoint,
 * the checkpoint stops pausing, and the leader admits one more interval in step with its progress. A restart replays
 * about three intervals at most, at any store size, unless the disk stalls: the leader always admits another interval
 * per 30 s, so writes slow down but never stop. Writes are not delayed while a checkpoint truncates the file, nor by a
 * follower's checkpoint. No periodic checkpoint starts during the replay.
 */
public final class Checkpoints {
    /** Changes are checkpointed after about this time. */
    static final long INTERVAL_NS = TimeUnit.SECONDS.toNanos(5);

    /**
     * Each interval is longer or shorter by up to this part, at random. Members apply the same log, and would otherwise
     * all copy their pages and sync them in the same moment, so that no quorum is without that delay.
     */
    private static final double JITTER = 0.125;

    /** The part of its interval within which a checkpoint should end. Writes are paced from a half on. */
    private static final double COMPLETION_TARGET = 0.25;

    /** The interval on a full disk, where checkpoints are the only source of free space. */
    private static final long DISK_FULL_INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(200);

    /** However slow a checkpoint is, the log may grow by one interval in this time, so that writes never stop. */
    private static final long SLOWEST_PACE_NS = TimeUnit.SECONDS.toNanos(30);

    private final NodeConfig config;
    private final ReplicatedLog log;
    private final StateStore state;
    private final NodeCounters counters;
    private final RaftStatus raft;
    private final SnapshotSenders snapshots;
    private final WalHold backup;
    private final long lastIndexAtStart;
    private final SplittableRandom random;
    private double intervalScale;
    private long appendedBytesCovered;
    private long appliedIndexCovered;
    private long appliedIndexUnderWay;
    private long appendedBytesUnderWay;
    private long lastBeginNs;

    public Checkpoints(
            NodeConfig config,
            ReplicatedLog log,
            StateStore state,
            NodeCounters counters,
            SnapshotSenders snapshots,
            WalHold backup) {
        this.backup = backup;
        this.config = config;
        this.log = log;
        this.state = state;
        this.counters = counters;
        raft = log.status();
        this.snapshots = snapshots;
        appliedIndexCovered = state.machine().appliedIndex();
        lastIndexAtStart = log.appendedIndex();
        random = new SplittableRandom(config.bootId() ^ raft.memberId());
        drawInterval();
    }

    public int doWork(long nowNs) {
        int workCount = pollOrBegin(nowNs);
        boolean wasAhead = log.isAheadOfCheckpoint();
        paceWrites(nowNs);
        return workCount + (wasAhead && !log.isAheadOfCheckpoint() ? 1 : 0);
    }

    /** During a checkpoint the log may grow by half an interval at once, and by one more as the checkpoint proceeds. */
    private void paceWrites(long nowNs) {
        double progress = state.checkpointProgress();
        long unpacedBytes = appendedBytesUnderWay + config.checkpointBytes() / 2;
        boolean isPaced = progress < 1 && log.appendedBytes() > unpacedBytes;
        boolean isAwaited = isPaced || (progress < 1 && (state.isDiskFull() || haveMembersChanged()));
        state.paceCheckpoint(isAwaited ? Speed.URGENT : isBehind(progress, nowNs) ? Speed.BEHIND : Speed.GENTLE);
        double intervals = progress + (double) (nowNs - lastBeginNs) / SLOWEST_PACE_NS;
        log.limitAppendedBytes(
                isPaced ? unpacedBytes + (long) (intervals * (double) config.checkpointBytes()) : Long.MAX_VALUE);
    }

    /** Also true of a late truncation of the file, since the next checkpoint has to wait for its end. */
    private boolean isBehind(double progress, long nowNs) {
        if (!state.isCheckpointing()) {
            return false;
        }
        double byTime = (double) (nowNs - lastBeginNs) / INTERVAL_NS;
        double byWal = (double) (log.appendedBytes() - appendedBytesUnderWay) / (double) config.checkpointBytes();
        return progress * COMPLETION_TARGET < Math.max(byTime, byWal);
    }

    private int pollOrBegin(long nowNs) {
        if (state.pollCheckpoint()) {
            counters.onCheckpoint(nowNs - lastBeginNs);
            appliedIndexCovered = appliedIndexUnderWay;
            appendedBytesCovered = appendedBytesUnderWay;
            releaseCovered(nowNs);
            return 1;
        }
        if (state.isFenced()) {
            return releaseWalForSpace(nowNs);
        }
        if (!state.mayCheckpoint() || !isDue(nowNs)) {
            return 0;
        }
        begin(nowNs);
        return 1;
    }

    /** A read replica holds back no more WAL than a new snapshot would cost, and never fills the disk. */
    private void releaseCovered(long nowNs) {
        long forAll = Math.min(appliedIndexCovered, snapshots.oldestIndex(true, appliedIndexCovered, nowNs));
        long forVoters = Math.min(appliedIndexCovered, snapshots.oldestIndex(false, appliedIndexCovered, nowNs));
        release(forAll, retainedBytes());
        if (forAll < forVoters) {
            release(forVoters, retainedBytes() + Math.min(state.spaceUsed(), state.diskFreeBytes() / 2));
        }
    }

    private void release(long logIndex, long retainedBytes) {
        log.releaseTo(Math.min(logIndex, backup.releasableIndex()), retainedBytes);
        long heldBytesMax = backup.walBytesMax();
        if (backup.releasableIndex() < logIndex && log.walBytes() > heldBytesMax) {
            log.releaseTo(logIndex, Math.max(retainedBytes, heldBytesMax));
        }
    }

    /**
     * Releases WAL on the full disk of a fenced member, which writes no checkpoints. Only a leader retains covered
     * entries, for its followers; a fenced follower will get a snapshot.
     */
    private int releaseWalForSpace(long nowNs) {
        boolean isDue = nowNs - lastBeginNs >= DISK_FULL_INTERVAL_NS && !state.isCheckpointing();
        if (!isDue || !state.isDiskFull()) {
            return 0;
        }
        lastBeginNs = nowNs;
        log.releaseTo(appliedIndexCovered, raft.isLeader() ? config.walRetainedBytes() : 0);
        return 1;
    }

    /** WAL is retained only while there are other members; one that joins later gets a snapshot, which pins the WAL. */
    private long retainedBytes() {
        Membership membership = raft.membership();
        boolean isAlone = membership.isSoleVoter(raft.memberId()) && membership.learners().length == 0;
        return isAlone || state.isDiskFull() ? 0 : config.walRetainedBytes();
    }

    private boolean isDue(long nowNs) {
        if (nowNs - lastBeginNs < DISK_FULL_INTERVAL_NS && state.isDiskFull()) {
            return false;
        }
        boolean isTime = nowNs - lastBeginNs >= (long) (intervalScale * INTERVAL_NS) && !isReplaying();
        return log.appendedBytes() - appendedBytesCovered >= (long) (intervalScale * (double) config.checkpointBytes())
                || haveMembersChanged()
                || ((isTime || state.isDiskFull()) && state.isCheckpointUseful());
    }

    private boolean haveMembersChanged() {
        return state.machine().members().changeCount() != state.durableMemberChanges();
    }

    /** Whether the log of the start is still being applied. A checkpoint would make that copy the same pages again. */
    public boolean isReplaying() {
        return state.machine().appliedIndex() < Math.min(lastIndexAtStart, raft.commitIndex());
    }

    private void begin(long nowNs) {
        lastBeginNs = nowNs;
        if (state.beginCheckpoint()) {
            appliedIndexUnderWay = state.machine().appliedIndex();
            appendedBytesUnderWay = log.appendedBytes();
            drawInterval();
        }
    }

    private void drawInterval() {
        intervalScale = random.nextDouble(1 - JITTER, 1 + JITTER);
    }
}
