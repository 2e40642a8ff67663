package io.stele.backup.restore;

import io.stele.backup.BackupFile;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/**
 * The series that record one history of one cluster, for example one from each member's directory.
 *
 * @param series the one that reaches furthest first
 */
public record History(List<SeriesContent> series) {
    /** Restorable states without a gap, from one or more spans. */
    public record Range(BackupFile first, BackupFile last, long endTimeMs) {}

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

    /** The spans of all series, by their beginning. */
    public List<Span> spans() {
        return series.stream()
                .flatMap(content -> content.spans().stream())
                .sorted(Comparator.comparingLong(span -> span.first().index()))
                .toList();
    }

    public List<Range> ranges() {
        List<Range> ranges = new ArrayList<>();
        for (Span span : spans()) {
            Range range = ranges.isEmpty() ? null : ranges.get(ranges.size() - 1);
            if (range == null || span.first().index() > range.last.index() + 1) {
                ranges.add(new Range(span.first(), span.last(), span.endTimeMs()));
            } else if (span.last().index() >= range.last.index()) {
                long endTimeMs = Math.max(range.endTimeMs, span.endTimeMs());
                ranges.set(ranges.size() - 1, new Range(range.first, span.last(), endTimeMs));
            }
        }
        return ranges;
    }

    /** The gap after each range, except after a last one that no file goes beyond. */
    public List<Gap> gaps() {
        List<Range> ranges = ranges();
        List<Gap> gaps = new ArrayList<>();
        for (int i = 0; i < ranges.size(); i++) {
            BackupFile last = ranges.get(i).last;
            if (i + 1 < ranges.size()) {
                gaps.add(new Gap(last, ranges.get(i + 1).first));
            } else if (series.stream().anyMatch(content -> content.reachedIndex() > last.index())) {
                gaps.add(new Gap(last, null));
            }
        }
        return gaps;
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
}
