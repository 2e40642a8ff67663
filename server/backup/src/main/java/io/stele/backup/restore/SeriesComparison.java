package io.stele.backup.restore;

import io.stele.backup.BackupException;
import io.stele.backup.BackupFile;
import io.stele.backup.MissingKeyException;
import io.stele.backup.Point;
import io.stele.backup.SegmentReader;
import io.stele.backup.Series;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.util.ArrayList;
import java.util.List;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Compares a series with a state at which another one ends. Indexes, revisions and times that merely follow each other
 * show nothing: a cluster that was bootstrapped again with the same flags has those too.
 */
final class SeriesComparison {
    /** What a series says of a state. */
    enum Verdict {
        SAME,
        DIFFERENT,
        UNKNOWN
    }

    private SeriesComparison() {}

    /** Whether a series went through the state at which a shorter one ends. */
    static Verdict compare(SeriesContent longer, SeriesContent shorter, Reading reading) throws IOException {
        BackupFile end = shorter.last();
        Verdict byName = byName(longer, end.index(), end.digest());
        if (byName != Verdict.UNKNOWN) {
            return byName;
        }
        for (BackupFile segment : longer.segmentsAround(end.index())) {
            try {
                Verdict verdict = byContent(segment, shorter, reading);
                if (verdict != Verdict.UNKNOWN) {
                    return verdict;
                }
            } catch (BackupException | MissingKeyException e) {
                reading.warn(e.getMessage());
            } catch (NoSuchFileException e) {
                // it has just expired
            }
        }
        return Verdict.UNKNOWN;
    }

    /** Compares a digest with the one that a series has recorded for an index. */
    static Verdict compare(SeriesContent content, long index, long digest, Reading reading) throws IOException {
        Verdict byName = byName(content, index, digest);
        if (byName != Verdict.UNKNOWN) {
            return byName;
        }
        try (LogCursor cursor = new LogCursor(List.of(content), reading, index - 1)) {
            SegmentReader entry = cursor.next();
            return entry == null || !entry.hasState() ? Verdict.UNKNOWN : of(entry.digest() == digest);
        } catch (BackupException e) {
            return Verdict.UNKNOWN; // the replay reports it, if it needs that file
        }
    }

    private static Verdict byName(SeriesContent content, long index, long digest) throws IOException {
        List<BackupFile> files = new ArrayList<>(content.snapshots());
        files.addAll(content.segmentsAround(index));
        return files.stream()
                .filter(file -> file.index() == index && file.revision() != 0)
                .map(file -> of(file.digest() == digest))
                .findFirst()
                .orElse(Verdict.UNKNOWN);
    }

    /**
     * A member records no digests for the entries that it had applied before a restart. Then the entries decide: all
     * those of the segment that the shorter series has too.
     */
    private static Verdict byContent(BackupFile segment, SeriesContent shorter, Reading reading) throws IOException {
        BackupFile end = shorter.last();
        Series series = shorter.series();
        long sharedAfter = shorter.runs().stream()
                .filter(run -> run.last().index() == end.index())
                .mapToLong(run -> Math.max(run.afterIndex(), segment.afterIndex()))
                .findFirst()
                .orElse(end.index());
        try (SegmentReader own = new SegmentReader(series.store(), series.clusterId(), segment);
                LogCursor cursor = new LogCursor(List.of(shorter), reading, sharedAfter)) {
            if (segment.afterIndex() == end.index()) {
                return atBeginning(own.before(), shorter);
            }
            while (own.index() < end.index()) {
                own.next();
                SegmentReader other = own.index() > sharedAfter ? cursor.next() : own;
                if (other == null || !isSameEntry(own, other)) {
                    return other == null ? Verdict.UNKNOWN : Verdict.DIFFERENT;
                }
            }
            if (own.hasState()) {
                return of(!own.contradicts(end));
            }
            return sharedAfter < end.index() ? Verdict.SAME : Verdict.UNKNOWN;
        }
    }

    /** A log that begins where its member installed a snapshot may know only the term there. */
    private static Verdict atBeginning(Point before, SeriesContent shorter) throws IOException {
        BackupFile end = shorter.last();
        if (before.hasState()) {
            return of(end.endsAt(before));
        }
        for (BackupFile segment : shorter.segmentsAround(end.index())) {
            Point last = SegmentReader.readEnd(
                    shorter.series().store(), shorter.series().clusterId(), segment);
            return of(last.term() == before.term());
        }
        return Verdict.UNKNOWN;
    }

    private static boolean isSameEntry(SegmentReader one, SegmentReader other) {
        return one.term() == other.term()
                && one.type() == other.type()
                && (!one.hasState() || !other.hasState() || one.digest() == other.digest())
                && new UnsafeBuffer(one.buffer(), one.offset(), one.length())
                        .equals(new UnsafeBuffer(other.buffer(), other.offset(), other.length()));
    }

    private static Verdict of(boolean isSame) {
        return isSame ? Verdict.SAME : Verdict.DIFFERENT;
    }
}
