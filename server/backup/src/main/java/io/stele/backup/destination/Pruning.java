package io.stele.backup.destination;

import io.stele.backup.BackupException;
import io.stele.backup.BackupFile;
import io.stele.backup.BackupStore;
import io.stele.backup.MissingKeyException;
import io.stele.backup.OwnerMark;
import io.stele.backup.Series;
import io.stele.backup.UnavailableException;
import io.stele.backup.restore.BackupTimeline;
import io.stele.backup.restore.Catalog;
import io.stele.backup.restore.Progress;
import io.stele.backup.restore.SeriesContent;
import io.stele.backup.restore.Span;
import io.stele.backup.restore.Times;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Deletes the series that no member has written to since some time. The series that hold the newest restorable state
 * stay, and nothing is deleted until the snapshot that it begins with has been read back.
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

    /** A first snapshot may take this long to upload. */
    private static final long UPLOAD_MS_MAX = TimeUnit.HOURS.toMillis(24);

    private final Catalog catalog;
    private final List<Step> steps = new ArrayList<>();
    private final SeriesContent newest;

    /**
     * Plans for the series of the {@code selected} timelines that were last written before {@code beforeMs}.
     *
     * @param isForced whether age alone decides
     */
    public Pruning(Catalog catalog, List<BackupTimeline> selected, long beforeMs, boolean isForced) {
        this.catalog = catalog;
        BackupTimeline newestTimeline = isForced
                ? null
                : catalog.timelines().stream()
                        .filter(timeline -> !timeline.spans().isEmpty())
                        .max(Comparator.comparingLong(timeline -> restorableUntilMs(timeline.spans())))
                        .orElseThrow(() -> new BackupException(
                                catalog.directory() + " holds nothing restorable; prune needs --history and --force"));
        newest = isForced
                ? null
                : newestTimeline.series().stream()
                        .filter(content -> !content.spans().isEmpty())
                        .max(Comparator.comparingLong(content -> restorableUntilMs(content.spans())))
                        .orElseThrow();
        for (BackupTimeline timeline : selected) {
            for (SeriesContent content : timeline.series()) {
                String whyKept = null;
                if (content == newest) {
                    whyKept = "it is the newest restorable series";
                } else if (timeline == newestTimeline
                        && content.last().index() > newestSpan().last().index()) {
                    whyKept = "it continues the newest restorable series";
                } else if (content.lastWrittenMs() >= beforeMs) {
                    whyKept = "it is newer than --older-than";
                } else if (content.hasUnreadableIdleMark() && !isForced) {
                    whyKept = "an idle mark cannot be read, so it may be in use; pass --history and --force";
                }
                steps.add(new Step(content, content.lastWrittenMs(), whyKept));
            }
        }
    }

    private static long restorableUntilMs(List<Span> spans) {
        return spans.stream().mapToLong(Span::endTimeMs).max().orElse(0);
    }

    private Span newestSpan() {
        List<Span> spans = newest.spans();
        return spans.get(spans.size() - 1);
    }

    public List<Step> steps() {
        return steps;
    }

    /** Deletes what the steps say. After an interruption, running it again deletes the rest. */
    public void run(Progress progress) throws IOException {
        List<Step> deletions =
                steps.stream().filter(step -> step.whyKept == null).toList();
        if (newest != null && !deletions.isEmpty()) {
            List<BackupFile> snapshots = newestSpan().snapshots();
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

    /** Deletes the series that a member began and never published a segment in. No timeline lists those. */
    public void deleteAbandoned(long nowMs, Progress progress) throws IOException {
        List<Series> known = catalog.timelines().stream()
                .flatMap(timeline -> timeline.series().stream())
                .map(SeriesContent::series)
                .toList();
        BackupStore store = known.get(0).store();
        for (String name : store.list("")) {
            Series series = Series.parse(store, name);
            if (series != null && !known.contains(series) && isAbandoned(series, nowMs)) {
                delete(series, progress);
            }
        }
    }

    private static boolean isAbandoned(Series series, long nowMs) throws IOException {
        Series.Listing listing;
        try {
            listing = series.list();
        } catch (NoSuchFileException e) {
            return false; // it is gone already
        } catch (UnavailableException e) {
            if (!e.isRefusal()) {
                throw e;
            }
            return false; // the catalog has warned of it
        }
        for (long group : listing.groups()) {
            if (!series.segments(group).isEmpty()) {
                return false;
            }
        }
        List<Long> timesMs = new ArrayList<>();
        listing.partials().forEach(partial -> timesMs.add(partial.timeMs()));
        if (listing.idleFiles().contains(series.ownerMarkPath())) {
            try {
                timesMs.add(OwnerMark.read(series).timeMs());
            } catch (BackupException | MissingKeyException | NoSuchFileException e) {
                return false; // its age is unknown
            }
        }
        return listing.snapshots().isEmpty()
                && !timesMs.isEmpty()
                && timesMs.stream().allMatch(timeMs -> nowMs - timeMs > UPLOAD_MS_MAX);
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
