package io.stele.backup.restore;

import io.stele.backup.BackupException;
import io.stele.backup.BackupFile;
import io.stele.backup.IoFailures;
import io.stele.backup.SegmentIndex;
import io.stele.backup.SegmentReader;
import io.stele.backup.UnavailableException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/**
 * Reads entries in order, through segments that may overlap and may be of several series. Where one segment is damaged
 * or gone, it continues in another.
 */
final class LogCursor implements AutoCloseable {
    private final List<SeriesContent> series;
    private final Reading reading;
    private long index;
    private SegmentReader reader;

    /** {@code series}: of one timeline. */
    LogCursor(List<SeriesContent> series, Reading reading, long afterIndex) {
        this.series = series;
        this.reading = reading;
        index = afterIndex;
    }

    /** The segments with the entry after an index, the one that reaches furthest first. */
    static List<BackupFile> segmentsAfter(List<SeriesContent> series, long index) throws IOException {
        List<BackupFile> segments = new ArrayList<>();
        for (SeriesContent content : series) {
            segments.addAll(content.segmentsAround(index));
        }
        segments.removeIf(segment -> segment.index() == index);
        segments.sort(SegmentIndex.FURTHEST_FIRST);
        return segments;
    }

    /** A reader that is on the next entry; null if no segment has it. Throws if all that have it are unusable. */
    SegmentReader next() throws IOException {
        BackupFile failed = null;
        UnusableFileException failure = null;
        try {
            if (reader != null && reader.next()) {
                index++;
                return reader;
            }
        } catch (BackupException | IOException e) {
            failed = reader.file();
            failure = unusable(failed, e);
        } catch (UnavailableException e) {
            throw e.in(reader.file());
        }
        for (BackupFile file : segmentsAfter(series, index)) {
            close();
            String known = reading.problemOf(file);
            if (known != null || file.equals(failed)) {
                failure = failure == null ? new UnusableFileException(file, known, null) : failure;
                continue;
            }
            try {
                open(file);
            } catch (BackupException | IOException e) {
                failure = failure == null ? unusable(file, e) : failure;
                continue;
            } catch (UnavailableException e) {
                throw e.in(file);
            }
            if (failure != null) {
                reading.warn(failure.getMessage() + "; using another copy of its entries");
            }
            index++;
            return reader;
        }
        close();
        if (failure != null) {
            throw failure;
        }
        return null;
    }

    private void open(BackupFile file) throws IOException {
        reader = new SegmentReader(reading.store, series.get(0).series().clusterId(), file);
        while (reader.index() <= index) {
            reader.next();
        }
    }

    private UnusableFileException unusable(BackupFile file, Exception cause) {
        String problem = IoFailures.describe(cause);
        String name = reading.describe(file);
        return new UnusableFileException(file, problem.contains(name) ? problem : name + ": " + problem, cause);
    }

    @Override
    public void close() throws IOException {
        if (reader != null) {
            reader.close();
            reader = null;
        }
    }
}
