package io.stele.backup.restore;

import io.stele.backup.BackupException;
import io.stele.backup.BackupFile;
import io.stele.backup.SegmentReader;
import java.io.IOException;
import java.util.Comparator;
import java.util.List;
import java.util.function.Predicate;

/**
 * Where a replay begins and ends. The factories throw a {@link BackupException} that says why a state is not there.
 *
 * @param index the last entry to apply, unless the revision ends the replay earlier
 * @param revision no entry that goes beyond this revision is applied
 */
public record Target(Span span, BackupFile snapshot, long index, long revision) {
    static final long ANY = Long.MAX_VALUE;

    /** The newest state; refused if the cluster is known to have gone further. */
    public static Target latest(History history) {
        List<History.Range> ranges = history.ranges();
        List<Gap> gaps = history.gaps();
        if (ranges.isEmpty() || gaps.size() == ranges.size()) {
            throw missing(history, "the newest state", gap -> gap.before() == null);
        }
        return atIndex(history, ranges.get(ranges.size() - 1).last().index());
    }

    /** The state after a log entry. */
    public static Target atIndex(History history, long index) {
        Span span = furthest(
                history,
                each -> each.first().index() <= index && index <= each.last().index());
        if (span == null) {
            throw missing(
                    history,
                    "log index " + index,
                    gap -> gap.after().index() < index
                            && (gap.before() == null || index < gap.before().index()));
        }
        return new Target(span, newest(span, snapshot -> snapshot.index() <= index), index, ANY);
    }

    /** The last state with this revision: it includes the changes to leases, users and indexes before the next one. */
    public static Target atRevision(History history, long revision) {
        Span span = furthest(
                history,
                each -> each.first().revision() <= revision
                        && revision <= each.last().revision());
        if (span == null) {
            throw missing(
                    history,
                    "revision " + revision,
                    gap -> gap.after().revision() < revision
                            && (gap.before() == null || revision < gap.before().revision()));
        }
        BackupFile snapshot = newest(span, each -> each.revision() <= revision);
        return new Target(span, snapshot, span.last().index(), revision);
    }

    /** The last state that some member had applied by this time. */
    public static Target atTime(History history, long timeMs) throws IOException {
        long index = -1;
        for (Span span : history.spans()) {
            if (span.first().timeMs() <= timeMs && timeMs <= span.endTimeMs()) {
                index = Math.max(index, indexAt(span, timeMs));
            }
        }
        if (index < 0) {
            throw missing(
                    history,
                    "the time " + Times.format(timeMs),
                    gap -> gap.after().timeMs() < timeMs
                            && (gap.before() == null || timeMs < gap.before().timeMs()));
        }
        return atIndex(history, index);
    }

    /** Skips whole segments by their names, and then reads entries up to the first one that is too late. */
    static long indexAt(Span span, long timeMs) throws IOException {
        long index = newest(span, snapshot -> snapshot.timeMs() <= timeMs).index();
        BackupFile segment = span.series().segmentAfter(index);
        while (segment != null && segment.timeMs() <= timeMs) {
            index = segment.index();
            segment = span.series().segmentAfter(index);
        }
        try (LogCursor cursor = new LogCursor(span.series(), index)) {
            for (SegmentReader entry = cursor.next();
                    entry != null && entry.timeMs() <= timeMs;
                    entry = cursor.next()) {
                index = entry.index();
            }
        }
        return Math.min(index, span.last().index());
    }

    private static Span furthest(History history, Predicate<Span> covers) {
        return history.spans().stream()
                .filter(covers)
                .max(Comparator.comparingLong(span -> span.last().index()))
                .orElse(null);
    }

    /** The newest snapshot that is early enough, or else the first. */
    static BackupFile newest(Span span, Predicate<BackupFile> isEarlyEnough) {
        return span.snapshots().stream().filter(isEarlyEnough).reduce(span.first(), (older, newer) -> newer);
    }

    private static BackupException missing(History history, String what, Predicate<Gap> hides) {
        return new BackupException(history.gaps().stream()
                .filter(hides)
                .map(gap -> what + " is in a gap of the backup: " + gap.describe())
                .findFirst()
                .orElse(what + " is not in the backup, which holds " + history.summary()));
    }
}
