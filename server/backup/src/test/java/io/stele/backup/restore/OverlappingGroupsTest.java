package io.stele.backup.restore;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.stele.backup.BackupFile;
import io.stele.backup.DirectoryStore;
import io.stele.backup.Point;
import io.stele.backup.SegmentIndex;
import io.stele.backup.Series;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Members that write at the same time each begin a group, so the log is not in the order of the groups. */
final class OverlappingGroupsTest {
    private static final long MEMBER = 7;
    private static final int SEEDS = 100;
    private static final int INDEXES = 60;

    @TempDir
    private Path root;

    @Test
    void shouldFindTheLogBehindTheGroupsOfSlowerMembers() throws IOException {
        Series series = series(0);
        segment(series, 285, 285, 317);
        BackupFile next = segment(series, 285, 317, 335);
        segment(series, 289, 289, 292);
        segment(series, 297, 297, 306);
        write(BackupFile.snapshot(series.name(), point(285), MEMBER, 0));

        assertEquals(List.of(next), LogCursor.segmentsAfter(timeline().series(), 317));
        assertEquals(List.of(next), new SegmentIndex(series, series.list().groups()).after(317));
    }

    @Test
    void shouldCloseAGapWithASegmentOfALaterGroup() throws IOException {
        Series series = series(0);
        segment(series, 285, 285, 297);
        segment(series, 285, 400, 450);
        segment(series, 297, 297, 420);
        write(BackupFile.snapshot(series.name(), point(285), MEMBER, 0));

        assertEquals(List.of(), timeline().gaps());
        assertEquals(450, Target.latest(timeline()).index());
    }

    @Test
    @Tag("slow")
    void shouldFindEverySegmentHoweverTheGroupsOverlap() throws IOException {
        for (int seed = 0; seed < SEEDS; seed++) {
            SplittableRandom random = new SplittableRandom(seed);
            Series series = series(seed);
            List<BackupFile> segments = new ArrayList<>();
            for (int count = random.nextInt(1, 16); count > 0; count--) {
                long afterIndex = random.nextInt(INDEXES);
                long group = random.nextLong(afterIndex + 1) / 5 * 5;
                segments.add(segment(series, group, afterIndex, afterIndex + random.nextInt(1, 12)));
            }
            SeriesContent content = new SeriesContent(series, new Reading(series.store(), false, warning -> {}));
            SegmentIndex unlisted = new SegmentIndex(series, series.list().groups());
            for (long index = 0; index < 2 * INDEXES; index++) {
                Set<BackupFile> expected = around(segments, index);
                String where = "seed " + seed + ", index " + index;
                assertEquals(expected, new HashSet<>(content.segmentsAround(index)), where);
                assertEquals(expected, new HashSet<>(unlisted.around(index)), where);
                assertEquals(expected.isEmpty() ? 0 : 1, runsAround(content, index), where);
            }
        }
    }

    private static Set<BackupFile> around(List<BackupFile> segments, long index) {
        return segments.stream()
                .filter(segment -> segment.afterIndex() <= index && index <= segment.index())
                .collect(Collectors.toSet());
    }

    private static long runsAround(SeriesContent content, long index) {
        return content.runs().stream()
                .filter(run -> run.afterIndex() <= index && index <= run.last().index())
                .count();
    }

    private BackupTimeline timeline() throws IOException {
        return Catalog.read(DirectoryStore.forReading(root), warning -> {})
                .timelines()
                .get(0);
    }

    private Series series(int nonce) {
        return Series.of(DirectoryStore.forReading(root), 1, 0, 0, (short) nonce, false);
    }

    private BackupFile segment(Series series, long group, long afterIndex, long index) throws IOException {
        return write(BackupFile.segment(series.groupPath(group), afterIndex, point(index), MEMBER, 0));
    }

    private BackupFile write(BackupFile file) throws IOException {
        Path path = root.resolve(file.path());
        Files.createDirectories(path.getParent());
        Files.write(path, new byte[0]);
        return file;
    }

    private static Point point(long index) {
        return new Point(index, 1, index + 1, index, index, 0);
    }
}
