package io.stele.backup.restore;

import io.stele.backup.BackupException;
import io.stele.backup.BackupFile;
import io.stele.backup.Point;
import io.stele.backup.SegmentReader;
import io.stele.backup.Series;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/** What one series holds, judged by the names of its files. The segments are listed one group at a time. */
public final class SeriesContent {
    /** Segments that follow each other without a gap. */
    private record Run(long afterIndex, BackupFile last) {}

    private final Series series;
    private final Series.Listing listing;
    private final List<Span> spans = new ArrayList<>();
    private BackupFile last;
    private long reachedIndex;
    private long segmentCount;
    private long byteCount;
    private long cachedGroup = -1;
    private List<BackupFile> cachedSegments;

    /** {@code warnings} is told of the files that are ignored. */
    SeriesContent(Series series, Consumer<String> warnings) throws IOException {
        this.series = series;
        // Idle marks come first: on a live backup, they would otherwise be ahead of the segments that were listed.
        List<Point> idleMarks = readIdleMarks(series.list(), warnings);
        listing = series.list();
        List<String> unknown = new ArrayList<>(listing.unknown());
        List<Run> runs = readRuns(unknown);
        unknown.forEach(path -> warnings.accept(Catalog.ignoring(series.store(), path)));
        for (BackupFile snapshot : listing.snapshots()) {
            add(snapshot, runs, idleMarks);
            note(snapshot);
        }
        idleMarks.forEach(mark -> reachedIndex = Math.max(reachedIndex, mark.index()));
    }

    public Series series() {
        return series;
    }

    /** In log order. */
    public List<Span> spans() {
        return spans;
    }

    /** The file that reaches furthest; null if there is none. */
    public BackupFile last() {
        return last;
    }

    /** The highest index that any file knows of. */
    long reachedIndex() {
        return reachedIndex;
    }

    public int snapshotCount() {
        return listing.snapshots().size();
    }

    public long segmentCount() {
        return segmentCount;
    }

    public long byteCount() {
        return byteCount;
    }

    Series.Listing listing() {
        return listing;
    }

    String describe(BackupFile file) {
        return series.store().describe(file.path());
    }

    /** Of the segments with the entry after an index, the one that reaches furthest; null if there is none. */
    BackupFile segmentAfter(long index) throws IOException {
        if (listing.groups().isEmpty()) {
            return null;
        }
        int own = listing.groupAt(index);
        for (int position = own; position >= Math.max(0, own - 1); position--) {
            BackupFile best = null;
            for (BackupFile segment : segments(listing.groups().get(position))) {
                if (segment.afterIndex() <= index && segment.index() > (best == null ? index : best.index())) {
                    best = segment;
                }
            }
            if (best != null) {
                return best;
            }
        }
        return null;
    }

    /** Whether this series provably went through the state at which another file ends. */
    boolean passesThrough(BackupFile other) throws IOException {
        long index = other.index();
        List<BackupFile> files = new ArrayList<>(listing.snapshots());
        if (!listing.groups().isEmpty()) {
            files.addAll(segments(listing.groups().get(listing.groupAt(index))));
        }
        for (BackupFile file : files) {
            if (file.index() == index) {
                return file.revision() == other.revision() && file.digest() == other.digest();
            }
        }
        try (LogCursor cursor = new LogCursor(this, index - 1)) {
            SegmentReader entry = cursor.next();
            return entry != null && entry.revision() == other.revision() && entry.digest() == other.digest();
        }
    }

    private List<BackupFile> segments(long group) throws IOException {
        if (group != cachedGroup) {
            cachedSegments = series.segments(group);
            cachedGroup = group;
        }
        return cachedSegments;
    }

    private List<Point> readIdleMarks(Series.Listing first, Consumer<String> warnings) throws IOException {
        List<Point> marks = new ArrayList<>();
        for (String path : first.idleFiles()) {
            try {
                marks.add(SegmentReader.readPoint(series.store(), series.clusterId(), path));
            } catch (BackupException | NoSuchFileException e) {
                warnings.accept("ignoring an idle mark: " + e.getMessage());
            }
        }
        return marks;
    }

    private List<Run> readRuns(List<String> unknown) throws IOException {
        List<Run> runs = new ArrayList<>();
        for (long group : listing.groups()) {
            for (BackupFile segment : series.segments(group, unknown)) {
                note(segment);
                segmentCount++;
                Run run = runs.isEmpty() ? null : runs.get(runs.size() - 1);
                if (run == null || segment.afterIndex() > run.last.index()) {
                    runs.add(new Run(segment.afterIndex(), segment));
                } else if (segment.index() > run.last.index()) {
                    runs.set(runs.size() - 1, new Run(Math.min(run.afterIndex, segment.afterIndex()), segment));
                }
            }
        }
        return runs;
    }

    private void note(BackupFile file) {
        byteCount += file.length();
        if (last == null || file.index() > last.index()) {
            last = file;
            reachedIndex = file.index();
        }
    }

    private void add(BackupFile snapshot, List<Run> runs, List<Point> idleMarks) {
        Span previous = spans.isEmpty() ? null : spans.get(spans.size() - 1);
        if (previous != null && snapshot.index() <= previous.last().index()) {
            previous.snapshots().add(snapshot);
            return;
        }
        BackupFile end = snapshot;
        for (Run run : runs) {
            if (run.afterIndex <= end.index() && run.last.index() > end.index()) {
                end = run.last;
            }
        }
        long endTimeMs = end.timeMs();
        for (Point mark : idleMarks) {
            endTimeMs = end.endsAt(mark) ? Math.max(endTimeMs, mark.timeMs()) : endTimeMs;
        }
        spans.add(new Span(this, new ArrayList<>(List.of(snapshot)), end, endTimeMs));
    }
}
