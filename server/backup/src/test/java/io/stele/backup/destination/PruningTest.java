package io.stele.backup.destination;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stele.backup.BackupFile;
import io.stele.backup.BackupStore;
import io.stele.backup.DirectoryStore;
import io.stele.backup.OwnerMark;
import io.stele.backup.Point;
import io.stele.backup.SegmentDescriptor;
import io.stele.backup.Series;
import io.stele.backup.restore.Catalog;
import io.stele.backup.restore.Progress;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Plans over files that have only names, and the points with which they begin. */
final class PruningTest {
    private static final long MEMBER = 7;

    @TempDir
    private Path root;

    @Test
    void shouldKeepASeriesThatContinuesTheNewestSnapshot() throws IOException {
        Series first = series(1, 0);
        snapshot(first, 0);
        segment(first, 0, 10);
        Series second = series(1, 10);
        segment(second, 10, 30);
        Series other = series(2, 0);
        snapshot(other, 20);

        assertEquals(List.of(other.name()), deleted(Long.MAX_VALUE, false));
    }

    @Test
    void shouldKeepAnIdleSeriesUnlessItsMarkShowsThatItIsOld() throws IOException {
        snapshot(series(2, 0), 50);
        Series idle = series(1, 0);
        segment(idle, 0, 10);
        assertEquals(List.of(idle.name()), deleted(20, false));

        write(idle.idlePath(MEMBER), SegmentDescriptor.encode(1, point(10).at(30)));
        assertEquals(List.of(), deleted(20, false));
        write(idle.idlePath(MEMBER), new byte[SegmentDescriptor.POINT_LENGTH]);
        assertEquals(List.of(), deleted(20, false));
        assertTrue(deleted(20, true).contains(idle.name()));
    }

    @Test
    void shouldDeleteASeriesWithOnlyAnOwnerMarkOnceThatIsADayOld() throws IOException {
        Series restorable = owned(1, 100);
        snapshot(restorable, 10);
        Series abandoned = owned(2, 100);
        Series renewed = owned(3, 101);
        Series uploading = owned(4, 100);
        write(uploading.partialPath(MEMBER, "log", 101), new byte[0]);
        Series damaged = series(5, 0);
        write(damaged.ownerMarkPath(), new byte[3]);
        Series begun = owned(6, 100); // its only segment has no state, so no timeline lists it
        write(
                BackupFile.segment(begun.groupPath(5), 5, new Point(5, 1, 0, 0, 5, 0), MEMBER, 1000)
                        .path(),
                new byte[0]);
        long dayMs = TimeUnit.DAYS.toMillis(1);

        assertEquals(names(restorable, abandoned, renewed, uploading, damaged, begun), leftAt(100 + dayMs));
        assertEquals(names(restorable, renewed, uploading, damaged, begun), leftAt(101 + dayMs));
        assertEquals(names(restorable, damaged, begun), leftAt(102 + dayMs));
    }

    private List<String> leftAt(long nowMs) throws IOException {
        Catalog catalog = Catalog.read(store(), warning -> {});
        new Pruning(catalog, catalog.timelines(), 0, false).deleteAbandoned(nowMs, Progress.NONE);
        return store().list("");
    }

    private static List<String> names(Series... series) {
        return Stream.of(series).map(Series::name).toList();
    }

    private Series owned(long clusterId, long timeMs) throws IOException {
        Series series = series(clusterId, 0);
        write(series.ownerMarkPath(), new OwnerMark(MEMBER, 1, timeMs, timeMs, 4).encode(clusterId));
        return series;
    }

    private List<String> deleted(long beforeMs, boolean isForced) throws IOException {
        Catalog catalog = Catalog.read(store(), warning -> {});
        return new Pruning(catalog, catalog.timelines(), beforeMs, isForced)
                .steps().stream()
                        .filter(step -> step.whyKept() == null)
                        .map(step -> step.content().series().name())
                        .toList();
    }

    private BackupStore store() {
        return DirectoryStore.forReading(root);
    }

    private Series series(long clusterId, long startIndex) {
        return Series.of(store(), clusterId, 0, startIndex, (short) 0, false);
    }

    private void snapshot(Series series, long index) throws IOException {
        write(BackupFile.snapshot(series.name(), point(index), MEMBER, 0).path(), new byte[0]);
    }

    private void segment(Series series, long afterIndex, long index) throws IOException {
        write(
                BackupFile.segment(series.groupPath(afterIndex), afterIndex, point(index), MEMBER, 1000)
                        .path(),
                SegmentDescriptor.encode(series.clusterId(), point(afterIndex)));
    }

    /** The index is also the time. */
    private static Point point(long index) {
        return new Point(index, 1, index + 1, index, index, 0);
    }

    private void write(String path, byte[] content) throws IOException {
        Files.createDirectories(root.resolve(path).getParent());
        Files.write(root.resolve(path), content);
    }
}
