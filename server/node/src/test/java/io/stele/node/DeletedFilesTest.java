package io.stele.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stele.node.SimCluster.Member;
import io.stele.protocol.ApiError;
import io.stele.storage.file.StorageException;
import io.stele.storage.file.sim.SimDisk;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Another program deletes or replaces the files of running members. No acknowledged write may be lost. */
class DeletedFilesTest {
    private static final String REFUSED = ApiError.UNHEALTHY.text();
    private static final String VALUE = "v".repeat(3000);
    private static final int SECOND_ROUNDS = 1000;

    private final List<String> acknowledged = new ArrayList<>();
    private int putCount;

    @ParameterizedTest
    @ValueSource(strings = {".*", ".*\\.log", "wal\\.headers", "pages", "superblock"})
    void shouldRefuseWritesAndSurviveAPowerCut(String pattern) {
        try (SimCluster cluster = new SimCluster(1)) {
            Member member = cluster.leader();
            write(member, 100);

            member.host.deleteFiles(name -> name.matches(pattern));
            write(member, 1);
            cluster.rounds(SECOND_ROUNDS);

            assertEquals(REFUSED, member.putNow("late", "v"));
            assertEquals(VALUE, member.getNow("key1", false));
            assertTrue(member.node.state().lostFilesProblem().contains("has put them back"));
            member.host.cutPower(1);
            member.start();
            assertRecovered(cluster);
        }
    }

    @Test
    void shouldPutTheFilesBackWhenItStopsBeforeTheNextCheck() {
        try (SimCluster cluster = new SimCluster(1)) {
            Member member = cluster.leader();
            write(member, 10);

            member.host.deleteFiles(name -> true);
            member.restart();

            assertRecovered(cluster);
        }
    }

    @Test
    void shouldWaitForSpaceAndPutTheFilesBackAsOftenAsTheyGo() {
        try (SimCluster cluster = new SimCluster(1)) {
            Member member = cluster.leader();
            write(member, 10);

            member.host.deleteFiles(name -> true);
            member.host.fillDisk(0);
            cluster.rounds(SECOND_ROUNDS);
            assertTrue(member.node.state().storageFigures().areFilesUnsaved());
            assertTrue(member.node.state().lostFilesProblem().contains("Do not stop it"));
            assertEquals(VALUE, member.getNow("key1", false));

            member.host.freeDisk();
            cluster.rounds(SECOND_ROUNDS);
            assertFalse(member.node.state().storageFigures().areFilesUnsaved());
            member.host.deleteFiles(DeletedFilesTest::isSegment);
            cluster.rounds(SECOND_ROUNDS);

            member.killAndStart();
            assertRecovered(cluster);
        }
    }

