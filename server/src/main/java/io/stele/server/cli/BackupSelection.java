package io.stele.server.cli;

import io.stele.backup.BackupException;
import io.stele.backup.IoFailures;
import io.stele.backup.destination.BackupStorage;
import io.stele.backup.destination.BackupStores;
import io.stele.backup.restore.Catalog;
import io.stele.backup.restore.History;
import io.stele.backup.restore.Times;
import io.stele.server.config.ConfigException;
import java.io.IOException;
import java.util.List;
import java.util.function.Consumer;
import picocli.CommandLine.Option;

/** The flags that all backup commands share. */
final class BackupSelection {
    @Option(
            names = "--backup-dir",
            required = true,
            paramLabel = "DIR",
            description = "The backup directory, or s3://BUCKET/PREFIX.")
    private String destination;

    @Option(
            names = "--backup-s3-endpoint",
            paramLabel = "URL",
            description = "The S3-compatible service that has the bucket (default: AWS).")
    private String s3Endpoint;

    @Option(
            names = "--backup-key-file",
            paramLabel = "FILE",
            description = "The keys of an encrypted backup. With them, only its encrypted series are used.")
    private String keyFile;

    @Option(
            names = "--ignore-encrypted",
            description = "Use only the unencrypted series, even if there are encrypted ones or a key file.")
    private boolean ignoresEncrypted;

    @Option(
            names = "--history",
            paramLabel = "NAME",
            description = "Which history to use if the directory holds several: a name from 'stele backup list', or"
                    + " its beginning.")
    private String history;

    Catalog read(Consumer<String> warnings) {
        try {
            return Catalog.read(stores().forReading(ignoresEncrypted, warnings), warnings);
        } catch (IOException e) {
            throw unreadable(e);
        }
    }

    /** With a store in which files can be deleted. */
    Catalog readForPruning(Consumer<String> warnings) {
        try {
            return Catalog.read(stores().forPruning(ignoresEncrypted, warnings), warnings);
        } catch (IOException e) {
            throw unreadable(e);
        }
    }

    private BackupStores stores() {
        // The environment may hold a member's endpoint, while this command reads a local copy.
        String endpoint = BackupStorage.isUrl(destination) ? s3Endpoint : null;
        try {
            return BackupStores.parse(
                    destination.isEmpty() ? "." : destination, endpoint, ignoresEncrypted ? null : keyFile, false);
        } catch (IllegalArgumentException e) {
            throw new ConfigException(e.getMessage());
        }
    }

    private static BackupException unreadable(IOException failure) {
        return new BackupException("cannot read the backup: " + IoFailures.describe(failure), failure);
    }

    boolean hasHistory() {
        return history != null && !history.isEmpty();
    }

    /** The chosen history, or the only one. */
    History one(Catalog catalog) {
        return catalog.select(history);
    }

    /** The chosen history, or all. */
    List<History> all(Catalog catalog) {
        return history == null ? catalog.histories() : List.of(one(catalog));
    }

    static long timeMs(String flag, String text) {
        try {
            return Times.parse(text);
        } catch (IllegalArgumentException e) {
            throw new ConfigException(flag + ": " + e.getMessage());
        }
    }
}
