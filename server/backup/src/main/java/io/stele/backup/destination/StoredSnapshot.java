package io.stele.backup.destination;

import static java.nio.file.StandardOpenOption.WRITE;

import io.stele.backup.BackupException;
import io.stele.backup.BackupFile;
import io.stele.backup.SegmentDescriptor;
import io.stele.backup.Series;
import io.stele.backup.restore.BackupTimeline;
import io.stele.backup.restore.Progress;
import io.stele.protocol.snapshot.SnapshotException;
import io.stele.protocol.snapshot.SnapshotReader;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;

/** A snapshot in a backup. */
public record StoredSnapshot(Series series, BackupFile file) {
    private static final int BUFFER_LENGTH = 256 * 1024;

    /** The newest snapshot of a timeline whose revision is at most this one. */
    public static StoredSnapshot newest(BackupTimeline timeline, long revisionMax) {
        return timeline.series().stream()
                .flatMap(
                        content -> content.snapshots().stream().map(file -> new StoredSnapshot(content.series(), file)))
                .filter(snapshot -> snapshot.file.revision() <= revisionMax)
                .max(Comparator.comparingLong(snapshot -> snapshot.file.index()))
                .orElseThrow(() -> new BackupException(timeline.name() + " has no snapshot"
                        + (revisionMax == Long.MAX_VALUE ? "" : " at or before revision " + revisionMax)));
    }

    public String describe() {
        return series.store().describe(file.path());
    }

    /** Reads all of it. Throws {@link BackupException} if it is damaged. */
    public void verify(Progress progress) throws IOException {
        copy(OutputStream.nullOutputStream(), progress);
    }

    /** Writes it to a new file with mode 0600, which appears only once it is complete and verified. */
    public void saveTo(Path target, Progress progress) throws IOException {
        if (Files.exists(target)) {
            throw new IOException(target + " exists");
        }
        Path partial = Files.createTempFile(target.toAbsolutePath().getParent(), ".stele-snapshot-", ".partial");
        try {
            try (FileChannel channel = FileChannel.open(partial, WRITE)) {
                OutputStream out = new BufferedOutputStream(Channels.newOutputStream(channel), BUFFER_LENGTH);
                copy(out, progress);
                out.flush();
                channel.force(true);
            }
            Files.move(partial, target);
        } finally {
            Files.deleteIfExists(partial);
        }
    }

    private void copy(OutputStream out, Progress progress) throws IOException {
        try (InputStream stored = series.store().read(file.path(), 0)) {
            Tee in = new Tee(stored, out);
            try (SnapshotReader reader = SnapshotReader.stream(describe(), in)) {
                SegmentDescriptor.requireCluster(reader.header().clusterId(), series.clusterId(), describe());
                if (reader.header().appliedIndex() != file.index()) {
                    throw new BackupException(describe() + " does not hold the state that its name says");
                }
                while (reader.next()) {
                    progress.report("reading the snapshot", in.copiedBytes, file.length());
                }
            } catch (SnapshotException e) {
                throw new BackupException(e.getMessage(), e);
            }
        }
    }

    private static final class Tee extends InputStream {
        private final InputStream in;
        private final OutputStream out;
        private long copiedBytes;

        Tee(InputStream in, OutputStream out) {
            this.in = in;
            this.out = out;
        }

        @Override
        public int read() throws IOException {
            byte[] one = new byte[1];
            return read(one, 0, 1) < 0 ? -1 : one[0] & 0xFF;
        }

        @Override
        public int read(byte[] bytes, int offset, int length) throws IOException {
            int count = in.read(bytes, offset, length);
            try {
                out.write(bytes, offset, Math.max(0, count));
            } catch (IOException e) {
                throw new BackupException("cannot write the snapshot: " + e.getMessage(), e);
            }
            copiedBytes += Math.max(0, count);
            return count;
        }
    }
}
