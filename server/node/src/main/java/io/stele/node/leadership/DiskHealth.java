package io.stele.node.leadership;

import io.stele.consensus.RaftStatus;
import io.stele.node.log.ReplicatedLog;
import io.stele.node.state.StateStore;
import java.util.concurrent.TimeUnit;

/**
 * Watches every place where a write waits for this member's disk while the node's thread keeps running: before the
 * append, for the fsync, and before the apply. Heartbeats continue during those waits, so Raft cannot notice them.
 *
 * <p>Time in which the node's thread worked or was paused does not count against the disk.
 */
public final class DiskHealth {
    /** A longer gap between two duty cycles, not counting planned sleep, is a pause of the process or a long apply. */
    private static final long GAP_NS_MAX = TimeUnit.MILLISECONDS.toNanos(100);

    /** A vote takes two fsyncs, and may wait for another save of the superblock. */
    private static final int SYNCS_OF_VOTE_MAX = 4;

    /** What the next committed entry needs from the disk. */
    public enum ApplyWait {
        NONE("nothing"),
        READ("a read of the page file"),
        WRITE("a write to the page file"),
        COMMIT_INDEX("a superblock fsync");

        private final String text;

        ApplyWait(String text) {
            this.text = text;
        }
    }

    private final ReplicatedLog log;
    private final RaftStatus raft;
    private final StateStore state;
    private final DiskWait append = new DiskWait();
    private final DiskWait fsync = new DiskWait();
    private final DiskWait apply = new DiskWait();

    private final DiskWait vote = new DiskWait();
    private long lastNs;
    private long lastAwakeNs;
    private double checkpointProgress;
    private long fsyncMark;
    private long appliedIndex;
    private ApplyWait applyWait = ApplyWait.NONE;

    /** The commit index when the apply's current round began. */
    private long roundIndex;

    public DiskHealth(ReplicatedLog log, StateStore state, long nowNs) {
        this.log = log;
        raft = log.status();
        this.state = state;
        lastNs = nowNs;
        lastAwakeNs = nowNs;
        fsyncMark = log.fsyncMark();
    }

    /** Call after the apply of each duty cycle, so that the time until the next one counts in the right state. */
    public void onCycle(ApplyWait wait, long nowNs, long awakeNs) {
        applyWait = wait;
        long elapsedNs = awakeNs - lastAwakeNs < GAP_NS_MAX ? nowNs - lastNs : 0;
        lastAwakeNs = awakeNs;
        lastNs = nowNs;
        watchAppend(elapsedNs);
        watchFsync(elapsedNs);
        watchApply(elapsedNs);
        watchVote(elapsedNs);
    }

    private void watchVote(long elapsedNs) {
        vote.onElapsed(elapsedNs);
        // A member that has synced no entry since its start would otherwise pass for one with a fast disk.
        fsync.expectAtLeast(vote.roundNs() / SYNCS_OF_VOTE_MAX);
        boolean isPending = log.isHardStatePending();
        if (!isPending) {
            vote.onRoundEnded();
        }
        vote.waiting(isPending);
    }

    /** Only a leader delays entries, for a WAL segment or for the next step of a checkpoint. */
    private void watchAppend(long elapsedNs) {
        append.onElapsed(elapsedNs);
        double progress = state.checkpointProgress();
        boolean awaitsSegment = log.awaitsSegment();
        if (!raft.isLeader() || (!awaitsSegment && (progress != checkpointProgress || progress >= 1))) {
            append.onRoundEnded();
        }
        checkpointProgress = progress;
        append.waiting(raft.isLeader() && (awaitsSegment || log.isAheadOfCheckpoint()));
    }

    private void watchFsync(long elapsedNs) {
        fsync.onElapsed(elapsedNs);
        if (log.fsyncMark() != fsyncMark || !log.isFsyncPending()) {
            fsyncMark = log.fsyncMark();
            fsync.onRoundEnded();
        }
        fsync.waiting(log.isFsyncPending());
    }

    private void watchApply(long elapsedNs) {
        apply.onElapsed(elapsedNs);
        if (state.machine().appliedIndex() != appliedIndex) {
            appliedIndex = state.machine().appliedIndex();
            apply.onProgress();
        }
        if (appliedIndex >= roundIndex || state.isFenced()) {
            roundIndex = raft.commitIndex();
            apply.onRoundEnded();
        }
        apply.waiting(applyWait != ApplyWait.NONE);
    }

    /** How long the oldest write that still needs this member's disk has waited for it, at least. */
    long waitNs() {
        return Math.max(append.roundNs(), Math.max(fsync.roundNs(), apply.roundNs()));
    }

    /** Whether a write has waited this long, and not merely because fsyncs are always that slow here. */
    boolean isHeldUp(long atLeastNs) {
        return fsync.isHeldUp(atLeastNs) || Math.max(append.roundNs(), apply.roundNs()) >= atLeastNs;
    }

    /** How long the running WAL fsync has taken so far. */
    public long fsyncWaitNs() {
        return fsync.roundNs();
    }

    long fsyncNs() {
        return fsync.expectedNs();
    }

    /** The longest wait for this disk that the next write has to expect. */
    long delayNs() {
        return Math.max(fsyncNs(), Math.max(append.lastingNs(), apply.lastingNs()));
    }

    /** In what way the disk has been slow for 3 s; null if it has not. */
    public String slowness() {
        if (fsync.isSlow()) {
            return "WAL fsyncs have taken over 500 ms for 3 s";
        }
        if (apply.isSlow()) {
            return "committed entries have waited over 500 ms for reads or writes of the page file for 3 s";
        }
        return append.isSlow() ? "new entries have waited over 500 ms for a WAL segment or a checkpoint for 3 s" : null;
    }

    /** What has waited for the disk for 3 s or more without any progress; null if nothing has. */
    public String stall() {
        return isHung() ? "the disk hangs: " + stalledStep() : stalledStep();
    }

    /** Whether the stall has lasted so long that {@code /livez} fails. */
    public boolean isHung() {
        return fsync.isHung() || apply.isHung() || append.isHung() || vote.isHung();
    }

    private String stalledStep() {
        if (fsync.isStalled()) {
            return "entry " + (raft.durableIndex() + 1) + " has waited " + fsync.stalledSeconds()
                    + " s for a WAL fsync";
        }
        if (apply.isStalled()) {
            return "entry " + (appliedIndex + 1) + " has waited " + apply.stalledSeconds() + " s for " + applyWait.text;
        }
        if (append.isStalled()) {
            return "new entries have waited " + append.stalledSeconds() + " s for "
                    + (log.awaitsSegment() ? "a WAL segment" : "a checkpoint");
        }
        return vote.isStalled()
                ? "term " + raft.term() + " has waited " + vote.stalledSeconds() + " s for a superblock fsync"
                : null;
    }
}
