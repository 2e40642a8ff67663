package io.stele.backup.agent;

import io.stele.backup.BackupFile;
import io.stele.backup.Point;
import io.stele.backup.Series;
import io.stele.backup.agent.BackupProblems.Activity;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.agrona.concurrent.NanoClock;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the destination up to date. Each interval it looks at what is there and adds what is missing.
 *
 * <p>The leader writes, and so does the member that wrote the last segment. Any other member writes once the
 * destination has stayed behind for two intervals. So a shared directory normally gets each entry once, and a member's
 * own directory gets all entries. Two members may write the same entries; that costs only space.
 *
 * <p>It runs on a thread of its own, which may hang in the destination for ever. No failure here stops the member.
 */
public final class BackupAgent {
    private static final Logger LOG = LoggerFactory.getLogger(BackupAgent.class);

    /** In intervals: until a follower writes what is missing. */
    private static final int TAKE_OVER = 2;

    /** In intervals: until a member starts its own series. */
    private static final int NEW_SERIES = 3;

    /** In intervals: until a gap is accepted. Another member may still have the entries. */
    private static final int GIVE_UP = 4;

    /** In intervals: between two idle marks. */
    private static final int IDLE_MARK = 2;

    /** A failed snapshot is retried after this many times the time that it took. */
    private static final int SNAPSHOT_BACKOFF = 5;

    private static final long SNAPSHOT_BACKOFF_NS_MAX = TimeUnit.MINUTES.toNanos(30);
    private static final long SEARCH_NS = TimeUnit.MILLISECONDS.toNanos(200);

    private final AgentContext context;
    private final BackupSource feed;
    private final BackupProgress progress;
    private final NanoClock clock;
    private final long intervalNs;
    private final SeriesChoice choice;
    private final LogShipper log;
    private final SnapshotShipper snapshots;
    private final Verifier verifier;
    private final Bookmark bookmark;
    private final Retention retention;
    private final BackupProblems problems;
    private final Wait behind = new Wait();
    private short nonce;
    private SeriesTail tail;
    private Point seenTip;
    private long pollNs;
    private long nextPollNs;
    private long nextIdleMarkNs;
    private long snapshotBeganNs;
    private long nextSnapshotNs;
    private long resumedIndex = Long.MAX_VALUE;
    private long urgentIndex = BackupProgress.UNKNOWN;
    private long snapshotWantedFrom = -1;
    private boolean isFinishing;
    private volatile boolean isFinishRequested;
    private volatile boolean isFinished;

    /** {@code seed}: differs at each start. */
    public BackupAgent(AgentContext context, BackupSource feed, NanoClock clock, long seed) {
        this.context = context;
        this.feed = feed;
        this.clock = clock;
        nonce = (short) Long.hashCode(seed);
        progress = feed.progress();
        intervalNs = TimeUnit.MILLISECONDS.toNanos(context.intervalMs());
        long nowNs = clock.nanoTime();
        bookmark = new Bookmark(context.bookmark());
        choice = new SeriesChoice(context.store(), context.clusterId(), bookmark, NEW_SERIES * intervalNs);
        log = new LogShipper(context, feed, context.memberId(), this::onSegmentPublished);
        snapshots = new SnapshotShipper(feed, context.memberId(), this::onSnapshotPublished);
        problems = new BackupProblems(context.store().describe(""), progress, nowNs);
        verifier = new Verifier(context, feed, problems, clock);
        retention = new Retention(context, verifier);
        nextPollNs = nowNs;
        nextIdleMarkNs = nowNs;
        nextSnapshotNs = nowNs;
    }

    /** Takes a step; returns the work done. */
    public int doWork() {
        int workCount = stepLog() + stepSnapshot() + verifier.doWork();
        progress.aliveNs = clock.nanoTime();
        return workCount;
    }

    /** The time until a step is due without a wake-up, at most {@code otherwise}. */
    public long dueNs(long otherwise) {
        return feed.logCall().isOpen() ? otherwise : Math.max(1, Math.min(otherwise, nextPollNs - clock.nanoTime()));
    }

    /** Any thread: asks for a last attempt to write all that has been applied. */
    public void finish() {
        isFinishRequested = true;
    }

    /** Any thread: whether that attempt is over. */
    public boolean isFinished() {
        return isFinished;
    }

