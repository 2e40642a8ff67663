package io.stele.backup.restore;

import io.stele.backup.BackupFile;
import io.stele.backup.BackupStore;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;

/** What one command has learned about a backup directory. It outlasts a listing, which a command may repeat. */
final class Reading {
    final BackupStore store;

    private final Consumer<String> warnings;
    private final Set<String> warned = new HashSet<>();
    private final Map<BackupFile, String> unusable = new HashMap<>();

    Reading(BackupStore store, Consumer<String> warnings) {
        this.store = store;
        this.warnings = warnings;
    }

    /** Passes each warning on once. */
    void warn(String warning) {
        if (warned.add(warning)) {
            warnings.accept(warning);
        }
    }

    void warnOfForeign(String path) {
        warn("ignoring " + store.describe(path).replaceAll("\\p{Cntrl}", "?") + ": it is not a file of a Stele backup");
    }

    void setAside(BackupFile file, String problem) {
        unusable.putIfAbsent(file, problem);
    }

    /** Why a file was set aside; null if it was not. */
    String problemOf(BackupFile file) {
        return unusable.get(file);
    }

    String describe(BackupFile file) {
        return store.describe(file.path());
    }
}
