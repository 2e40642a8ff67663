package io.stele.server.config;

import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import picocli.CommandLine.Option;

/** The flags for continuous backup. */
final class BackupOptions {
    @Option(
            names = "--backup-dir",
            paramLabel = "DIR",
            description = "Back up continuously to this directory. Set it on every member; they may share one"
                    + " directory. Its parent must exist (default: no backup).")
    private Path directory;

    @Option(
            names = "--backup-interval",
            defaultValue = "1s",
            paramLabel = "DURATION",
            description = "How often new writes are added to the backup (default: ${DEFAULT-VALUE}).")
    private String interval;

    @Option(
            names = "--backup-snapshot-interval",
            defaultValue = "24h",
            paramLabel = "DURATION",
            description = "How often a full snapshot is added. One is also added when the log since the last one"
                    + " exceeds both its size and 1 GiB (default: ${DEFAULT-VALUE}).")
    private String snapshotInterval;

    @Option(
            names = "--backup-retention",
            defaultValue = "168h",
            paramLabel = "DURATION",
            description = "Delete the files that only a restore to an earlier time than this would need; 0 for no"
                    + " limit (default: ${DEFAULT-VALUE}).")
    private String retention;

    @Option(
            names = "--backup-retention-count",
            defaultValue = "14",
            paramLabel = "COUNT",
            description = "Keep at most this many snapshots, and the log that follows them; 0 for no limit"
                    + " (default: ${DEFAULT-VALUE}).")
    private int retentionCount;

    @Option(
            names = "--backup-wal-bytes",
            defaultValue = "1073741824",
            paramLabel = "BYTES",
            description = "WAL to keep while the destination is slow or unavailable. Beyond it, the backup gets a gap"
                    + " and continues with a new snapshot (default: ${DEFAULT-VALUE}).")
    private long walBytes;

    BackupConfig toConfig(Path dataDirectory) {
        boolean isSet = directory != null && !directory.toString().isEmpty();
        if (isSet && absolute(directory).equals(absolute(dataDirectory))) {
            throw new ConfigException("--backup-dir must not be the data directory");
        }
        return new BackupConfig(
                isSet ? directory : null,
                durationMs("--backup-interval", interval),
                durationMs("--backup-snapshot-interval", snapshotInterval),
                durationMs("--backup-retention", retention),
                retentionCount,
                walBytes);
    }

    private static Path absolute(Path path) {
        return path.toAbsolutePath().normalize();
    }

    private static long durationMs(String flag, String text) {
        long ns = GoDuration.parseNs(text);
        if (ns < 0) {
            throw new ConfigException(flag + " must be a time such as 5s or 72h, got '" + text + "'");
        }
        return ns == 0 ? 0 : Math.max(1, TimeUnit.NANOSECONDS.toMillis(ns));
    }
}