    /** Deletes the files that are being written. */
    public void close() {
        log.abort();
        snapshots.abort();
        verifier.abort();
    }

    private int stepLog() {
        try {
            if (feed.logCall().isOpen()) {
                return feed.logCall().resume() ? 1 : 0;
            }
            long nowNs = clock.nanoTime();
            if (isFinishRequested && !isFinishing) {
                isFinishing = true;
            } else if (urgentIndex != progress.urgentIndex) {
                urgentIndex = progress.urgentIndex;
            } else if (nowNs - nextPollNs < 0) {
                isFinished = isFinishing && (progress.isTipRestorable || !snapshots.isBusy());
                return 0;
            }
            poll(nowNs);
        } catch (IOException | RuntimeException e) {
            log.abort();
            behind.reset();
            choice.onFailure();
            nextPollNs = clock.nanoTime() + intervalNs;
            problems.onFailure(Activity.LOG, e, clock.nanoTime());
        }
        return 1;
    }

    private int stepSnapshot() {
        try {
            return snapshots.doWork() ? 1 : 0;
        } catch (IOException | RuntimeException e) {
            snapshots.abort();
            onSnapshotFailed(e);
            return 1;
        }
    }

    private void poll(long nowNs) throws IOException {
        pollNs = nowNs;
        nextPollNs = nowNs + intervalNs;
        bookmark.load();
        context.store().checkPresent();
        List<SeriesTail> tails = choice.refresh();
        List<Point> tips = tails.stream().map(SeriesTail::tip).toList();
        feed.logCall().send(() -> feed.view(tips), view -> {
            if (view != null) {
                onView(tails, view);
            }
        });
    }

    private void onView(List<SeriesTail> tails, NodeView view) throws IOException {
        boolean needsSeries = choice.update(tails, view, pollNs);
        adopt(choice.chosen());
        if (needsSeries) {
            startSeries(view);
        } else if (tail == null) {
            nextPollNs = pollNs + Math.min(intervalNs, SEARCH_NS);
        } else {
            publishProgress();
            boolean isWriter = view.isLeader() || tail.writerId() == context.memberId();
            deleteOldFiles(tails, isWriter, view.timeMs());
            verifier.onPoll(pollNs);
            considerSnapshot(isWriter || needsOwnSnapshot(), view);
            extendLog(isWriter, view);
        }
    }

    private void adopt(SeriesTail chosen) {
        if (chosen == tail) {
            return;
        }
        if (snapshots.isBusy()) {
            snapshots.abort();
        }
        tail = chosen;
        verifier.adopt(chosen);
        seenTip = null;
        snapshotWantedFrom = -1;
        progress.isTipRestorable = false;
        progress.tipIndex = BackupProgress.UNKNOWN;
        progress.restorableRevision = 0;
        progress.snapshotTimeMs = 0;
    }

    private void publishProgress() {
        progress.tipIndex = tail.tip().index();
        progress.isTipRestorable = tail.isRestorable() && !verifier.isChainBroken();
        progress.restorableRevision = verifier.isChainBroken() ? 0 : tail.restorableRevision();
        progress.snapshotTimeMs = tail.snapshot() == null ? 0 : tail.snapshot().timeMs();
        if (!tail.tip().equals(seenTip)) {
            seenTip = tail.tip();
            behind.reset();
            problems.onSuccess(Activity.LOG); // some member can write
        }
    }

    /**
     * The log begins before the first snapshot if the entries there may be in no other series, or if they can show that
     * another series is of the same history.
     */
    private void startSeries(NodeView view) throws IOException {
        boolean mayLink = view.hasWholeLog() || view.relations().contains(Relation.SAME_ENTRY);
        Point start = mayLink && !bookmark.isForked() ? view.oldest() : view.start();
        Series series = Series.of(context.store(), context.clusterId(), view.timeMs(), start.index(), nonce++);
        SeriesTail started = new SeriesTail(series);
        context.store().createDirectory(series.name());
        try {
            resumeAt(started, start);
        } catch (IOException e) {
            log.abort();
            context.store().delete(series.groupPath(start.index()));
            context.store().delete(series.name());
            throw e;
        }
        choice.onStarted(started);
    }

    /** Marks where the log begins or continues. The next poll, at once, finds that this needs a snapshot. */
    private void resumeAt(SeriesTail target, Point point) throws IOException {
        progress.isTipRestorable = false;
        log.begin(target, point, point);
        resumedIndex = point.index();
        nextPollNs = pollNs;
    }

