package io.stele.backup.agent;

import io.stele.backup.BackupFile;
import java.util.concurrent.TimeUnit;

/**
 * Decides when a snapshot is written. A routine one follows the flags. A repair, which makes the backup restorable
 * again, moves it to a new key or repeats a snapshot that was lost, waits twice as long each time until the {@link
 * Verifier} has read a result back. So no behaviour of the destination makes a member write snapshots without end.
 */
final class SnapshotSchedule {
    /** A failed snapshot is retried no sooner than after this many times the time that it took. */
    private static final int FAILURE_COST = 5;

    private static final long FAILURE_PAUSE_NS_MAX = TimeUnit.MINUTES.toNanos(30);
    private static final long REPAIR_PAUSE_NS_MAX = TimeUnit.HOURS.toNanos(12);

    private final AgentContext context;
    private final Backoff failures;
    private final Backoff repairs;
    private long beganNs;
    private long publishedNs;
    private boolean isRepairing;
    private BackupFile published;

    SnapshotSchedule(AgentContext context, long nowNs) {
        this.context = context;
        long intervalNs = TimeUnit.MILLISECONDS.toNanos(context.intervalMs());
        failures = new Backoff(intervalNs, FAILURE_PAUSE_NS_MAX);
        repairs = new Backoff(2 * intervalNs, REPAIR_PAUSE_NS_MAX);
        publishedNs = nowNs - 1;
    }

    /** Whether the flags ask for a snapshot of a series that is restorable. */
    boolean isRoutineDue(SeriesTail tail, long nowMs) {
        BackupFile last = tail.snapshot();
        long ageMsMax = context.retentionMs() == 0
                ? context.snapshotIntervalMs()
                : Math.min(context.snapshotIntervalMs(), context.retentionMs());
        return tail.tip().index() > last.index()
                && (nowMs - last.timeMs() >= ageMsMax
                        || tail.replayBytes() > Math.max(context.limits().replayBytes(), last.length()));
    }

    /** Whether the snapshot that this member last wrote to a series has turned out damaged or missing. */
    boolean hasLostLast(SeriesTail tail) {
        return tail.snapshot() == null || isBeforeLast(tail.snapshot());
    }

    private boolean isBeforeLast(BackupFile snapshot) {
        return published != null
                && published.directory().equals(snapshot.directory())
                && BackupFile.OLDEST_FIRST.compare(snapshot, published) < 0;
    }

    /** {@code pollNs}: when the series was listed. A listing from before the last snapshot does not show it. */
    boolean allows(boolean isRepair, long pollNs) {
        return pollNs - publishedNs > 0 && failures.allows(pollNs) && (!isRepair || repairs.allows(pollNs));
    }

    void onBegun(boolean isRepair, long nowNs) {
        isRepairing = isRepair;
        beganNs = nowNs;
    }

    void onFailed(long nowNs) {
        failures.onAttempt(nowNs, FAILURE_COST * (nowNs - beganNs));
    }

    void onPublished(BackupFile snapshot, long nowNs) {
        published = snapshot;
        publishedNs = nowNs;
        failures.reset();
        if (isRepairing) {
            repairs.onAttempt(nowNs);
        }
    }

    /** A snapshot and the log after it have been read back. */
    void onVerified(BackupFile snapshot) {
        if (!isBeforeLast(snapshot)) {
            repairs.reset();
        }
    }
}
