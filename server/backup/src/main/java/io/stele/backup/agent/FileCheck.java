package io.stele.backup.agent;

import io.stele.backup.BackupException;
import io.stele.backup.BackupFile;
import io.stele.backup.SegmentDescriptor;
import io.stele.backup.SegmentReader;
import io.stele.backup.Series;
import io.stele.protocol.snapshot.SnapshotException;
import io.stele.protocol.snapshot.SnapshotHeader;
import io.stele.protocol.snapshot.SnapshotReader;
import io.stele.storage.file.UnsupportedVersionException;
import java.io.IOException;
import java.io.InputStream;

/** Reads one file of a backup in short steps. Damage is a {@link BackupException} that names the file. */
final class FileCheck implements AutoCloseable {
    private static final int STEP_BYTES = 256 * 1024;

    final BackupFile file;

    private final Series series;
    private final BackupFile previous;
    private final String description;
    private InputStream in;
    private SnapshotReader snapshot;
    private SegmentReader segment;

    /** {@code previous}: the file that a segment must continue; null for a snapshot. */
    FileCheck(Series series, BackupFile file, BackupFile previous) {
        this.series = series;
        this.file = file;
        this.previous = previous;
        description = series.store().describe(file.path());
    }

    /** A check of the same file from its beginning. */
    FileCheck again() {
        return new FileCheck(series, file, previous);
    }

    /** Throws unless a file has the length that its name says. Costs one short read. */
    static void requireLength(Series series, BackupFile file) throws IOException {
        try (InputStream end = series.store().read(file.path(), Math.max(0, file.length() - 1))) {
            if (end.readNBytes(2).length != 1) {
                throw new BackupException(
                        series.store().describe(file.path()) + " is damaged: it is not as long as its name says");
            }
        }
    }

    /** Returns false once the whole file has been read. */
    boolean step() throws IOException {
        try {
            return file.isSnapshot() ? stepSnapshot() : stepSegment();
        } catch (SnapshotException | UnsupportedVersionException e) {
            throw new BackupException(e.getMessage(), e);
        }
    }

    private boolean stepSnapshot() throws IOException {
        if (snapshot == null) {
            in = series.store().read(file.path(), 0);
            snapshot = SnapshotReader.stream(description, in);
            SnapshotHeader header = snapshot.header();
            SegmentDescriptor.requireCluster(header.clusterId(), series.clusterId(), description);
            if (header.appliedIndex() != file.index() || header.revision() != file.revision()) {
                throw new BackupException(description + " does not hold the state that its name says");
            }
        }
        for (long read = 0; read < STEP_BYTES; read += snapshot.length() + 1) {
            if (!snapshot.next()) {
                return false;
            }
        }
        return true;
    }

    private boolean stepSegment() throws IOException {
        if (segment == null) {
            segment = new SegmentReader(series.store(), series.clusterId(), file);
        }
        for (long read = 0; read < STEP_BYTES; read += SegmentDescriptor.ENTRY_HEADER_LENGTH + segment.length()) {
            if (segment.contradicts(previous)) {
                throw new BackupException(description + " does not continue the files before it");
            }
            if (!segment.next()) {
                return false;
            }
        }
        return true;
    }

    @Override
    public void close() throws IOException {
        if (in != null) {
            in.close();
        }
        if (segment != null) {
            segment.close();
        }
    }
}