    private void extendLog(boolean isWriter, NodeView view) throws IOException {
        Point tip = tail.tip();
        Point applied = view.applied();
        if (applied.index() <= tip.index()) {
            behind.reset();
            if (applied.index() == tip.index() && view.isCaughtUp() && (isFinishing || pollNs - nextIdleMarkNs >= 0)) {
                log.writeIdleMark(tail.series, tip.at(view.timeMs()));
                nextIdleMarkNs = pollNs + IDLE_MARK * intervalNs;
                problems.onSuccess(Activity.LOG);
            }
        } else if (tip.index() >= view.walAfterIndex()) {
            if (behind.hasLasted(TAKE_OVER * intervalNs, pollNs) || isWriter || isFinishing) {
                snapshotWantedFrom = choice.isProven() ? snapshotWantedFrom : tip.index() + 1;
                log.begin(tail, tip, applied);
            }
        } else if (behind.hasLasted(GIVE_UP * intervalNs, pollNs) || tip.index() < urgentIndex) {
            resumeAt(tail, view.hasWholeLog() ? view.oldest() : applied);
            progress.gapCount.incrementAndGet();
            LOG.warn(
                    "backup: the WAL no longer holds the entries after log index {}; this directory has a gap, and"
                            + " continues with a new snapshot",
                    tip.index());
        }
    }

    private void onSegmentPublished(boolean hasMore) {
        if (tail != null) {
            bookmark.note(tail.series, progress.tipIndex);
        }
        problems.onSuccess(Activity.LOG);
        if (hasMore) {
            nextPollNs = pollNs;
        }
    }

    private void deleteOldFiles(List<SeriesTail> tails, boolean isWriter, long nowMs) {
        try {
            retention.deletePartials(tail, snapshots.partialPath(), nowMs);
            if (isWriter) {
                retention.deleteExpired(tail, tails, nowMs);
            }
            problems.onSuccess(Activity.RETENTION);
        } catch (IOException e) {
            problems.onFailure(Activity.RETENTION, e, pollNs);
        }
    }

    private void considerSnapshot(boolean isWriter, NodeView view) {
        if (!isSnapshotDue(view.timeMs())) {
            problems.onSuccess(Activity.SNAPSHOT);
        } else if (isWriter && !snapshots.isBusy() && pollNs - nextSnapshotNs >= 0) {
            // A lagging member's snapshot might not reach the log that others have written.
            if (view.applied().index() < tail.tip().index()) {
                return;
            }
            snapshotBeganNs = clock.nanoTime();
            try {
                snapshots.begin(tail.series, resumedIndex, view.timeMs());
            } catch (IOException e) {
                onSnapshotFailed(e);
            }
        }
    }

    /** Other members do not know of these reasons, so this one takes the snapshot even if another writes the log. */
    private boolean needsOwnSnapshot() {
        BackupFile last = tail.snapshot();
        return verifier.isChainBroken() || (last != null && last.index() < snapshotWantedFrom);
    }

    private boolean isSnapshotDue(long nowMs) {
        BackupFile last = tail.snapshot();
        if (!tail.isRestorable() || needsOwnSnapshot()) {
            return true;
        }
        long ageMsMax = context.retentionMs() == 0
                ? context.snapshotIntervalMs()
                : Math.min(context.snapshotIntervalMs(), context.retentionMs());
        return tail.tip().index() > last.index()
                && (nowMs - last.timeMs() >= ageMsMax
                        || tail.replayBytes() > Math.max(context.limits().replayBytes(), last.length()));
    }

    private void onSnapshotPublished(BackupFile published) {
        tail.onWritten(published);
        problems.onSuccess(Activity.SNAPSHOT);
        nextPollNs = clock.nanoTime();
        nextSnapshotNs = nextPollNs + 1; // a poll that is under way has not seen this snapshot
    }

    private void onSnapshotFailed(Exception failure) {
        long nowNs = clock.nanoTime();
        nextSnapshotNs =
                nowNs + Math.min(SNAPSHOT_BACKOFF_NS_MAX, intervalNs + SNAPSHOT_BACKOFF * (nowNs - snapshotBeganNs));
        problems.onFailure(Activity.SNAPSHOT, failure, nowNs);
    }
}
