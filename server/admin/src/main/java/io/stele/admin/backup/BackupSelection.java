package io.stele.admin.backup;

import io.stele.backup.BackupException;
import io.stele.backup.BackupStore;
import io.stele.backup.IoFailures;
import io.stele.backup.destination.BackupStores;
import io.stele.backup.restore.BackupTimeline;
import io.stele.backup.restore.Catalog;
import io.stele.backup.restore.Times;
import io.stele.settings.ConfigException;
import java.io.IOException;
import java.util.List;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The flags that all backup commands share. */
final class BackupSelection {
    @Option(
            names = "--backup-dir",
            required = true,
            paramLabel = "DIR",
            description = "The backup directory, or s3://BUCKET/PREFIX.")
    private String destination;

    @Mixin
    private BackupAccess access;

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
            description = "Which timeline to use if the directory holds several: a name from 'stele backup list', or"
                    + " its beginning.")
    private String timeline;

    @Option(
            names = "--ignore-unreadable",
            description = "Go on without the series that this user may not read. They may hold newer writes.")
    private boolean ignoresUnreadable;

    Catalog read(LongTask task) {
        return read(false, task);
    }

    /** With a store in which files can be deleted. */
    Catalog readForPruning(LongTask task) {
        return read(true, task);
    }

    private Catalog read(boolean prunes, LongTask task) {
        BackupStores stores = access.stores(destination, ignoresEncrypted ? null : keyFile);
        BackupStore all = access.open(stores, prunes, task);
        try {
            BackupStore selected = prunes
                    ? stores.forPruning(all, ignoresEncrypted, task::warn)
                    : stores.forReading(all, ignoresEncrypted, task::warn);
            return Catalog.read(selected, ignoresUnreadable, task::warn);
        } catch (IOException e) {
            throw unreadable(e);
        }
    }

    private static BackupException unreadable(IOException failure) {
        return new BackupException("cannot read the backup: " + IoFailures.describe(failure), failure);
    }

    boolean hasTimeline() {
        return timeline != null && !timeline.isEmpty();
    }

    /** The chosen timeline, or the only one. */
    BackupTimeline one(Catalog catalog) {
        return catalog.select(timeline);
    }

    /** The chosen timeline, or all. */
    List<BackupTimeline> all(Catalog catalog) {
        return timeline == null ? catalog.timelines() : List.of(one(catalog));
    }

    static long timeMs(String flag, String text) {
        try {
            return Times.parse(text);
        } catch (IllegalArgumentException e) {
            throw new ConfigException(flag + ": " + e.getMessage());
        }
    }
}
