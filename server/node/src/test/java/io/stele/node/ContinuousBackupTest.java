package io.stele.node;

import static io.stele.node.BackupFixture.INTERVAL_MS;
import static io.stele.node.BackupFixture.files;
import static io.stele.node.BackupFixture.restore;
import static io.stele.node.BackupFixture.verify;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stele.backup.BackupException;
import io.stele.backup.restore.BackupTimeline;
import io.stele.backup.restore.Target;
import io.stele.machine.model.Request;
import io.stele.node.SimCluster.Member;
import io.stele.settings.BackupConfig;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What members write to a backup directory. */
@Tag("slow")
final class ContinuousBackupTest {
    private static final String LONG_VALUE = "v".repeat(30_000);

    private BackupFixture backup;

    @BeforeEach
    void createFixture(@TempDir Path root) {
        backup = new BackupFixture(root);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void shouldLeaveNoGapWhenLeadersAreKilled(boolean isShared) throws IOException {
        backup.isShared = isShared;
        SimCluster cluster = backup.start(3);
        backup.awaitBackedUp();
        for (int i = 0; i < 4; i++) {
            backup.write("round" + i + "/", 25);
            Member leader = cluster.leader();
            leader.kill();
            backup.write("meanwhile" + i + "/", 5);
            leader.start();
        }
        backup.awaitBackedUp();
        if (!isShared) {
            backup.merge();
        }

        BackupTimeline timeline = backup.timeline();
        assertEquals(isShared ? 1 : 3, timeline.series().size());
        assertEquals(List.of(), verify(timeline));
        assertEquals(1, timeline.ranges().get(0).first().revision());
        assertRestoresTheLeadersState(timeline);
    }

    @Test
    void shouldContinueASeriesThatHasNoEntryYetAfterARestart() throws IOException {
        SimCluster cluster = backup.start(1);
        Member alone = cluster.members.get(0);
        cluster.until("the series has begun", () -> alone.node.backupFeed().progress().tipIndex >= 0);
        alone.isBackupHanging = true;
        backup.write("key", 5);
        cluster.rounds(500);
        alone.stop();
        alone.isBackupHanging = false;

        alone.start();
        backup.awaitBackedUp();

        assertEquals(1, backup.timeline().series().size());
        assertEquals(List.of(), backup.timeline().gaps());
    }

    @Test
    void shouldWriteEachEntryOnceToASharedDirectory() throws IOException {
        SimCluster cluster = backup.start(3);
        backup.awaitBackedUp();
        backup.write("key", 200);
        backup.awaitBackedUp();

        String leader = "-" + Long.toHexString(cluster.leader().id()) + "-";
        assertEquals(1, files(backup.directory(), ".snap").size());
        for (Path segment : files(backup.directory(), ".log")) {
            assertTrue(segment.getFileName().toString().contains(leader), segment::toString);
        }
    }

    @Test
    void shouldLetAFollowerWriteWhileTheLeadersMountHangs() throws IOException {
        SimCluster cluster = backup.start(3);
        backup.awaitBackedUp();
        Member leader = cluster.leader();
        leader.isBackupHanging = true;
        backup.write("key", 20);

        cluster.until(
                "a follower has written",
                () -> backup.status(cluster.follower()).revision() == 21);
        cluster.until("the hang is reported", () -> backup.status(leader).problem() != null);
        assertTrue(backup.status(leader).problem().contains("has not responded"));
        assertRestoresTheLeadersState(backup.timeline());
    }

    /** After its restart the follower has no digest for the series' end, which only the follower itself knows. */
    @Test
    void shouldTakeTheSnapshotForAnUnprovenSeriesAfterAnotherMemberTakesOver() throws IOException {
        SimCluster cluster = backup.start(3);
        backup.write("before", 5);
        backup.awaitBackedUp();
        cluster.members.forEach(member -> member.isBackupHanging = true);
        backup.write("meanwhile", 5);
        Member leader = cluster.leader();
        Member follower = cluster.follower();
        cluster.untilCaughtUp(follower, leader);
        follower.stop();
        follower.isBackupHanging = false;
        follower.start();
        int segmentCount = files(backup.directory(), ".log").size();
        for (int round = 0; files(backup.directory(), ".log").size() == segmentCount; round++) {
            assertTrue(round < 10_000, "the follower wrote no segment");
            cluster.round();
        }
        follower.isBackupHanging = true;
        leader.isBackupHanging = false;
        backup.write("after", 5);
        cluster.until("the leader has written", () -> backup.status(leader).revision() == 16);
        assertEquals(1, files(backup.directory(), ".snap").size());

        cluster.members.forEach(member -> member.isBackupHanging = false);
        cluster.rounds(500);
        backup.awaitBackedUp();
        assertTrue(files(backup.directory(), ".snap").size() > 1, "the follower took no snapshot");
        assertEquals(List.of(), verify(backup.timeline()));
        assertRestoresTheLeadersState(backup.timeline());
    }

    @Test
    void shouldKeepFilesPrivateAndAddNoneWhileIdle() throws IOException {
        backup.snapshotIntervalMs = 200;
        SimCluster cluster = backup.start(1);
        backup.write("key", 3);
        cluster.rounds(600);
        List<Path> before = files(backup.directory(), "");
        cluster.rounds(2000);

        assertEquals(before, files(backup.directory(), ""));
        for (Path file : before) {
            assertEquals("rw-------", PosixFilePermissions.toString(Files.getPosixFilePermissions(file)));
            assertEquals("rwx------", PosixFilePermissions.toString(Files.getPosixFilePermissions(file.getParent())));
        }
        long justNowMs = backup.nowMs() - 3 * INTERVAL_MS;
        assertEquals(4, restore(Target.atTime(backup.timeline(), justNowMs)).revision());
    }

    @Test
    void shouldCatchUpFromTheWalAfterAFullDestinationAndARestart() throws IOException {
        SimCluster cluster = backup.start(1);
        backup.awaitBackedUp();
        Member member = cluster.leader();
        backup.isFull = true;
        writeLongValues(40);
        cluster.until("the failure is reported", () -> backup.status(member).problem() != null);
        assertTrue(backup.status(member).lagMs() > 0);
        member.stop();
        backup.isFull = false;
        member.start();
        backup.write("after", 3);
        cluster.rounds(500);

        BackupTimeline timeline = backup.timeline();
        assertEquals(1, timeline.series().size());
        assertEquals(List.of(), verify(timeline));
        assertEquals(20, restore(Target.atRevision(timeline, 20)).revision());
        assertEquals(List.of(), files(backup.directory(), ".partial"));
        assertRestoresTheLeadersState(timeline);
    }

    @Test
    void shouldReleaseTheWalAndReportAGapWhenTheDestinationHangsForLong() throws IOException {
        backup.walBytes = 256 * 1024;
        SimCluster cluster = backup.start(1);
        backup.write("before", 5);
        backup.awaitBackedUp();
        Member member = cluster.leader();
        member.isBackupHanging = true;
        writeLongValues(80);
        cluster.rounds(100);
        assertTrue(member.node.log().lengthInBytes() < 1024 * 1024, "2.4 MB were written");
        member.isBackupHanging = false;
        backup.awaitBackedUp();
        backup.write("after", 5);
        backup.awaitBackedUp();

        BackupTimeline timeline = backup.timeline();
        assertEquals(1, backup.status(member).gapCount());
        assertEquals(6, timeline.gaps().get(0).after().revision());
        assertEquals(86, timeline.gaps().get(0).before().revision());
        String refusal = assertThrows(BackupException.class, () -> Target.atRevision(timeline, 40))
                .getMessage();
        assertTrue(refusal.startsWith("revision 40 is in a gap of the backup"), refusal);
        assertEquals(6, restore(Target.atRevision(timeline, 6)).revision());
        assertRestoresTheLeadersState(timeline);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void shouldWaitForAMissingDestination(boolean returnsWithItsFiles) throws IOException {
        SimCluster cluster = backup.start(1);
        backup.write("before", 5);
        backup.awaitBackedUp();
        Member member = cluster.leader();
        Path away = Files.move(backup.directory(), backup.root.resolve("away"));
        member.killAndStart();
        backup.write("meanwhile", 5);
        cluster.rounds(200);
        assertTrue(backup.status(member).problem().endsWith("does not exist; mount or create it"));
        assertFalse(Files.exists(backup.directory()));

        if (returnsWithItsFiles) {
            Files.move(away, backup.directory());
        } else {
            Files.createDirectory(backup.directory());
        }
        backup.awaitBackedUp();
        assertEquals(List.of(), verify(backup.timeline()));
        assertRestoresTheLeadersState(backup.timeline());
    }

    @Test
    void shouldNotWriteBeneathAMountPointThatIsNotMounted() throws IOException {
        Files.createDirectories(backup.directory());
        Path record = Files.createDirectories(backup.root.resolve("data-m1")).resolve("backup-destination");
        Files.writeString(record, backup.directory() + "\n" + backup.directory() + "\n");
        SimCluster cluster = backup.start(1);
        backup.write("key", 5);
        cluster.rounds(200);

        assertTrue(backup.status(cluster.leader()).problem().contains("is not mounted"));
        assertEquals(List.of(), files(backup.directory(), ""));
        Files.delete(record);
        backup.awaitBackedUp();
        assertRestoresTheLeadersState(backup.timeline());
    }

    @Test
    void shouldRepairABackupThatLostASegmentOrItsSnapshot() throws IOException {
        SimCluster cluster = backup.start(1);
        backup.write("key", 60);
        backup.awaitBackedUp();
        List<Path> segments = files(backup.directory(), ".log");
        Files.delete(segments.get(segments.size() - 1));
        Files.delete(files(backup.directory(), ".snap").get(0));
        cluster.rounds(200);
        backup.write("more", 1);
        backup.awaitBackedUp();

        assertRestoresTheLeadersState(backup.timeline());
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void shouldDeleteExpiredFilesButNeverTheLastChain(boolean isByAge) throws IOException {
        backup.snapshotIntervalMs = 200;
        backup.retentionMs = isByAge ? 500 : 0;
        backup.retentionCount = isByAge ? 0 : 3;
        SimCluster cluster = backup.start(1);
        for (int i = 0; i < 40; i++) {
            backup.write("key" + i, 1);
            cluster.rounds(50);
        }
        BackupTimeline timeline = backup.timeline();
        assertTrue(timeline.ranges().get(0).first().revision() > 20);
        assertTrue(timeline.ranges().get(0).first().timeMs() <= backup.nowMs() - 400);
        assertTrue(files(backup.directory(), ".snap").size() <= 4);
        assertTrue(files(backup.directory(), ".log").size() < 20);
        assertEquals(List.of(), verify(timeline));

        cluster.rounds(2000);
        assertEquals(isByAge ? 1 : 3, files(backup.directory(), ".snap").size());
        assertRestoresTheLeadersState(backup.timeline());
    }

    @Test
    void shouldKeepTheWholeRetentionByDefaultHoweverOftenTheLogTriggersASnapshot() throws IOException {
        backup.snapshotIntervalMs = BackupConfig.OFF.snapshotIntervalMs();
        backup.retentionMs = BackupConfig.OFF.retentionMs();
        backup.retentionCount = BackupConfig.OFF.retentionCount();
        backup.replayBytes = 1;
        SimCluster cluster = backup.start(1);
        backup.awaitBackedUp();
        for (int i = 0; i < 80; i++) {
            assertEquals("ok", cluster.leader().putNow("key", "v".repeat(3000)));
            cluster.leader().ask(new Request.Compact(cluster.leader().machine().revision(), true));
            cluster.rounds(60);
        }

        assertEquals(1, backup.timeline().ranges().get(0).first().revision());
        assertTrue(files(backup.directory(), ".snap").size() > 20);
    }

    @ParameterizedTest
    @ValueSource(ints = {5, 30})
    void shouldKeepTheTimelinesOfTwoBootstrapsApart(int secondCount) throws IOException {
        backup.retentionMs = 60_000;
        long clusterId = backup.start(3).leader().node.identity().clusterId();
        backup.write("first", 15);
        backup.awaitBackedUp();
        long firstDigest = backup.cluster.leader().machine().digestLow();
        Map<Path, Long> firstFiles = sizes();

        assertEquals(clusterId, backup.start(3).leader().node.identity().clusterId());
        backup.write("second", secondCount);
        backup.awaitBackedUp();

        assertTrue(sizes().entrySet().containsAll(firstFiles.entrySet()));
        assertTwoTimelines(firstDigest);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void shouldStartANewTimelineAfterForceNewCluster(boolean restartsFirst) throws IOException {
        SimCluster cluster = backup.start(3);
        backup.write("common", 5);
        backup.awaitBackedUp();
        Member survivor = cluster.follower();
        survivor.kill();
        backup.write("lost", 10);
        backup.awaitBackedUp();
        long firstDigest = cluster.leader().machine().digestLow();
        cluster.others(survivor).forEach(Member::kill);

        cluster.forcesNew = true;
        survivor.start();
        cluster.forcesNew = false;
        survivor.isBackupHanging = restartsFirst;
        backup.write("forced", 20);
        if (restartsFirst) {
            survivor.stop();
            survivor.isBackupHanging = false;
            survivor.start();
        }
        backup.awaitBackedUp();

        List<BackupTimeline> timelines = backup.catalog().timelines();
        for (BackupTimeline timeline : timelines) {
            assertTrue(verify(timeline).stream().allMatch(problem -> problem.startsWith("gap")));
        }
        assertEquals(
                2,
                timelines.stream()
                        .mapToInt(timeline -> timeline.series().size())
                        .sum());
        assertEquals(
                firstDigest, restore(Target.atRevision(timelines.get(0), 16)).digest());
        assertRestoresTheLeadersState(timelines.get(timelines.size() - 1));
        if (!restartsFirst) {
            assertTwoTimelines(firstDigest);
        }
    }

    private void assertTwoTimelines(long firstDigest) throws IOException {
        List<BackupTimeline> timelines = backup.catalog().timelines();
        assertEquals(2, timelines.size());
        assertTrue(assertThrows(BackupException.class, backup::timeline)
                .getMessage()
                .contains("holds 2 timelines; choose one with --history"));
        BackupTimeline first = backup.catalog()
                .select(timelines.get(0).series().get(0).series().name());
        assertEquals(List.of(), verify(first));
        assertEquals(firstDigest, restore(Target.latest(first)).digest());
        assertEquals(List.of(), verify(timelines.get(1)));
        assertRestoresTheLeadersState(timelines.get(1));
    }

    private Map<Path, Long> sizes() throws IOException {
        List<Map.Entry<Path, Long>> sizes = new ArrayList<>();
        for (Path file : files(backup.directory(), "")) {
            sizes.add(Map.entry(file, Files.size(file)));
        }
        return sizes.stream().collect(Collectors.toMap(Map.Entry::getKey, Map.Entry::getValue));
    }

    private void writeLongValues(int count) {
        for (int i = 0; i < count; i++) {
            assertEquals("ok", backup.cluster.leader().putNow("long", LONG_VALUE + i));
        }
    }

    private void assertRestoresTheLeadersState(BackupTimeline timeline) {
        var live = backup.cluster.leader().machine();
        assertNotNull(restore(Target.latest(timeline), restored -> {
            assertEquals(live.revision(), restored.revision());
            assertEquals(live.digestLow(), restored.digestLow());
            assertEquals(live.digestHigh(), restored.digestHigh());
        }));
    }
}
