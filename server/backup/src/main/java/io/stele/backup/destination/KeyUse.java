package io.stele.backup.destination;

import io.stele.backup.BackupException;
import io.stele.backup.BackupFile;
import io.stele.backup.BackupStore;
import io.stele.backup.MissingKeyException;
import io.stele.backup.SegmentReader;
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
 * Finds, for each key, the newest file of a destination that needs it. To show that none does takes
 * one short read of every file.
 */
public final class KeyUse {
    /** A file that needs a key. {@code timeMs} is 0 if it takes a missing key to learn the time. */
    public record Need(String series, long timeMs) {}

    private final BackupStore store;
    private final Progress progress;
    private final Map<String, Need> newest = new TreeMap<>();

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
    public Need newestNeedOf(String id) {
        return newest.get(id);
    }

    private void search(Series series, Consumer<String> warnings) throws IOException {
        Series.Listing listing = series.list();
        note(series, listing.snapshots(), warnings);
        int doneCount = 0;
        for (long group : listing.groups()) {
            progress.report(
                    "reading " + series.name(), doneCount++, listing.groups().size());
            note(series, series.segments(group), warnings);
        }
        // Last, because a member that still uses an old key may have written a mark during the search.
        for (String path : series.list().idleFiles()) {
            note(series, path, timeOfMark(series, path), warnings);
        }
    }

    private long timeOfMark(Series series, String path) throws IOException {
        try {
            return SegmentReader.readPoint(store, series.clusterId(), path).timeMs();
        } catch (NoSuchFileException | BackupException | MissingKeyException e) {
            return 0; // reading its key's ID reports the cause
        }
    }

    private void note(Series series, List<BackupFile> files, Consumer<String> warnings) throws IOException {
        for (BackupFile file : files) {
            note(series, file.path(), file.timeMs(), warnings);
        }
    }

    private void note(Series series, String path, long timeMs, Consumer<String> warnings) throws IOException {
        try {
            newest.merge(
                    store.keyIdOf(path),
                    new Need(series.name(), timeMs),
                    (one, other) -> other.timeMs > one.timeMs ? other : one);
        } catch (NoSuchFileException e) {
            // it has just expired
        } catch (BackupException e) {
            warnings.accept(e.getMessage());
        }
    }
}
