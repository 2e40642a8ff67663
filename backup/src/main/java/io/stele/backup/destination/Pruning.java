package io.stele.backup.destination;

import io.stele.backup.BackupException;
import io.stele.backup.BackupFile;
import io.stele.backup.BackupStore;
import io.stele.backup.Series;
import io.stele.backup.restore.Catalog;
import io.stele.backup.restore.History;
import io.stele.backup.restore.Progress;
import io.stele.backup.restore.SeriesContent;
import io.stele.backup.restore.Span;
import io.stele.backup.restore.Times;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/**
 * Deletes the series that no member has written to since some time. The newest restorable series stays, and nothing is
 * deleted until its newest snapshot has been read back.
 */
public final class Pruning {
    /** What is to happen to a series. {@code whyKept} is null if it is to be deleted. */
    public record Step(SeriesContent content, long lastWrittenMs, String whyKept) {
        public String describe() {
            Series series = content.series();
            return series.store().describe(series.name()) + " (" + content.byteCount() + " bytes, last written "
                    + Times.format(lastWrittenMs) + ")";
        }
    }

    private final List<Step> steps = new ArrayList<>();
    private final SeriesContent newest;

    /**
     * Plans for the series of the {@code selected} histories that were last written before {@code beforeMs}.
     *
     * @param isForced whether the newest restorable series may be deleted too
     */
    public Pruning(Catalog catalog, List<History> selected, long beforeMs, boolean isForced) {
        newest = isForced
                ? null
                : catalog.histories().stream()
                        .flatMap(history -> history.series().stream())
                        .filter(content -> !content.spans().isEmpty())
                        .max(Comparator.comparingLong(Pruning::restorableUntilMs))
                        .orElseThrow(() -> new BackupException(
                                catalog.directory() + " holds nothing restorable; prune needs --history and --force"));
        for (History history : selected) {
            for (SeriesContent content : history.series()) {
                long writtenMs = Math.max(content.last().timeMs(), restorableUntilMs(content));
                String whyKept = writtenMs >= beforeMs ? "it is newer than --older-than" : null;
                steps.add(new Step(
                        content, writtenMs, content == newest ? "it is the newest restorable series" : whyKept));
            }
        }
    }

    private static long restorableUntilMs(SeriesContent content) {
        return content.spans().stream().mapToLong(Span::endTimeMs).max().orElse(0);
    }

    public List<Step> steps() {
        return steps;
    }

    /** Deletes what the steps say. After an interruption, running it again deletes the rest. */
    public void run(Progress progress) throws IOException {
        List<Step> deletions =
                steps.stream().filter(step -> step.whyKept == null).toList();
        if (newest != null && !deletions.isEmpty()) {
            List<Span> spans = newest.spans();
            List<BackupFile> snapshots = spans.get(spans.size() - 1).snapshots();
            try {
                new StoredSnapshot(newest.series(), snapshots.get(snapshots.size() - 1)).verify(progress);
            } catch (BackupException e) {
                throw new BackupException("nothing was deleted, because " + e.getMessage(), e);
            }
        }
        for (Step step : deletions) {
            delete(step.content.series(), progress);
        }
    }

    /** The segments go last, so that the series is listed for as long as it has files. Foreign files stay. */
    private static void delete(Series series, Progress progress) throws IOException {
        BackupStore store = series.store();
        List<String> files = new ArrayList<>();
        Series.Listing listing;
        try {
            store.list(series.name()).forEach(name -> files.add(series.name() + "/" + name));
            listing = series.list();
        } catch (NoSuchFileException e) {
            return; // retention or another prune was faster
        }
        files.removeAll(listing.unknown());
        files.removeAll(listing.groups().stream().map(series::groupPath).toList());
        store.deleteAll(files);
        int doneCount = 0;
        for (long group : listing.groups()) {
            progress.report(
                    "deleting " + series.name(), doneCount++, listing.groups().size());
            store.deleteAll(
                    series.segments(group).stream().map(BackupFile::path).toList());
            store.delete(series.groupPath(group));
        }
        store.delete(series.name());
    }
}
