package io.stele.backup.restore;

import io.stele.backup.BackupException;
import io.stele.backup.BackupFile;
import io.stele.backup.BackupStore;
import io.stele.backup.UnavailableException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;

/** What one command has learned about a backup directory. It outlasts a listing, which a command may repeat. */
final class Reading {
    final BackupStore store;
    final boolean skipsRefused;

    private final Consumer<String> warnings;
    private final Set<String> warned = new HashSet<>();
    private final Map<BackupFile, String> unusable = new HashMap<>();

    private UnavailableException outage;

    /** {@code skipsRefused}: whether to go on without the series that this user may not list. */
    Reading(BackupStore store, boolean skipsRefused, Consumer<String> warnings) {
        this.skipsRefused = skipsRefused;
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

    /** Sets aside a file that was not delivered. From now on, a failure cannot be blamed on the backup. */
    void onUnavailable(UnavailableException failure) {
        outage = outage == null ? failure : outage;
        setAside(failure.file(), failure.problem());
    }

    /** What to report for a failure, given that a file which was not delivered might have prevented it. */
    RuntimeException verdictOn(BackupException failure) {
        return outage == null ? failure : outage;
    }

    /** Why a file was set aside; null if it was not. */
    String problemOf(BackupFile file) {
        return unusable.get(file);
    }

    String describe(BackupFile file) {
        return store.describe(file.path());
    }
}
