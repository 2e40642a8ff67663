package io.stele.node;

import static io.stele.node.BackupFixture.files;
import static io.stele.node.BackupFixture.restore;
import static io.stele.node.BackupFixture.verify;
import static io.stele.node.BackupRepairTest.damage;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stele.backup.BackupException;
import io.stele.backup.DirectoryStore;
import io.stele.backup.restore.BackupTimeline;
import io.stele.backup.restore.Catalog;
import io.stele.backup.restore.Deletions;
import io.stele.backup.restore.Fallback;
import io.stele.backup.restore.Progress;
import io.stele.backup.restore.Replay;
import io.stele.backup.restore.StateName;
import io.stele.backup.restore.Target;
import io.stele.machine.model.Request;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The commands find their way through a backup that is damaged, incomplete or changing. */
@Tag("slow")
final class BackupFallbackTest {
    private BackupFixture backup;

    @BeforeEach
    void createFixture(@TempDir Path root) {
        backup = new BackupFixture(root);
    }

    @Test
    void shouldFallBackToOlderSnapshots() throws IOException {
        backup.snapshotIntervalMs = 100;
        backup.start(1);
        backup.write("key", 150);
        backup.awaitBackedUp();
        List<Path> snapshots = files(backup.directory(), ".snap");
        assertTrue(snapshots.size() > 2);
        for (int i = 1; i < snapshots.size(); i++) {
            damage(snapshots.get(i), i % 2 == 0);
        }

        assertEquals(151, backup.restoreWithFallback(Target::latest).revision());
        assertEquals(snapshots.size() - 1, backup.warnings.size());
        damage(snapshots.get(0), true);
        assertTrue(refusal().startsWith(snapshots.get(0).toString()));
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void shouldTakeEachEntryFromAMemberThatHasIt(boolean isDeleted) throws IOException {
        backup.isShared = false;
        backup.start(3);
        backup.awaitBackedUp();
        List<Long> times = new ArrayList<>();
        for (int i = 0; i < 6; i++) {
            backup.write("key" + i, 5);
            backup.awaitBackedUp();
            times.add(backup.nowMs() - 1);
            backup.cluster.rounds(200);
        }
        backup.merge();
        List<Path> segments = files(backup.directory(), ".log");
        List<Path> series = segments.stream()
                .map(file -> file.getParent().getParent())
                .distinct()
                .toList();
        for (Path file : segments) {
            long revision = Long.parseLong(file.getFileName().toString().split("-", -1)[2]);
            if (revision > 1
                    && revision <= 26
                    && (revision - 2) / 5 % 3 != series.indexOf(file.getParent().getParent())) {
                if (isDeleted) {
                    Files.delete(file);
                } else {
                    damage(file, false);
                }
            }
        }

        assertEquals(31, backup.restoreWithFallback(Target::latest).revision());
        assertEquals(
                16,
                backup.restoreWithFallback(timeline -> Target.atTime(timeline, times.get(2)))
                        .revision());
        assertEquals(isDeleted, verify(backup.timeline()).isEmpty());
    }

    @Test
    void shouldSayHowFarItCanRestore() throws IOException {
        backup.start(1);
        backup.write("key", 150);
        backup.awaitBackedUp();
        List<Path> segments = files(backup.directory(), ".log");
        Path file = segments.get(segments.size() - 2);
        damage(file, false);
        long index = Long.parseLong(refusal().replaceAll(".*--to-index (\\d+).*", "$1"));

        assertEquals(
                index,
                backup.restoreWithFallback(timeline -> Target.atIndex(timeline, index))
                        .index());
        assertThrows(
                BackupException.class,
                () -> backup.restoreWithFallback(timeline -> Target.atIndex(timeline, index + 1)));
        Files.delete(file);
        long end = Long.parseLong(refusal().replaceAll(".*--to-index (\\d+).*", "$1"));
        assertEquals(Long.parseLong(file.getFileName().toString().split("-", -1)[0]), end);
    }

    /** A copy has the log as it was listed, and later idle marks and snapshots. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void shouldRestoreACopyOfALiveDirectory(boolean hasNewSnapshot) throws IOException {
        backup.snapshotIntervalMs = hasNewSnapshot ? 100 : Long.MAX_VALUE;
        backup.start(1);
        backup.write("key", 10);
        backup.cluster.rounds(300);
        List<Path> listed = files(backup.directory(), ".log");
        backup.write("later", 10);
        backup.cluster.rounds(300);
        for (Path file : files(backup.directory(), ".log")) {
            if (!listed.contains(file)) {
                Files.delete(file);
            }
        }

        BackupTimeline timeline = backup.timeline();
        assertEquals(List.of(), verify(timeline));
        assertEquals(hasNewSnapshot ? 21 : 11, restore(Target.latest(timeline)).revision());
        assertEquals(!hasNewSnapshot, timeline.shortfall().orElse("").contains("had reached revision 21"));
    }

    @Test
    void shouldWorkOnAListingWhoseFilesHaveExpired() throws IOException {
        backup.snapshotIntervalMs = 100;
        backup.retentionCount = 1;
        backup.start(1);
        backup.write("key", 30);
        backup.cluster.rounds(300);
        List<BackupTimeline> stale = List.of(backup.timeline(), backup.timeline(), backup.timeline());
        Path snapshot = files(backup.directory(), ".snap").get(0);
        backup.write("later", 30);
        backup.cluster.rounds(300);
        backup.cluster.leader().isBackupHanging = true;
        backup.cluster.leader().ask(Request.delete("key1"));
        assertFalse(Files.exists(snapshot));

        assertEquals(List.of(), verify(stale.get(0)));
        assertEquals(
                61,
                Fallback.run(stale.get(1), Target::latest, BackupFixture::restore)
                        .snapshot()
                        .revision());
        List<Deletions.Deletion> found = new ArrayList<>();
        new Deletions(new byte[0], Long.MIN_VALUE, Long.MAX_VALUE, found::add)
                .search(stale.get(2), Progress.NONE, replay -> BackupFixture.run(replay, machine -> {}));
        assertEquals(List.of(), found);
    }

    @Test
    void shouldFindAStateInEachMembersDirectoryAmongOtherTimelines() throws IOException {
        backup.isShared = false;
        List<Replay.Result> states = new ArrayList<>();
        for (String prefix : List.of("first", "second")) {
            backup.start(3);
            backup.write(prefix, 20);
            backup.awaitBackedUp();
            List<BackupTimeline> timelines = catalogOf("m1").timelines();
            states.add(restore(Target.atRevision(timelines.get(timelines.size() - 1), 10)));
        }
        Catalog other = catalogOf("m2");
        long clusterId = other.timelines().get(0).clusterId();

        for (Replay.Result state : states) {
            StateName name = StateName.parse(new StateName(clusterId, state.index(), state.digest()).toString());
            assertEquals(
                    state.digest(),
                    restore(Target.atIndex(other.holding(name), name.index())).digest());
        }
        assertThrows(
                BackupException.class,
                () -> other.holding(new StateName(clusterId, states.get(0).index(), 1)));
    }

    private Catalog catalogOf(String member) throws IOException {
        return Catalog.read(DirectoryStore.forReading(backup.directoryOf(member)), backup.warnings::add);
    }

    private String refusal() {
        return assertThrows(BackupException.class, () -> backup.restoreWithFallback(Target::latest))
                .getMessage();
    }
}
