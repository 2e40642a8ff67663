package io.stele.server.cli;

import io.stele.backup.BackupException;
import io.stele.backup.DirectoryStore;
import io.stele.backup.IoFailures;
import io.stele.backup.restore.Catalog;
import io.stele.backup.restore.History;
import io.stele.backup.restore.Times;
import io.stele.server.config.ConfigException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Consumer;
import picocli.CommandLine.Option;

/** The flags that all backup commands share. */
final class BackupSelection {
    @Option(names = "--backup-dir", required = true, paramLabel = "DIR", description = "The backup directory.")
    private Path directory;

    @Option(
            names = "--history",
            paramLabel = "NAME",
            description = "Which history to use if the directory holds several: a name from 'stele backup list', or"
                    + " its beginning.")
    private String history;

    Catalog read(Consumer<String> warnings) {
        try {
            return Catalog.read(DirectoryStore.forReading(directory), warnings);
        } catch (IOException e) {
            throw new BackupException("cannot read the backup: " + IoFailures.describe(e), e);
        }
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
