package io.stele.backup.restore;

import io.stele.backup.BackupException;
import io.stele.backup.BackupFile;
import io.stele.backup.IoFailures;
import io.stele.backup.MissingKeyException;
import io.stele.backup.Point;
import io.stele.backup.SegmentIndex;
import io.stele.backup.SegmentReader;
import io.stele.backup.Series;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.util.ArrayList;
import java.util.List;

/** What one series holds, judged by the names of its files. The segments are listed one group at a time. */
public final class SeriesContent {
    /** Segments that follow each other without a gap. */
    record Run(long afterIndex, BackupFile last) {}

    private final Series series;
    private final Reading reading;
    private final Series.Listing listing;
    private final List<BackupFile> snapshots;
    private final List<Point> idleMarks;
    private final List<Run> runs = new ArrayList<>();
    private final SegmentIndex segments;
    private boolean hasUnreadableIdleMark;
    private BackupFile last;
    private long segmentCount;
    private long byteCount;

    /**
     * The order suits a backup that members are writing to. Idle marks are read before the log, which they must not be
     * ahead of. Snapshots are listed after it: retention deletes a snapshot before its log.
     */
    SeriesContent(Series series, Reading reading) throws IOException {
        this.series = series;
        this.reading = reading;
        idleMarks = readIdleMarks(series.list());
        listing = series.list();
        segments = new SegmentIndex(series, listing.groups());
        List<String> unknown = new ArrayList<>(listing.unknown());
        segments.forEach(unknown, this::addSegment);
        snapshots = series.list().snapshots();
        snapshots.forEach(this::note);
        unknown.forEach(reading::warnOfForeign);
    }

    public Series series() {
        return series;
    }

    /** What can be restored from this series alone, in log order. */
    public List<Span> spans() {
        return new BackupTimeline(List.of(this), reading).spans();
    }

    /** The file that reaches furthest; null if there is none. */
    public BackupFile last() {
        return last;
    }

    /** The newest time in its files and readable idle marks. */
    public long lastWrittenMs() {
        return idleMarks.stream().mapToLong(Point::timeMs).reduce(last.timeMs(), Math::max);
    }

    /** If so, a member may have written to it after {@link #lastWrittenMs}. */
    public boolean hasUnreadableIdleMark() {
        return hasUnreadableIdleMark;
    }

    public int snapshotCount() {
        return snapshots.size();
    }

    public long segmentCount() {
        return segmentCount;
    }

    public long byteCount() {
        return byteCount;
    }

    public List<BackupFile> snapshots() {
        return snapshots;
    }

    List<Long> groups() {
        return listing.groups();
    }

    List<Point> idleMarks() {
        return idleMarks;
    }

    /** In log order. */
    List<Run> runs() {
        return runs;
    }

    /** The segments that begin at an index, hold it or end there, the one that reaches furthest first. */
    List<BackupFile> segmentsAround(long index) throws IOException {
        boolean isLogged = runs.stream().anyMatch(run -> run.afterIndex <= index && index <= run.last.index());
        return isLogged ? segments.around(index) : List.of();
    }

    private List<Point> readIdleMarks(Series.Listing first) throws IOException {
        List<Point> marks = new ArrayList<>();
        for (String path : first.idleFiles()) {
            try {
                marks.add(SegmentReader.readPoint(series.store(), series.clusterId(), path));
            } catch (BackupException | MissingKeyException | NoSuchFileException e) {
                hasUnreadableIdleMark |= !(e instanceof NoSuchFileException);
                reading.warn("ignoring an idle mark: " + IoFailures.describe(e));
            }
        }
        return marks;
    }

    private void addSegment(BackupFile segment) {
        segmentCount++;
        if (segment.revision() == 0) {
            return; // it only marks where the log resumes, at a state that the member no longer knew
        }
        note(segment);
        // Groups overlap, so the segment may belong before the last run, and may join several.
        int position = runs.size();
        while (position > 0 && runs.get(position - 1).afterIndex > segment.index()) {
            position--;
        }
        Run joined = new Run(segment.afterIndex(), segment);
        while (position > 0 && runs.get(position - 1).last.index() >= joined.afterIndex) {
            Run run = runs.remove(--position);
            joined = new Run(
                    Math.min(run.afterIndex, joined.afterIndex),
                    joined.last.index() > run.last.index() ? joined.last : run.last);
        }
        runs.add(position, joined);
    }

    private void note(BackupFile file) {
        byteCount += file.length();
        if (last == null || file.index() > last.index()) {
            last = file;
        }
    }
}
