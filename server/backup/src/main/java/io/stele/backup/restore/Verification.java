package io.stele.backup.restore;

import io.stele.backup.BackupException;
import io.stele.backup.BackupFile;
import io.stele.backup.IoFailures;
import io.stele.backup.SegmentReader;
import io.stele.backup.Series;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;

/** Proves that a timeline can be restored: reads every file, and replays from each snapshot to the next. */
public final class Verification {
    private static final int ATTEMPTS_MAX = 20;

    private final Progress progress;
    private final Consumer<Replay> run;
    private final List<String> problems = new ArrayList<>();
    private final Set<BackupFile> damaged = new HashSet<>();

    /** {@code run} loads a replay into an empty store, which it then discards. */
    public Verification(Progress progress, Consumer<Replay> run) {
        this.progress = progress;
        this.run = run;
    }

    /** One line for each gap and each bad file; none if all is well. Files that expire meanwhile are no problem. */
    public List<String> problemsOf(BackupTimeline listed) throws IOException {
        BackupTimeline timeline = listed;
        for (int count = 0; count < ATTEMPTS_MAX; count++) {
            if (check(timeline)) {
                return List.copyOf(problems);
            }
            timeline = timeline.relisted();
        }
        return List.of("the snapshots of " + timeline.name() + " expire faster than they can be verified");
    }

    /** Returns false if nothing was left to replay. */
    private boolean check(BackupTimeline timeline) throws IOException {
        problems.clear();
        damaged.clear();
        if (timeline.spans().isEmpty()) {
            problems.add(timeline.name() + " has no snapshot, so nothing can be restored");
        }
        timeline.gaps().forEach(gap -> problems.add("gap: " + gap.describe()));
        for (SeriesContent content : timeline.series()) {
            readSegments(content);
        }
        boolean isChecked = timeline.spans().isEmpty();
        for (Span span : timeline.spans()) {
            List<BackupFile> snapshots = span.snapshots();
            for (int i = 0; i < snapshots.size(); i++) {
                isChecked |= replay(
                        timeline, snapshots.get(i), i + 1 < snapshots.size() ? snapshots.get(i + 1) : span.last());
            }
        }
        return isChecked;
    }

    /** Also covers the segments that a replay passes over, because others overlap them. */
    private void readSegments(SeriesContent content) throws IOException {
        Series series = content.series();
        BackupFile previous = null;
        long done = 0;
        for (long group : content.groups()) {
            for (BackupFile file : series.segments(group)) {
                progress.report("reading the log", done++, content.segmentCount());
                String problem = problemOf(series, file, previous);
                previous = problem == null ? file : null;
                if (problem != null) {
                    problems.add(problem);
                    damaged.add(file);
                }
            }
        }
    }

    private static String problemOf(Series series, BackupFile file, BackupFile previous) {
        String name = series.store().describe(file.path());
        try (SegmentReader reader = new SegmentReader(series.store(), series.clusterId(), file)) {
            do {
                if (previous != null && reader.contradicts(previous)) {
                    return name + " does not continue the files before it; one of them is from another timeline";
                }
            } while (reader.next());
            return null;
        } catch (BackupException e) {
            return e.getMessage();
        } catch (NoSuchFileException e) {
            return null; // the replay misses it, unless it has expired
        } catch (IOException e) {
            return "cannot read " + name + ": " + IoFailures.describe(e);
        }
    }

    /** Returns false if the snapshot has expired. */
    private boolean replay(BackupTimeline timeline, BackupFile snapshot, BackupFile end) throws IOException {
        Replay replay = new Replay(new Target(timeline, snapshot, end.index(), Target.ANY), progress);
        try {
            run.accept(replay);
            if (replay.result().digest() != end.digest() || replay.result().revision() != end.revision()) {
                problems.add(
                        timeline.reading().describe(end) + " differs from the state that the log before it yields");
            }
        } catch (BackupException e) {
            if (isGone(timeline, snapshot)) {
                return false;
            }
            if (!(e instanceof UnusableFileException unusable && damaged.contains(unusable.file()))) {
                problems.add(e.getMessage());
            }
        }
        return true;
    }

    private static boolean isGone(BackupTimeline timeline, BackupFile snapshot) throws IOException {
        try {
            return !timeline.reading().store.list(snapshot.directory()).contains(snapshot.name());
        } catch (NoSuchFileException e) {
            return true;
        }
    }
}
