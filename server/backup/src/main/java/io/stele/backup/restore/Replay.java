package io.stele.backup.restore;

import io.stele.backup.BackupException;
import io.stele.backup.BackupFile;
import io.stele.backup.IoFailures;
import io.stele.backup.SegmentDescriptor;
import io.stele.backup.SegmentReader;
import io.stele.backup.UnavailableException;
import io.stele.backup.snapshot.RestoreSource;
import io.stele.backup.snapshot.SteleSnapshotSource;
import io.stele.index.AbsentKeyIndex;
import io.stele.machine.StateMachine;
import io.stele.machine.kv.ChangeListener;
import io.stele.machine.record.MachineLimits;
import io.stele.machine.request.RequestType;
import io.stele.machine.request.Trait;
import io.stele.protocol.snapshot.SnapshotException;
import io.stele.protocol.snapshot.SnapshotReader;
import io.stele.storage.page.PageStore;
import java.io.IOException;
import java.io.InputStream;

/**
 * Loads a backup's snapshot and applies the log after it with the state machine that members run. The state is compared
 * with the recorded digest after each entry.
 */
public final class Replay implements RestoreSource {
    private static final int SWEPT_PER_ENTRY = 64;
    private static final int ENTRIES_PER_REPORT = 256;

    private final Target target;
    private final BackupTimeline timeline;
    private final Reading reading;
    private final Progress progress;
    private MachineLimits limits = new MachineLimits();
    private ChangeListener listener = ChangeListener.NONE;
    private StateMachine machine;
    private Result result;
    private long timeMs;

    /** The state that a replay has reached, and the time by which the cluster had reached it. */
    public record Result(long index, long term, long revision, long digest, long timeMs) {}

    public Replay(Target target, Progress progress) {
        this.target = target;
        this.progress = progress;
        timeline = target.timeline();
        reading = timeline.reading();
    }

    /** Sets the limits that the members ran with, if they are not those of a release. */
    public Replay limits(MachineLimits value) {
        limits = value;
        return this;
    }

    /** Sets the listener for the changes that the log makes. */
    Replay listener(ChangeListener value) {
        listener = value;
        return this;
    }

    /** The time of the entry that is being applied. */
    long timeMs() {
        return timeMs;
    }

    /** Available after {@link #load}. */
    public Result result() {
        return result;
    }

    /** Names the state and not the files, so that members may be restored from different directories. */
    @Override
    public String fingerprint() {
        return "backup/" + timeline.clusterId() + "/" + result.index + "/" + result.term + "/" + result.digest;
    }

    @Override
    public void load(PageStore store) {
        try {
            loadSnapshot(store);
            applyLog(store);
        } catch (IOException e) {
            throw new BackupException("cannot read the backup: " + IoFailures.describe(e), e);
        }
        result = new Result(
                machine.appliedIndex(), machine.appliedTerm(), machine.revision(), machine.digestLow(), timeMs);
    }

    private void loadSnapshot(PageStore store) {
        BackupFile file = target.snapshot();
        String description = reading.describe(file);
        try (InputStream in = reading.store.read(file.path(), 0);
                SnapshotReader reader = SnapshotReader.stream(description, in)) {
            SegmentDescriptor.requireCluster(reader.header().clusterId(), timeline.clusterId(), description);
            long total = reader.header().entryCount();
            new SteleSnapshotSource(reader).load(store, done -> progress.report("loading the snapshot", done, total));
        } catch (SnapshotException | BackupException | IOException e) {
            String message = IoFailures.describe(e);
            throw new UnusableFileException(
                    file, message.contains(description) ? message : description + ": " + message, e);
        } catch (UnavailableException e) {
            throw e.in(file);
        }
        machine = new StateMachine(store, new AbsentKeyIndex(), limits);
        machine.listener(listener);
        timeMs = file.timeMs();
        if (machine.appliedIndex() != file.index() || !isAt(file.revision(), file.digest())) {
            throw new UnusableFileException(file, description + " does not hold the state that its name says", null);
        }
    }

    private void applyLog(PageStore store) throws IOException {
        long from = machine.appliedIndex();
        try (LogCursor cursor = timeline.logAfter(from)) {
            while (machine.appliedIndex() < target.index()) {
                SegmentReader entry = next(cursor);
                if (machine.revision() == target.revision() && takesRevision(entry)) {
                    return;
                }
                apply(entry);
                if (machine.sweep().isCompacting()) {
                    machine.sweep().doBackgroundWork(SWEPT_PER_ENTRY);
                }
                while (store.wantsBackgroundWork()) {
                    store.doBackgroundWork();
                }
                if (entry.index() % ENTRIES_PER_REPORT == 0) {
                    report(entry.index() - from, target.index() - from);
                }
            }
        }
        if (target.revision() != Target.ANY && machine.revision() != target.revision()) {
            throw new BackupException("the log ends at revision " + machine.revision() + ", not " + target.revision());
        }
    }

    private void report(long doneEntries, long totalEntries) {
        long first = target.snapshot().revision();
        boolean isByRevision = target.revision() != Target.ANY;
        progress.report(
                "replaying the log",
                isByRevision ? machine.revision() - first : doneEntries,
                isByRevision ? target.revision() - first : totalEntries);
    }

    private SegmentReader next(LogCursor cursor) throws IOException {
        SegmentReader entry;
        try {
            entry = cursor.next();
        } catch (UnusableFileException e) {
            throw new UnusableFileException(e.file(), e.getMessage() + reached(), e);
        }
        if (entry == null) {
            BackupFile snapshot = target.snapshot();
            throw new UnusableFileException(
                    snapshot,
                    "log index " + (machine.appliedIndex() + 1) + " is missing after " + reading.describe(snapshot)
                            + reached(),
                    null);
        }
        return entry;
    }

    private String reached() {
        return "; the state before it is revision " + machine.revision() + " (--to-index " + machine.appliedIndex()
                + ")";
    }

    /** Without a recorded revision, any entry that can change keys counts. */
    private boolean takesRevision(SegmentReader entry) {
        if (entry.hasState()) {
            return entry.revision() > machine.revision();
        }
        if (entry.type() == StateMachine.NOOP || entry.type() == StateMachine.MEMBERSHIP) {
            return false;
        }
        RequestType type = RequestType.of(entry.buffer(), entry.offset());
        return type == null || type.has(Trait.TAKES_REVISION);
    }

    private void apply(SegmentReader entry) {
        boolean isFirst = entry.before().index() == machine.appliedIndex()
                && entry.before().hasState();
        if (isFirst && !isAt(entry.before().revision(), entry.before().digest())) {
            throw mismatch(entry);
        }
        timeMs = entry.timeMs();
        try {
            machine.apply(
                    entry.index(), entry.term(), entry.type(), entry.buffer(), entry.offset(), entry.length(), null);
        } catch (IllegalStateException e) {
            throw new UnusableFileException(
                    entry.file(),
                    reading.describe(entry.file()) + " does not continue the files before it: " + e.getMessage(),
                    null);
        }
        if (entry.hasState() && !isAt(entry.revision(), entry.digest())) {
            throw mismatch(entry);
        }
    }

    private boolean isAt(long revision, long digest) {
        return machine.revision() == revision && machine.digestLow() == digest;
    }

    private BackupException mismatch(SegmentReader entry) {
        return new UnusableFileException(
                entry.file(),
                reading.describe(entry.file()) + " does not continue the files before it: the digest"
                        + " differs at log index " + machine.appliedIndex() + "; one of them is from another timeline",
                null);
    }
}
