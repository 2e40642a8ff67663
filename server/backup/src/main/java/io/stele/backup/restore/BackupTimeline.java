package io.stele.backup.restore;

import io.stele.backup.BackupException;
import io.stele.backup.BackupFile;
import io.stele.backup.Point;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * The series that record one timeline of one cluster, for example one from each member's directory. What one of them
 * lacks may come from another.
 */
public final class BackupTimeline {
    /** Restorable states without a gap, from one or more spans. */
    public record Range(BackupFile first, BackupFile last, long endTimeMs) {}

    private final List<SeriesContent> series;
    private final Reading reading;
    private final List<Span> spans = new ArrayList<>();

    BackupTimeline(List<SeriesContent> series, Reading reading) {
        this.series = List.copyOf(series);
        this.reading = reading;
        List<SeriesContent.Run> runs = series.stream()
                .flatMap(content -> content.runs().stream())
                .sorted(Comparator.comparingLong(SeriesContent.Run::afterIndex))
                .toList();
        series.stream()
                .flatMap(content -> content.snapshots().stream())
                .filter(snapshot -> reading.problemOf(snapshot) == null)
                .sorted(Comparator.comparingLong(BackupFile::index).thenComparingLong(BackupFile::timeMs))
                .forEach(snapshot -> add(snapshot, runs));
    }

    /** The one that reaches furthest first. */
    public List<SeriesContent> series() {
        return series;
    }

    /** The name of its oldest series. */
    public String name() {
        return series.stream()
                .map(content -> content.series().name())
                .min(Comparator.naturalOrder())
                .orElseThrow();
    }

    public long clusterId() {
        return series.get(0).series().clusterId();
    }

    /** In log order. */
    public List<Span> spans() {
        return spans;
    }

    public List<Range> ranges() {
        List<Range> ranges = new ArrayList<>();
        for (Span span : spans) {
            Range range = ranges.isEmpty() ? null : ranges.get(ranges.size() - 1);
            if (range == null || span.first().index() > range.last.index() + 1) {
                ranges.add(new Range(span.first(), span.last(), span.endTimeMs()));
            } else {
                ranges.set(ranges.size() - 1, new Range(range.first, span.last(), span.endTimeMs()));
            }
        }
        return ranges;
    }

    /**
     * The gap after each range that the log goes beyond. A snapshot that is ahead of the whole log makes no gap: the
     * members had not written that log yet when the directory was listed or copied.
     */
    public List<Gap> gaps() {
        List<Range> ranges = ranges();
        long loggedIndex = series.stream()
                .flatMap(content -> content.runs().stream())
                .mapToLong(run -> run.last().index())
                .max()
                .orElse(-1);
        List<Gap> gaps = new ArrayList<>();
        for (int i = 0; i < ranges.size() && ranges.get(i).last.index() < loggedIndex; i++) {
            gaps.add(new Gap(ranges.get(i).last, i + 1 < ranges.size() ? ranges.get(i + 1).first : null));
        }
        return gaps;
    }

    /**
     * A warning if an idle mark shows that the cluster went beyond all files. A copy of a live directory is like that,
     * because the marks are replaced while it is made.
     */
    public Optional<String> shortfall() {
        BackupFile last = last();
        return series.stream()
                .flatMap(content -> content.idleMarks().stream())
                .filter(mark -> mark.index() > last.index())
                .max(Comparator.comparingLong(Point::index))
                .map(mark -> "the backup ends at revision " + last.revision() + " (" + Times.format(last.timeMs())
                        + ", log index " + last.index() + "), but the cluster had reached revision " + mark.revision()
                        + " (log index " + mark.index() + ") by " + Times.format(mark.timeMs())
                        + "; if this is a copy, copy the directory again");
    }

    /** One line for messages. */
    public String summary() {
        List<Range> ranges = ranges();
        if (ranges.isEmpty()) {
            return "no snapshot";
        }
        BackupFile first = ranges.get(0).first;
        Range last = ranges.get(ranges.size() - 1);
        return "revisions " + first.revision() + " to " + last.last.revision() + ", " + Times.format(first.timeMs())
                + " to " + Times.format(last.endTimeMs);
    }

    /** The file that reaches furthest, whether or not it can be restored. */
    BackupFile last() {
        return series.get(0).last();
    }

    Reading reading() {
        return reading;
    }

    LogCursor logAfter(long index) {
        return new LogCursor(series, reading, index);
    }

    /** Lists its series again, without the snapshots that have been set aside. */
    BackupTimeline relisted() throws IOException {
        List<SeriesContent> contents = Catalog.contents(
                series.stream().map(content -> content.series().name()).toList(), reading);
        if (contents.isEmpty()) {
            throw new BackupException(reading.store.describe(name()) + " has been deleted");
        }
        return new BackupTimeline(contents, reading);
    }

    private void add(BackupFile snapshot, List<SeriesContent.Run> runs) {
        Span previous = spans.isEmpty() ? null : spans.get(spans.size() - 1);
        if (previous != null && snapshot.index() <= previous.last().index()) {
            previous.snapshots().add(snapshot);
            return;
        }
        BackupFile end = snapshot;
        for (SeriesContent.Run run : runs) {
            if (run.afterIndex() <= end.index() && run.last().index() > end.index()) {
                end = run.last();
            }
        }
        long endTimeMs = end.timeMs();
        for (SeriesContent content : series) {
            for (Point mark : content.idleMarks()) {
                endTimeMs = end.endsAt(mark) ? Math.max(endTimeMs, mark.timeMs()) : endTimeMs;
            }
        }
        spans.add(new Span(new ArrayList<>(List.of(snapshot)), end, endTimeMs));
    }
}
