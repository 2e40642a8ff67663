package io.stele.backup.agent;

import io.stele.backup.BackupFile;
import io.stele.backup.Point;
import io.stele.backup.UnavailableException;
import io.stele.backup.agent.BackupProblems.Activity;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.agrona.concurrent.NanoClock;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the destination up to date. Each interval it looks at what is there and adds what is missing.
 *
 * <p>Of the members that may write a series ({@link Ownership}), the leader does, and so does the member that wrote the
 * last segment. Any other member writes once the destination has stayed behind for two intervals. So a shared directory
 * normally gets each entry once, and a member's own directory gets all entries. Two members may write the same entries;
 * that costs only space.
 *
 * <p>It runs on a thread of its own, which may hang in the destination for ever. No failure here stops the member.
 */
public final class BackupAgent {
    private static final Logger LOG = LoggerFactory.getLogger(BackupAgent.class);

    /** In intervals: until a follower writes what is missing. */
    private static final int TAKE_OVER = 2;

    /** In intervals: until a gap is accepted. Another member may still have the entries. */
    private static final int GIVE_UP = 4;

    /** In intervals: between two idle marks. */
    private static final int IDLE_MARK = 2;

    private static final long NEW_SERIES_PAUSE_NS_MAX = TimeUnit.HOURS.toNanos(1);
    private static final long SEARCH_NS = TimeUnit.MILLISECONDS.toNanos(200);

    private final AgentContext context;
    private final BackupSource feed;
    private final BackupProgress progress;
    private final NanoClock clock;
    private final long intervalNs;
    private final Ownership ownership;
    private final SeriesChoice choice;
    private final SeriesStart start;
    private final LogShipper log;
    private final IdleMarks idleMarks;
    private final SnapshotShipper snapshots;
    private final Verifier verifier;
    private final Bookmark bookmark;
    private final Retention retention;
    private final BackupProblems problems;
    private final SnapshotSchedule schedule;
    private final KeyRotation rotation;
    private final Backoff newSeries;
    private final Wait behind = new Wait();
    private SeriesTail tail;
    private boolean hasJustInherited;
    private Point seenTip;
    private long pollNs;
    private long nextPollNs;
    private long nextIdleMarkNs;
    private long resumedIndex = Long.MAX_VALUE;
    private long urgentIndex = BackupProgress.UNKNOWN;
    private long snapshotWantedFrom = -1;
    private boolean isFinishing;
    private volatile boolean isFinishRequested;
    private volatile boolean isFinished;

    /** {@code bootId}: identifies this run of the process, also to its peers. */
    public BackupAgent(AgentContext context, BackupSource feed, NanoClock clock, long bootId) {
        this.context = context;
        this.feed = feed;
        this.clock = clock;
        progress = feed.progress();
        intervalNs = TimeUnit.MILLISECONDS.toNanos(context.intervalMs());
        long nowNs = clock.nanoTime();
        bookmark = new Bookmark(context.bookmark());
        log = new LogShipper(context, feed, context.memberId(), this::onSegmentPublished);
        idleMarks = new IdleMarks(log, progress);
        ownership = new Ownership(context, bookmark, log, bootId);
        choice = new SeriesChoice(context, bookmark, ownership, clock);
        start = new SeriesStart(context, ownership, bootId);
        snapshots = new SnapshotShipper(feed, context.memberId(), this::onSnapshotPublished);
        problems = new BackupProblems(context.store().describe(""), progress, nowNs);
        verifier = new Verifier(context, feed, problems, clock, this::onVerified);
        schedule = new SnapshotSchedule(context, nowNs);
        rotation = new KeyRotation(context.store());
        newSeries = new Backoff(intervalNs, NEW_SERIES_PAUSE_NS_MAX);
        retention = new Retention(context, verifier);
        nextPollNs = nowNs;
        nextIdleMarkNs = nowNs;
    }

    /** Takes a step; returns the work done. */
    public int doWork() {
        int workCount = stepLog() + stepSnapshot() + verifier.doWork();
        progress.aliveNs = clock.nanoTime();
        return workCount;
    }

