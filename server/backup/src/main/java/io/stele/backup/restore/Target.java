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
public record Target(BackupTimeline timeline, BackupFile snapshot, long index, long revision) {
    static final long ANY = Long.MAX_VALUE;

    /** The newest state; refused if a file goes further than the last range. */
    public static Target latest(BackupTimeline timeline) {
        List<Span> spans = timeline.spans();
        if (spans.isEmpty()
                || !spans.get(spans.size() - 1).holds(timeline.last().index())) {
            throw missing(timeline, "the newest state", gap -> gap.before() == null);
        }
        return atIndex(timeline, timeline.last().index());
    }

    /** The state after a log entry. */
    public static Target atIndex(BackupTimeline timeline, long index) {
        Span span = furthest(timeline, each -> each.holds(index));
        if (span == null) {
            throw missing(
                    timeline,
                    "log index " + index,
                    gap -> gap.after().index() < index
                            && (gap.before() == null || index < gap.before().index()));
        }
        return new Target(timeline, newest(span, snapshot -> snapshot.index() <= index), index, ANY);
    }

    /** The last state with this revision: it includes the changes to leases, users and indexes before the next one. */
    public static Target atRevision(BackupTimeline timeline, long revision) {
        Span span = furthest(
                timeline,
                each -> each.first().revision() <= revision
                        && revision <= each.last().revision());
        if (span == null) {
            throw missing(
                    timeline,
                    "revision " + revision,
                    gap -> gap.after().revision() < revision
                            && (gap.before() == null || revision < gap.before().revision()));
        }
        BackupFile snapshot = newest(span, each -> each.revision() <= revision);
        return new Target(timeline, snapshot, span.last().index(), revision);
    }

    /** The same state, from the files of another listing. */
    Target in(BackupTimeline relisted) {
        return revision == ANY ? atIndex(relisted, index) : atRevision(relisted, revision);
    }

    /** The last state that some member had applied by this time. */
    public static Target atTime(BackupTimeline timeline, long timeMs) throws IOException {
        long index = -1;
        for (Span span : timeline.spans()) {
            if (span.first().timeMs() <= timeMs && timeMs <= span.endTimeMs()) {
                index = Math.max(index, indexAt(timeline, span, timeMs));
            }
        }
        if (index < 0) {
            throw missing(
                    timeline,
                    "the time " + Times.format(timeMs),
                    gap -> gap.after().timeMs() < timeMs
                            && (gap.before() == null || timeMs < gap.before().timeMs()));
        }
        return atIndex(timeline, index);
    }

    /**
     * Skips whole segments by their names, and then reads entries up to the first one that is too late. Members date an
     * entry differently, so each copy of it counts.
     */
    static long indexAt(BackupTimeline timeline, Span span, long timeMs) throws IOException {
        long index = newest(span, snapshot -> snapshot.timeMs() <= timeMs).index();
        for (long before = -1; before < index; ) {
            before = index;
            for (BackupFile segment : LogCursor.segmentsAfter(timeline.series(), before)) {
                index = segment.timeMs() <= timeMs ? Math.max(index, segment.index()) : index;
            }
            index = index > before ? index : readUntil(timeline, before, timeMs);
        }
        return Math.min(index, span.last().index());
    }

    private static long readUntil(BackupTimeline timeline, long afterIndex, long timeMs) throws IOException {
        long furthest = afterIndex;
        boolean isEndSeen = false;
        UnusableFileException failure = null;
        for (SeriesContent content : timeline.series()) {
            try (LogCursor cursor = new LogCursor(List.of(content), timeline.reading(), afterIndex)) {
                SegmentReader entry = cursor.next();
                for (; entry != null && entry.timeMs() <= timeMs; entry = cursor.next()) {
                    furthest = Math.max(furthest, entry.index());
                }
                isEndSeen |= entry != null;
            } catch (UnusableFileException e) {
                failure = e;
            }
        }
        if (failure != null && !isEndSeen && furthest == afterIndex) {
            throw failure;
        }
        return furthest;
    }

    private static Span furthest(BackupTimeline timeline, Predicate<Span> covers) {
        return timeline.spans().stream()
                .filter(covers)
                .max(Comparator.comparingLong(span -> span.last().index()))
                .orElse(null);
    }

    /** The newest snapshot that is early enough, or else the first. */
    static BackupFile newest(Span span, Predicate<BackupFile> isEarlyEnough) {
        return span.snapshots().stream().filter(isEarlyEnough).reduce(span.first(), (older, newer) -> newer);
    }

    private static BackupException missing(BackupTimeline timeline, String what, Predicate<Gap> hides) {
        List<Span> spans = timeline.spans();
        String newest =
                spans.isEmpty() ? "" : "; " + upTo(spans.get(spans.size() - 1).last());
        return new BackupException(timeline.gaps().stream()
                .filter(hides)
                .map(gap -> what + " is in a gap of the backup: " + gap.describe() + "; " + upTo(gap.after()))
                .findFirst()
                .orElse(what + " is not in the backup, which holds " + timeline.summary() + newest));
    }

    private static String upTo(BackupFile last) {
        return "--to-index " + last.index() + " restores revision " + last.revision();
    }
}
