package io.stele.backup.destination;

import io.stele.backup.BackupException;
import io.stele.backup.BackupFile;
import io.stele.backup.BackupStore;
import io.stele.backup.Series;
import io.stele.backup.restore.Progress;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * Finds, for each key, the newest snapshot or log segment of a destination that needs it. To show that none does takes
 * one short read of every file.
 */
public final class KeyUse {
    private final BackupStore store;
    private final Progress progress;
    private final Map<String, BackupFile> newest = new TreeMap<>();

    /** {@code store}: the encrypted series. A file that is too damaged to name its key needs none. */
    public KeyUse(BackupStore store, Progress progress, Consumer<String> warnings) throws IOException {
        this.store = store;
        this.progress = progress;
        List<String> names = store.list("");
        if (names.isEmpty()) {
            throw new BackupException(store.describe("") + " holds no encrypted backup");
        }
        for (String name : names) {
            try {
                search(Series.parse(store, name), warnings);
            } catch (NoSuchFileException e) {
                // the series has just expired
            }
        }
    }

    /** The keys that some file needs, including those that the key file lacks. */
    public Set<String> neededIds() {
        return newest.keySet();
    }

    /** Null if no file needs the key. */
    public BackupFile newestFileOf(String id) {
        return newest.get(id);
    }

    private void search(Series series, Consumer<String> warnings) throws IOException {
        Series.Listing listing = series.list();
        note(listing.snapshots(), warnings);
        int doneCount = 0;
        for (long group : listing.groups()) {
            progress.report(
                    "reading " + series.name(), doneCount++, listing.groups().size());
            note(series.segments(group), warnings);
        }
    }

    private void note(List<BackupFile> files, Consumer<String> warnings) throws IOException {
        for (BackupFile file : files) {
            try {
                newest.merge(
                        store.keyIdOf(file.path()), file, (one, other) -> other.timeMs() > one.timeMs() ? other : one);
            } catch (NoSuchFileException e) {
                // it has just expired
            } catch (BackupException e) {
                warnings.accept(e.getMessage());
            }
        }
    }
}