    @Test
    void shouldGoOnWithoutHarmlessFiles() {
        try (SimCluster cluster = new SimCluster(1)) {
            Member member = cluster.leader();
            member.disk.replace("pages.bak", new byte[1]);
            write(member, 10);

            member.host.deleteFiles(name -> name.equals("ballast") || name.equals("pages.bak"));
            cluster.rounds(SECOND_ROUNDS);

            write(member, 300);
            assertFalse(member.node.areFilesLost());
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldServeWithoutTheAffectedMemberAndNotCountIt(boolean isLeader) {
        try (SimCluster cluster = new SimCluster(3)) {
            write(cluster.leader(), 10);
            Member affected = isLeader ? cluster.leader() : cluster.follower();

            affected.host.deleteFiles(DeletedFilesTest::isSegment);
            cluster.until("the loss is noticed", affected.node::areFilesLost);
            write(cluster.others(affected).get(0), 100);
            assertFalse(affected.isLeader());
            assertEquals(REFUSED, affected.putNow("refused", "v"));
            assertEquals(REFUSED, affected.getNow("key1", false));

            Member leader = cluster.leader();
            Member third = cluster.beside(leader, affected);
            third.kill();
            assertNotEquals("ok", leader.putNow("alone", "v"));

            affected.restart();
            assertRecovered(cluster);
        }
    }

    @Test
    void shouldNotInstallASnapshotAfterTheLoss() {
        try (SimCluster cluster = new SimCluster(3)) {
            Member leader = cluster.leader();
            Member affected = cluster.follower();
            write(leader, 10);

            affected.host.deleteFiles(name -> true);
            cluster.until("the loss is noticed", affected.node::areFilesLost);
            long durableIndex = affected.node.raft().durableIndex();
            write(leader, 700);
            cluster.rounds(SECOND_ROUNDS);
            assertTrue(leader.node.log().firstIndex() > durableIndex + 1, "the member needs a snapshot");
            assertEquals(durableIndex, affected.node.raft().durableIndex());

            affected.restart();
            cluster.untilCaughtUp(affected, leader);
            assertEquals(VALUE, affected.getNow("key700", true));
        }
    }

    @Test
    void shouldKeepItsFilesIfASnapshotInstallIsTheFirstToMissThem() {
        try (SimCluster cluster = new SimCluster(3)) {
            Member leader = cluster.leader();
            Member affected = cluster.follower();
            write(leader, 10);
            affected.stop();
            write(leader, 700);
            affected.start();
            cluster.until("a snapshot arrives", () -> affected.disk.names().contains("incoming1"));

            affected.host.deleteFiles(StorageRecovery::needs);
            assertThrows(StorageException.class, () -> cluster.untilCaughtUp(affected, leader));
            affected.node.saveLostFiles();
            affected.killAndStart();

            assertTrue(affected.node.log().lastIndex() > 10);
            cluster.untilCaughtUp(affected, leader);
            assertEquals(VALUE, affected.getNow("key700", true));
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2})
    void shouldServeAgainOnceAMajorityHasRestarted(int last) {
        try (SimCluster cluster = new SimCluster(3)) {
            write(cluster.leader(), 10);
            cluster.members.forEach(member -> member.host.deleteFiles(name -> true));
            cluster.rounds(SECOND_ROUNDS);

            for (Member member : cluster.others(cluster.members.get(last))) {
                member.restart();
                cluster.rounds(SECOND_ROUNDS);
            }

            assertRecovered(cluster);
        }
    }

    static IntStream seeds() {
        return IntStream.rangeClosed(1, Integer.getInteger("stele.deleted.seeds", 16));
    }

    /** Under constant writes, while segments are recycled and checkpoints run, all members lose some of their files. */
    @ParameterizedTest
    @MethodSource("seeds")
    void shouldKeepEveryAcknowledgedWrite(int seed) {
        SplittableRandom random = new SplittableRandom(seed);
        try (SimCluster cluster = new SimCluster(random.nextBoolean() ? 1 : 3)) {
            Member leader = cluster.leader();
            write(leader, 1 + random.nextInt(30));
            List<SimDisk> images =
                    cluster.members.stream().map(member -> member.host.image()).toList();
            write(leader, random.nextInt(500));
            for (int i = 0; i < images.size(); i++) {
                assertFalse(cluster.members.get(i).node.areFilesLost(), "a false alarm");
                takeFiles(cluster.members.get(i), images.get(i), random);
            }

            long deadlineNs = cluster.nowNs + SECOND_ROUNDS * 1_000_000L;
            while (put(leader)) {
                assertTrue(cluster.nowNs < deadlineNs, "writes are still acknowledged");
            }
            cluster.rounds(SECOND_ROUNDS);
            for (Member member : cluster.members) {
                assertTrue(member.node.areFilesLost());
                switch (random.nextInt(3)) {
                    case 0 -> member.stop();
                    case 1 -> member.kill();
                    default -> member.host.cutPower(random.nextLong());
                }
            }
            cluster.members.forEach(Member::start);
            assertRecovered(cluster);
        }
    }

    private static void takeFiles(Member member, SimDisk oldImage, SplittableRandom random) {
        List<String> vital =
                member.disk.names().stream().filter(StorageRecovery::needs).toList();
        String one = vital.get(random.nextInt(vital.size()));
        switch (random.nextInt(4)) {
            case 0 -> member.host.deleteFiles(one::equals);
            case 1 -> member.host.deleteFiles(DeletedFilesTest::isSegment);
            case 2 -> member.host.deleteFiles(name -> name.equals(one) || random.nextBoolean());
            default -> member.host.replaceFiles(oldImage, name -> name.equals("pages") || random.nextBoolean());
        }
    }

    private static boolean isSegment(String name) {
        return name.endsWith(".log");
    }

    private boolean put(Member member) {
        String key = "key" + ++putCount;
        return member.putNow(key, VALUE).equals("ok") && acknowledged.add(key);
    }

    private void write(Member member, int count) {
        for (int i = 0; i < count; i++) {
            assertTrue(put(member), "put " + putCount);
        }
    }

    private void assertRecovered(SimCluster cluster) {
        Member leader = cluster.leader();
        for (String key : acknowledged) {
            assertEquals(VALUE, leader.getNow(key, false), key);
        }
        write(leader, 1);
    }
}