    /** The time until a step is due without a wake-up, at most {@code otherwise}. */
    public long dueNs(long otherwise) {
        if (snapshots.awaitsDestination()) {
            return 1; // each step waits for it briefly
        }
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
            if (idleMarks.writeIfConfirmed()) {
                problems.onSuccess(Activity.LOG);
                return 1;
            }
            long nowNs = clock.nanoTime();
            if (isFinishRequested && !isFinishing) {
                isFinishing = true;
                idleMarks.cancel(); // the last poll proposes a later one
            } else if (urgentIndex != progress.urgentIndex) {
                urgentIndex = progress.urgentIndex;
            } else if (nowNs - nextPollNs < 0) {
                isFinished = isFinishing && !idleMarks.isPending() && (progress.isTipRestorable || !snapshots.isBusy());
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
        String primary = rotation.primary();
        if (rotation.refresh()) {
            verifier.verifyAgain();
        }
        if (snapshots.isBusy() && !Objects.equals(primary, rotation.primary())) {
            snapshots.abort(); // it could appear after the operator has been told that no file needs its key
        }
        List<SeriesTail> tails = choice.refresh();
        List<Point> tips = tails.stream().map(SeriesTail::tip).toList();
        feed.logCall().send(() -> feed.view(tips), view -> {
            if (view != null) {
                onView(tails, view);
            }
        });
    }

    private void onView(List<SeriesTail> tails, NodeView view) throws IOException {
        ownership.onView(view);
        boolean needsSeries = choice.update(tails, view, pollNs);
        adopt(choice.chosen());
        if (needsSeries && !newSeries.allows(pollNs)) {
            throw new IOException("the series that this member began last does not exist, or cannot be continued");
        } else if (needsSeries) {
            startSeries(tails, view);
        } else if (tail == null) {
            searchAgain();
        } else {
            publishProgress();
            boolean isWriter = view.isLeader() || tail.writerId() == context.memberId();
            // These two come first, because a full destination has no room for an owner mark.
            deleteOldFiles(isWriter, view.timeMs());
            verifier.onPoll(pollNs);
            // Two copies may inherit at the same moment. Reading the owner mark back stops the one that was
            // overwritten.
            hasJustInherited = keepOwnerMark(view) && !hasJustInherited;
            if (hasJustInherited) {
                nextPollNs = pollNs;
                return;
            }
            considerSnapshot(isWriter, view);
            extendLog(isWriter, view);
        }
    }

    /**
     * Returns whether the member has just inherited the owner mark. A failure here does not hold up the log: a
     * destination may accept new files while it refuses to replace one.
     */
    private boolean keepOwnerMark(NodeView view) {
        try {
            boolean hasInherited = ownership.keep(tail, view, isFinishing, pollNs);
            problems.onSuccess(Activity.OWNER_MARK);
            return hasInherited;
        } catch (IOException | UnavailableException e) {
            log.abort();
            problems.onFailure(Activity.OWNER_MARK, e, pollNs);
            return false;
        }
    }

    private void searchAgain() {
        nextPollNs = pollNs + Math.min(intervalNs, SEARCH_NS);
    }

    private void adopt(SeriesTail chosen) throws IOException {
        if (chosen == tail) {
            return;
        }
        if (snapshots.isBusy()) {
            snapshots.abort();
        }
        tail = chosen;
        idleMarks.cancel();
        verifier.adopt(chosen);
        seenTip = null;
        snapshotWantedFrom = -1;
        progress.isTipRestorable = false;
        progress.tipIndex = BackupProgress.UNKNOWN;
        progress.restorableRevision = 0;
        progress.snapshotTimeMs = 0;
        if (chosen != null) {
            start.onChosen(chosen.series);
        }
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
     * another series is of the same timeline. A fork begins after all that it shares with others.
     */
    private void startSeries(List<SeriesTail> tails, NodeView view) throws IOException {
        boolean mayLink = view.hasWholeLog()
                || view.relations().contains(Relation.SAME)
                || view.relations().contains(Relation.SAME_ENTRY);
        long forkIndex = choice.forkIndex(tails, view);
        boolean isFork = forkIndex >= 0;
        Point first = isFork ? view.applied() : mayLink ? view.oldest() : view.start();
        boolean wasTaken = start.isTaken();
        SeriesTail started =
                start.advance(choice.emptySeries(), isFork ? forkIndex : first.index(), isFork, view.timeMs(), pollNs);
        if (started == null) {
            searchAgain();
            nextPollNs = start.isTaken() && !wasTaken ? pollNs : nextPollNs;
            return;
        }
        ownership.onBeginning(started.series, first.index());
        try {
            resumeAt(started, first);
        } catch (IOException e) {
            log.abort();
            context.store().delete(started.series.groupPath(first.index()));
            throw e;
        }
        start.onChosen(started.series);
        choice.onStarted(started);
        newSeries.onAttempt(pollNs);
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
            boolean isMarkDue = !idleMarks.isPending() && (isFinishing || pollNs - nextIdleMarkNs >= 0);
            if (applied.index() == tip.index() && view.isCaughtUp() && isMarkDue) {
                idleMarks.propose(tail, view);
                nextIdleMarkNs = pollNs + IDLE_MARK * intervalNs;
                replaceRetiredTip(isWriter);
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

    /** An empty segment under the new key takes the place of the last one, which retention can then delete. */
    private void replaceRetiredTip(boolean isWriter) throws IOException {
        if (isWriter && tail.tip().hasState() && rotation.hasRetiredTip(tail)) {
            Point later = tail.tip().at(tail.tip().timeMs() + 1);
            log.begin(tail, later, later);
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

    private void deleteOldFiles(boolean isWriter, long nowMs) {
        try {
            retention.deletePartials(tail, snapshots.partialPath(), nowMs);
            if (isWriter) {
                retention.deleteExpired(tail, nowMs);
                retention.deleteIdleMarks(tail, nowMs); // last, so that an unreadable mark does not keep the rest
            }
            problems.onSuccess(Activity.RETENTION);
        } catch (IOException | UnavailableException e) {
            problems.onFailure(Activity.RETENTION, e, pollNs);
        }
    }

    /** A failure here does not hold up the log. */
    private void considerSnapshot(boolean isWriter, NodeView view) {
        try {
            boolean isOwn = needsOwnSnapshot();
            boolean isBroken = isOwn || !tail.isRestorable();
            boolean isRoutine = !isBroken && schedule.isRoutineDue(tail, view.timeMs());
            boolean isRetired = !isBroken && !isRoutine && rotation.hasRetiredSnapshot(tail);
            boolean isRepair = !isRoutine || schedule.hasLostLast(tail);
            if (!isBroken && !isRoutine && !isRetired) {
                problems.onSuccess(Activity.SNAPSHOT);
            } else if ((isWriter || isOwn)
                    && !snapshots.isBusy()
                    && schedule.allows(isRepair, pollNs)
                    // A lagging member's snapshot might not reach the log that others have written.
                    && view.applied().index() >= tail.tip().index()) {
                schedule.onBegun(isRepair, clock.nanoTime());
                snapshots.begin(tail.series, resumedIndex, view.timeMs(), isRetired ? tail.snapshot() : null);
            }
        } catch (IOException e) {
            onSnapshotFailed(e);
        } catch (UnavailableException e) {
            problems.onFailure(Activity.SNAPSHOT, e, pollNs);
        }
    }

    /** Other members do not know of these reasons, so this one takes the snapshot even if another writes the log. */
    private boolean needsOwnSnapshot() {
        BackupFile last = tail.snapshot();
        return verifier.isChainBroken() || (last != null && last.index() < snapshotWantedFrom);
    }

    private void onSnapshotPublished(BackupFile published) {
        tail.onWritten(published);
        rotation.onSnapshotWritten();
        problems.onSuccess(Activity.SNAPSHOT);
        nextPollNs = clock.nanoTime();
        schedule.onPublished(published, nextPollNs);
    }

    private void onSnapshotFailed(Exception failure) {
        long nowNs = clock.nanoTime();
        schedule.onFailed(nowNs);
        problems.onFailure(Activity.SNAPSHOT, failure, nowNs);
    }

    private void onVerified(BackupFile snapshot) {
        schedule.onVerified(snapshot);
        newSeries.reset();
    }
}
