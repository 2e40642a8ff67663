package io.stele.backup.agent;

import io.stele.backup.BackupException;
import io.stele.backup.BackupFile;
import io.stele.backup.IoFailures;
import io.stele.backup.SegmentIndex;
import io.stele.backup.agent.BackupProblems.Activity;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.agrona.concurrent.NanoClock;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads back what a restore of the newest state would read: the newest snapshot and the log after it. It checks all
 * checksums, and that each file begins with the digest with which the one before ends. It does not replay the log,
 * which would need room for a second copy of the data.
 *
 * <p>Each step waits for the node's background budget. Between two passes it rests in proportion to what it has read,
 * because an object store charges for bytes and requests.
 *
 * <p>Only bytes that fail a check make a file damaged. One that is not delivered is tried again, ever more rarely, and
 * the backup counts as failing until a whole pass succeeds.
 */
final class Verifier {
    private static final Logger LOG = LoggerFactory.getLogger(Verifier.class);

    /** In intervals: the shortest rest, and the time between two checks of the snapshot's length. */
    private static final int REST_MIN = 300;

    /** In intervals. */
    private static final int REST_PER_FILE = 10;

    private static final int BYTES_PER_INTERVAL = 16 * 1024;
    private static final long REST_MS_MAX = TimeUnit.HOURS.toMillis(24);

    private static final long RETRY_PAUSE_NS_MAX = TimeUnit.MINUTES.toNanos(10);

    private final AgentContext context;
    private final BackupSource feed;
    private final BackupProblems problems;
    private final NanoClock clock;
    private final long intervalNs;
    private final Consumer<BackupFile> onPassed;
    private final Backoff retries;
    private final Backoff wantedRetries;
    private SeriesTail tail;
    private FileCheck check;
    private FileCheck retry;
    private SegmentIndex segments;

    /** Where the pass under way ends; -1 if only a snapshot is being read, for {@link Retention}. */
    private long endIndex;

    private long restIntervals;
    private long nextPassNs;
    private long nextLengthCheckNs;
    private BackupFile passSnapshot;
    private BackupFile wanted;
    private BackupFile verified;
    private BackupFile damaged;
    private BackupFile undelivered;
    private BackupFile undeliveredWanted;
    private Exception wantedFailure;

    Verifier(
            AgentContext context,
            BackupSource feed,
            BackupProblems problems,
            NanoClock clock,
            Consumer<BackupFile> onPassed) {
        this.context = context;
        this.feed = feed;
        this.problems = problems;
        this.clock = clock;
        intervalNs = TimeUnit.MILLISECONDS.toNanos(context.intervalMs());
        this.onPassed = onPassed;
        retries = new Backoff(intervalNs / 2, RETRY_PAUSE_NS_MAX);
        wantedRetries = new Backoff(intervalNs / 2, RETRY_PAUSE_NS_MAX);
    }

    /** Starts over with another series, or with none. */
    void adopt(SeriesTail chosen) {
        abort();
        tail = chosen;
        retry = null;
        retries.reset();
        passSnapshot = null;
        wanted = null;
        verified = null;
        damaged = null;
        nextPassNs = clock.nanoTime();
        nextLengthCheckNs = nextPassNs + REST_MIN * intervalNs;
        feed.progress().verifiedTimeMs = 0;
        problems.onSuccess(Activity.VERIFICATION);
    }

    /** Forgets what has been read, because a key that it needed may be gone. */
    void verifyAgain() {
        abort();
        retry = null;
        verified = null;
        passSnapshot = null;
    }

    /** Whether a damaged file lies between the newest snapshot and the end of the log. */
    boolean isChainBroken() {
        return damaged != null && (tail.snapshot() == null || tail.snapshot().index() < damaged.index());
    }

    /** The snapshot that was last read whole; null if there is none. */
    BackupFile verifiedSnapshot() {
        return verified;
    }

    /** Asks for a snapshot to be read. Throws for as long as the destination does not deliver it. */
    void request(BackupFile snapshot) throws IOException {
        wanted = check != null && check.file.equals(snapshot) ? null : snapshot;
        if (snapshot.equals(undeliveredWanted)) {
            throw new IOException("old files cannot expire: " + IoFailures.describe(wantedFailure), wantedFailure);
        }
    }

    /** The last check of a verified snapshot before older files are deleted. */
    void requireLength(BackupFile snapshot) throws IOException {
        try {
            FileCheck.requireLength(tail.series, snapshot);
        } catch (BackupException e) {
            IOException failure = new IOException(e.getMessage(), e);
            onDamaged(snapshot, failure);
            throw failure;
        }
    }

