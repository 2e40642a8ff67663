package io.stele.node;

import static io.stele.node.BackupFixture.files;
import static io.stele.node.BackupFixture.restore;
import static io.stele.node.BackupFixture.verify;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stele.backup.restore.BackupTimeline;
import io.stele.backup.restore.Target;
import io.stele.node.SimCluster.Member;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Members keep their backup restorable, and delete nothing that may still be needed. */
@Tag("slow")
final class BackupRepairTest {
    private static final String LONG_VALUE = "v".repeat(30_000);

    private BackupFixture backup;

    @BeforeEach
    void createFixture(@TempDir Path root) {
        backup = new BackupFixture(root);
    }

    @ParameterizedTest
    @CsvSource({".snap, true", ".snap, false", ".log, true", ".log, false"})
    void shouldReportADamagedFileAndWriteANewSnapshot(String suffix, boolean isTruncated) throws IOException {
        SimCluster cluster = backup.start(1);
        Member member = cluster.leader();
        backup.write("key", 60);
        backup.awaitBackedUp();
        cluster.until("a verification", () -> backup.status(member).verifiedTimeMs() > 0);
        List<Path> files = files(backup.directory(), suffix);
        Path file = files.get(files.size() / 2);
        List<Path> log = files(backup.directory(), ".log");
        damage(file, isTruncated);
        long damagedMs = backup.nowMs();
        backup.isFull = true;

        cluster.rounds(300 * (int) BackupFixture.INTERVAL_MS + 2000);
        assertEquals(1, backup.status(member).damagedCount());
        assertTrue(backup.status(member).verifiedTimeMs() <= damagedMs);
        assertTrue(backup.status(member).lagMs() > 0);
        assertEquals(0, backup.status(member).revision());

        backup.isFull = false;
        backup.awaitBackedUp();
        assertTrue(backup.status(member).verifiedTimeMs() > damagedMs);
        assertEquals(61, restore(Target.latest(backup.timeline())).revision());
        cluster.rounds(500);
        assertTrue(Files.exists(file) && log.stream().allMatch(Files::exists), "nothing has expired");
    }

    @Test
    void shouldKeepOlderFilesWhileNewSnapshotsAreWrittenDamaged() throws IOException {
        backup.snapshotIntervalMs = 100;
        backup.retentionCount = 1;
        SimCluster cluster = backup.start(1);
        backup.awaitBackedUp();
        cluster.rounds(500);
        Path first = files(backup.directory(), ".snap").get(0);
        backup.damagesSnapshots = true;
        backup.write("key", 20);
        cluster.rounds(1000);

        assertTrue(Files.exists(first));
        assertTrue(backup.status(cluster.leader()).damagedCount() > 0);
        assertEquals(21, backup.restoreWithFallback(Target::latest).revision());
        backup.damagesSnapshots = false;
        cluster.until("the first snapshot expires", () -> !Files.exists(first));
    }

    /** The second cluster's backup begins after the first one's end in index, revision and time. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void shouldLeaveTheBackupOfAnEarlierBootstrapAlone(boolean restarts) throws IOException {
        backup.start(3);
        backup.write("precious", 3);
        backup.awaitBackedUp();
        List<Path> first = files(backup.directory(), "");

        backup.retentionMs = 200;
        backup.snapshotIntervalMs = 200;
        backup.setUp = member -> member.isBackupHanging = true;
        SimCluster cluster = backup.start(3);
        backup.write("other", 20);
        cluster.rounds(31_000);
        for (Member member : cluster.members) {
            if (restarts) {
                member.restart();
            }
            member.isBackupHanging = false;
        }
        backup.write("later", 5);
        cluster.rounds(4000);

        assertTrue(files(backup.directory(), "").containsAll(first));
        assertEquals(2, backup.catalog().timelines().size());
    }

    /** Each member is killed between its install and its next backup, when it knows neither digest nor entry. */
    @Test
    void shouldLeaveNoGapWhenEveryMemberInstallsASnapshot() throws IOException {
        backup.isShared = false;
        backup.intervalMs = 1000;
        SimCluster cluster = backup.start(3);
        backup.awaitBackedUp();
        for (int round = 0; round < 4; round++) {
            Member behind = round % 2 == 0 ? cluster.follower() : cluster.leader();
            long missedIndex = behind.node.log().lastIndex() + 1;
            behind.kill();
            for (int i = 0; i < 80 || cluster.leader().node.log().firstIndex() <= missedIndex; i++) {
                assertEquals("ok", cluster.leader().putNow("long", LONG_VALUE + i));
                cluster.rounds(i == 60 ? 3500 : 0); // the backup releases the WAL
                cluster.rounds(i == 100 ? 31_000 : 0); // so does a leader that has just sent this member a snapshot
            }
            backup.write("last", 3);
            long appliedIndex = cluster.leader().machine().appliedIndex();
            behind.isBackupHanging = true;
            behind.start();
            cluster.until("an install", () -> behind.machine().installedIndex() >= appliedIndex);
            assertTrue(backup.status(cluster.leader()).revision()
                    >= behind.machine().revision());
            backup.write("after", 3);
            behind.kill();
            behind.isBackupHanging = false;
            behind.start();
        }
        backup.awaitBackedUp();
        backup.merge();

        BackupTimeline timeline = backup.timeline();
        assertEquals(3, timeline.series().size(), "each member has continued its series");
        assertEquals(List.of(), verify(timeline));
        assertEquals(1, timeline.ranges().size());
    }

    @Test
    void shouldSendASnapshotWhileTheDestinationHangs() {
        backup.walBytes = 0;
        SimCluster cluster = backup.start(3);
        backup.awaitBackedUp();
        Member behind = cluster.follower();
        behind.kill();
        cluster.members.forEach(member -> member.isBackupHanging = true);
        for (int i = 0; i < 40; i++) {
            assertEquals("ok", cluster.leader().putNow("long", LONG_VALUE + i));
        }
        cluster.rounds(2500);
        long appliedIndex = cluster.leader().machine().appliedIndex();

        assertFalse(cluster.leader().node.backupFeed().holdsSnapshot(appliedIndex, cluster.nowNs, cluster.nowNs));
        behind.start();
        cluster.until("an install", () -> behind.machine().installedIndex() >= appliedIndex);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void shouldSendASnapshotThatARestartedLeaderNeedsForItsQuorum(boolean isShared) {
        backup.isShared = isShared;
        SimCluster cluster = backup.start(3);
        backup.awaitBackedUp();
        Member leader = cluster.leader();
        Member behind = cluster.follower();
        long missedIndex = behind.node.log().lastIndex() + 1;
        behind.kill();
        for (int i = 0; i < 200; i++) {
            assertEquals("ok", leader.putNow("long", LONG_VALUE + i));
        }
        backup.awaitBackedUp();
        cluster.others(behind).forEach(Member::stop);

        leader.start();
        behind.start();
        assertTrue(leader.node.log().firstIndex() > missedIndex);
        cluster.rounds(2000);

        assertTrue(leader.isLeader(), "the leader has committed an entry");
        backup.awaitBackedUp();
    }

    static void damage(Path file, boolean isTruncated) throws IOException {
        byte[] bytes = Files.readAllBytes(file);
        bytes[bytes.length / 2] ^= 1;
        Files.write(file, isTruncated ? Arrays.copyOf(bytes, 100) : bytes);
    }
}
