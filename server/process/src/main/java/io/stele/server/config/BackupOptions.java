package io.stele.server.config;

import io.stele.backup.destination.BackupStores;
import io.stele.protocol.GoDuration;
import io.stele.settings.BackupConfig;
import io.stele.settings.ConfigException;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import picocli.CommandLine.Option;

/** The flags for continuous backup. */
final class BackupOptions {
    @Flag(topic = HelpTopic.BACKUP, scope = FlagClass.CLUSTER)
    @Option(
            names = "--backup-dir",
            paramLabel = "DIR",
            description = "Back up continuously to this directory, whose parent must exist, or to s3://BUCKET/PREFIX."
                    + " Set it on every member; they may share one destination (default: no backup).")
    private String destination;

    @Flag(topic = HelpTopic.BACKUP, scope = FlagClass.CLUSTER)
    @Option(
            names = "--backup-s3-endpoint",
            paramLabel = "URL",
            description = "The S3-compatible service that has the bucket (default: AWS).")
    private String s3Endpoint;

    @Flag(topic = HelpTopic.BACKUP, scope = FlagClass.CLUSTER)
    @Option(
            names = "--backup-key-file",
            paramLabel = "FILE",
            description = "Encrypt the backup with the primary key of this file from 'stele backup key create'. Changes"
                    + " to the file need no restart (default: no encryption).")
    private String keyFile;

    @Flag(topic = HelpTopic.BACKUP, scope = FlagClass.CLUSTER)
    @Option(
            names = "--backup-allow-unencrypted",
            description = "Back up without --backup-key-file even though the destination holds an encrypted backup.")
    private boolean allowsUnencrypted;

    @Flag(topic = HelpTopic.BACKUP, scope = FlagClass.CLUSTER)
    @Option(names = "--backup-compress", description = "Compress the backup.")
    private boolean isCompressed;

    @Flag(topic = HelpTopic.BACKUP, scope = FlagClass.CLUSTER)
    @Option(
            names = "--backup-interval",
            defaultValue = "1s",
            paramLabel = "DURATION",
            description = "How often new writes are added to the backup (default: ${DEFAULT-VALUE}).")
    private String interval;

    @Flag(topic = HelpTopic.BACKUP, scope = FlagClass.CLUSTER)
    @Option(
            names = "--backup-snapshot-interval",
            defaultValue = "24h",
            paramLabel = "DURATION",
            description = "How often a full snapshot is added. One is also added when the log since the last one"
                    + " exceeds both its size and 1 GiB (default: ${DEFAULT-VALUE}).")
    private String snapshotInterval;

    @Flag(topic = HelpTopic.BACKUP, scope = FlagClass.CLUSTER)
    @Option(
            names = "--backup-retention",
            defaultValue = "168h",
            paramLabel = "DURATION",
            description = "Delete the files that only a restore to an earlier time than this would need; 0 for no"
                    + " limit (default: ${DEFAULT-VALUE}).")
    private String retention;

    @Flag(topic = HelpTopic.BACKUP, scope = FlagClass.CLUSTER)
    @Option(
            names = "--backup-retention-count",
            defaultValue = "0",
            paramLabel = "COUNT",
            description = "Keep at most this many snapshots and the log that follows them, even if that ends"
                    + " --backup-retention early; 0 for no limit (default: ${DEFAULT-VALUE}).")
    private int retentionCount;

    @Flag(topic = HelpTopic.BACKUP, scope = FlagClass.CLUSTER)
    @Option(
            names = "--backup-wal-bytes",
            defaultValue = "1073741824",
            paramLabel = "BYTES",
            description = "WAL to keep while the destination is slow or unavailable. Beyond it, the backup gets a gap"
                    + " and continues with a new snapshot (default: ${DEFAULT-VALUE}).")
    private long walBytes;

    BackupConfig toConfig(Path dataDirectory) {
        BackupStores stores;
        try {
            stores = BackupStores.parse(destination, s3Endpoint, keyFile, isCompressed, allowsUnencrypted);
        } catch (IllegalArgumentException e) {
            throw new ConfigException(e.getMessage());
        }
        Path directory = stores.directory();
        if (directory != null && absolute(directory).equals(absolute(dataDirectory))) {
            throw new ConfigException("--backup-dir must not be the data directory");
        }
        return new BackupConfig(
                directory,
                durationMs("--backup-interval", interval),
                durationMs("--backup-snapshot-interval", snapshotInterval),
                durationMs("--backup-retention", retention),
                retentionCount,
                walBytes,
                stores.storage());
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