    /** Begins what is due. Call it after the series has been listed. */
    void onPoll(long nowNs) {
        BackupFile newest = tail.snapshot();
        if (feed.verifyCall().isOpen() || !tail.isRestorable() || isChainBroken()) {
            return;
        }
        boolean isNew = !newest.equals(passSnapshot);
        if (!isNew && !retries.allows(nowNs)) {
            return;
        }
        check = isNew ? null : retry; // a pass continues with the file that was not delivered
        retry = null;
        if (check != null) {
            awaitBudget(0);
            return;
        }
        boolean isPassDue = nowNs - nextPassNs >= 0 || isNew;
        if (wanted != null && wantedRetries.allows(nowNs) && (!isPassDue || endIndex >= 0)) { // they take turns
            begin(wanted, -1);
            wanted = null;
        } else if (isPassDue) {
            passSnapshot = newest;
            restIntervals = 0;
            segments = new SegmentIndex(tail.series, tail.groupsSinceSnapshot());
            begin(newest, tail.tip().index());
        } else if (nowNs - nextLengthCheckNs >= 0) {
            nextLengthCheckNs = nowNs + REST_MIN * intervalNs;
            attempt(newest, () -> FileCheck.requireLength(tail.series, newest));
        }
    }

    /** Takes a step, if the node has allowed one. */
    int doWork() {
        try {
            return feed.verifyCall().resume() ? 1 : 0;
        } catch (IOException e) {
            throw new AssertionError("each step handles its failures", e);
        }
    }

    void abort() {
        if (check == null) {
            return;
        }
        try {
            check.close();
        } catch (IOException | BackupException e) {
            LOG.debug("backup: cannot close {}: {}", check.file.path(), IoFailures.describe(e));
        }
        check = null;
    }

    private void begin(BackupFile snapshot, long lastIndex) {
        check = new FileCheck(tail.series, snapshot, null);
        endIndex = lastIndex;
        awaitBudget(0);
    }

    private void awaitBudget(long stepNs) {
        feed.verifyCall().send(() -> feed.chargeVerification(stepNs), allowed -> {
            long beginNs = clock.nanoTime();
            if (check != null) {
                attempt(check.file, this::step);
            }
            if (check != null) {
                awaitBudget(clock.nanoTime() - beginNs);
            }
        });
    }

    private void step() throws IOException {
        if (check.step()) {
            return;
        }
        BackupFile file = check.file;
        abort();
        verified = file.isSnapshot() ? file : verified;
        wanted = file.equals(wanted) ? null : wanted;
        if (endIndex < 0 || file.equals(undeliveredWanted)) {
            undeliveredWanted = null;
            wantedRetries.reset();
        }
        if (file.equals(undelivered)) {
            undelivered = null;
            retries.reset();
        }
        if (endIndex < 0) {
            return;
        }
        restIntervals += REST_PER_FILE + file.length() / BYTES_PER_INTERVAL;
        if (file.index() >= endIndex) {
            onPassed();
            return;
        }
        BackupFile next = segments.after(file.index()).stream()
                .filter(segment -> !tail.isDamaged(segment))
                .findFirst()
                .orElseThrow(() -> new NoSuchFileException("the segment after " + file.path()));
        check = new FileCheck(tail.series, next, file);
    }

    private void onPassed() {
        long restMs = Math.min(REST_MS_MAX, Math.max(REST_MIN, restIntervals) * context.intervalMs());
        nextPassNs = clock.nanoTime() + TimeUnit.MILLISECONDS.toNanos(restMs);
        damaged = null;
        feed.progress().verifiedTimeMs = context.wallClock().time();
        problems.onSuccess(Activity.VERIFICATION);
        onPassed.accept(passSnapshot);
    }

    @FunctionalInterface
    private interface Read {
        void run() throws IOException;
    }

    private void attempt(BackupFile file, Read read) {
        try {
            read.run();
            return;
        } catch (NoSuchFileException e) {
            tail.rescan(); // it has expired, or the scan finds the chain broken
        } catch (BackupException e) {
            onDamaged(file, new IOException(e.getMessage(), e));
        } catch (IOException | RuntimeException e) {
            if (check != null && endIndex < 0) {
                undeliveredWanted = file;
                wantedFailure = e;
                wantedRetries.onAttempt(clock.nanoTime());
                abort();
                return;
            }
            undelivered = file;
            retry = check == null ? null : check.again();
            retries.onAttempt(clock.nanoTime());
            problems.onFailure(Activity.VERIFICATION, e, clock.nanoTime());
        }
        abort();
        nextPassNs = clock.nanoTime(); // only a whole pass ends the problem
    }

    private void onDamaged(BackupFile file, Exception failure) {
        verified = file.equals(verified) ? null : verified;
        passSnapshot = null;
        wanted = null;
        damaged = damaged == null || file.index() > damaged.index() ? file : damaged;
        if (file.isSnapshot()) {
            tail.passOver(file);
        }
        feed.progress().damagedCount.incrementAndGet();
        LOG.error(
                "backup: verification of {} failed: {}; unless a later snapshot exists, the member writes one",
                tail.series.store().describe(file.path()),
                IoFailures.describe(failure));
        problems.onFailure(Activity.VERIFICATION, failure, clock.nanoTime());
    }
}
