package io.stele.settings;

import io.stele.backup.destination.BackupStorage;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;

/**
 * The settings of continuous backup.
 *
 * @param directory the destination; null if this member backs up to S3, or not at all
 * @param intervalMs the time between two log segments
 * @param snapshotIntervalMs the time after which a new snapshot is taken, if anything has changed
 * @param retentionMs how far back a restore stays possible; 0 for no limit
 * @param retentionCount how many snapshots are kept, with the log that follows them; 0 for no limit
 * @param walBytesMax how much WAL is kept for a destination that is behind
 * @param storage an S3 destination, encryption and compression
 */
public record BackupConfig(
        Path directory,
        long intervalMs,
        long snapshotIntervalMs,
        long retentionMs,
        int retentionCount,
        long walBytesMax,
        BackupStorage storage) {
    public static final BackupConfig OFF = new BackupConfig(
            null,
            TimeUnit.SECONDS.toMillis(1),
            TimeUnit.HOURS.toMillis(24),
            TimeUnit.DAYS.toMillis(7),
            0,
            1024L * 1024 * 1024);

    private static final long INTERVAL_MS_MIN = 10;
    private static final long INTERVAL_MS_MAX = 3_600_000;

    public BackupConfig {
        require(
                intervalMs >= INTERVAL_MS_MIN && intervalMs <= INTERVAL_MS_MAX,
                "--backup-interval must be between 10ms and 1h, got " + intervalMs + "ms");
        require(snapshotIntervalMs > 0, "--backup-snapshot-interval must be positive");
        require(retentionMs >= 0, "--backup-retention must not be negative");
        require(retentionCount >= 0, "--backup-retention-count must not be negative, got " + retentionCount);
        require(walBytesMax >= 0, "--backup-wal-bytes must not be negative, got " + walBytesMax);
        require(directory == null || storage.s3Url() == null, "--backup-dir is a directory or an S3 URL, not both");
    }

    /** With plain files in a directory. */
    public BackupConfig(
            Path directory,
            long intervalMs,
            long snapshotIntervalMs,
            long retentionMs,
            int retentionCount,
            long walBytesMax) {
        this(directory, intervalMs, snapshotIntervalMs, retentionMs, retentionCount, walBytesMax, BackupStorage.PLAIN);
    }

    public boolean isEnabled() {
        return directory != null || storage.s3Url() != null;
    }

    private static void require(boolean condition, String message) {
        if (!condition) {
            throw new ConfigException(message);
        }
    }
}
