package io.stele.backup.restore;

import io.stele.backup.BackupException;
import io.stele.backup.BackupFile;
import io.stele.backup.IoFailures;
import io.stele.backup.SegmentReader;
import io.stele.backup.Series;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/** Proves that a history can be restored: reads every file, and replays from each snapshot to the next. */
public final class Verification {
    private final Progress progress;
    private final Consumer<Replay> run;
    private final List<String> problems = new ArrayList<>();

    /** {@code run} loads a replay into an empty store, which it then discards. */
    public Verification(Progress progress, Consumer<Replay> run) {
        this.progress = progress;
        this.run = run;
    }

    /** One line for each gap and each bad file; none if all is well. */
    public List<String> problemsOf(History history) throws IOException {
        problems.clear();
        if (history.spans().isEmpty()) {
            problems.add(history.name() + " has no snapshot, so nothing can be restored");
        }
        history.gaps().forEach(gap -> problems.add("gap: " + gap.describe()));
        for (SeriesContent content : history.series()) {
            List<String> damaged = readSegments(content);
            content.spans().forEach(span -> replay(span, damaged));
        }
        return List.copyOf(problems);
    }

    /** Also covers the segments that a replay passes over, because others overlap them. Returns the bad ones. */
    private List<String> readSegments(SeriesContent content) throws IOException {
        Series series = content.series();
        List<String> damaged = new ArrayList<>();
        long done = 0;
        for (long group : content.listing().groups()) {
            for (BackupFile file : series.segments(group)) {
                progress.report("reading the log", done++, content.segmentCount());
                String problem = problemOf(series, file);
                if (problem != null) {
                    problems.add(problem);
                    damaged.add(content.describe(file));
                }
            }
        }
        return damaged;
    }

    private static String problemOf(Series series, BackupFile file) {
        try (SegmentReader reader = new SegmentReader(series.store(), series.clusterId(), file)) {
            while (reader.next()) {
                // each chunk is verified
            }
            return null;
        } catch (BackupException e) {
            return e.getMessage();
        } catch (IOException e) {
            return "cannot read " + series.store().describe(file.path()) + ": " + IoFailures.describe(e);
        }
    }

    private void replay(Span span, List<String> damaged) {
        List<BackupFile> snapshots = span.snapshots();
        for (int i = 0; i < snapshots.size(); i++) {
            BackupFile end = i + 1 < snapshots.size() ? snapshots.get(i + 1) : span.last();
            Replay replay = new Replay(new Target(span, snapshots.get(i), end.index(), Target.ANY), progress);
            try {
                run.accept(replay);
                if (replay.result().digest() != end.digest() || replay.result().revision() != end.revision()) {
                    problems.add(span.series().describe(end) + " differs from the state that the log before it yields");
                }
            } catch (BackupException e) {
                if (damaged.stream().noneMatch(e.getMessage()::contains)) {
                    problems.add(e.getMessage());
                }
            }
        }
    }
}
