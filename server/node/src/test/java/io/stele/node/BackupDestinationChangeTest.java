package io.stele.node;

import static io.stele.node.BackupFixture.files;
import static io.stele.node.BackupFixture.restore;
import static io.stele.node.BackupFixture.verify;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.stele.backup.agent.Bookmark;
import io.stele.backup.restore.BackupTimeline;
import io.stele.backup.restore.Target;
import io.stele.node.SimCluster.Member;
import io.stele.protocol.codec.MemberOperation;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Members that come to share a destination write one series of one timeline, whether or not they were recovered. */
@Tag("slow")
final class BackupDestinationChangeTest {
    private BackupFixture backup;
    private SimCluster cluster;

    /** With seed 35, two recovered members want to begin a series at the same moment. */
    static Stream<Arguments> seeds() {
        return IntStream.concat(IntStream.range(0, Integer.getInteger("stele.backup.seeds", 11)), IntStream.of(35))
                .distinct()
                .boxed()
                .flatMap(seed -> Stream.of(Arguments.of(seed, false), Arguments.of(seed, true)));
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void shouldWriteOneTimelineToEachDestination(int seed, boolean isRecovered, @TempDir Path root) throws IOException {
        Random random = new Random(seed);
        backup = new BackupFixture(root);
        backup.isShared = random.nextInt(3) > 0;
        growToThreeMembers(isRecovered);

        for (int change = 0; change < 3; change++) {
            if (backup.isShared && random.nextInt(3) == 0) {
                Files.move(backup.directory(), root.resolve("lost" + change));
                Files.createDirectory(backup.directory());
            } else {
                backup.isShared = true;
                backup.directoryName = "destination" + change;
                restartMembers(random);
            }
            cluster.rounds(3000); // until every member has looked for older series
            assertOneSeriesGrows();
            BackupTimeline timeline = backup.timeline();
            assertEquals(List.of(), verify(timeline));
            assertEquals(
                    cluster.leader().machine().digestLow(),
                    restore(Target.latest(timeline)).digest());
        }
    }

    @Test
    void shouldLetARolledBackFollowerJoinTheSeriesOfItsPeers(@TempDir Path root) throws IOException {
        backup = new BackupFixture(root);
        growToThreeMembers(true);
        Member follower = cluster.follower();
        Path bookmark = root.resolve("data-" + follower.name).resolve(Bookmark.NAME);
        byte[] image = Files.readAllBytes(bookmark);
        Files.move(backup.directory(), root.resolve("former"));
        Files.createDirectory(backup.directory());
        cluster.rounds(3000);
        assertEquals(1, backup.catalog().timelines().size());

        follower.stop();
        Files.write(bookmark, image);
        follower.start();
        cluster.rounds(3000);

        assertEquals(1, backup.timeline().series().size());
        assertOneSeriesGrows();
    }

    /** The followers give up waiting for the leader together, before or while it returns. */
    @Test
    void shouldBeginOneSeriesWhenAllMembersBeginAtOnce(@TempDir Path root) throws IOException {
        backup = new BackupFixture(root);
        growToThreeMembers(true);
        Member leader = cluster.leader();
        for (int delay = 100; delay < 260; delay += 10) {
            Files.move(backup.directory(), root.resolve("lost" + delay));
            Files.createDirectory(backup.directory());
            leader.isBackupHanging = true;
            cluster.rounds(delay);
            leader.isBackupHanging = false;
            cluster.rounds(500);
            backup.awaitBackedUp();
            assertEquals(1, backup.timeline().series().size());
        }
    }

    private void growToThreeMembers(boolean isRecovered) {
        cluster = backup.start(1);
        backup.write("first", 3);
        backup.awaitBackedUp();
        Member first = cluster.leader();
        cluster.forcesNew = isRecovered;
        first.killAndStart();
        cluster.forcesNew = false;
        backup.write("second", 3);
        backup.awaitBackedUp();
        for (String name : List.of("m2", "m3")) {
            assertEquals("ok", first.change(MemberOperation.ADD_LEARNER, 0, "http://" + name + ":2380"));
            Member added = cluster.join(name, first.idOf(name));
            cluster.untilReady(added);
            backup.awaitBackedUp();
            assertEquals("ok", first.change(MemberOperation.PROMOTE, added.id(), ""));
        }
        backup.awaitBackedUp();
    }

    /** In any order, and with or without time for one member to begin a series before the next. */
    private void restartMembers(Random random) {
        List<Member> members = new ArrayList<>(cluster.members);
        Collections.shuffle(members, random);
        for (Member member : members) {
            member.stop();
            member.start();
            if (random.nextBoolean()) {
                cluster.untilReady(member);
                backup.write("meanwhile", random.nextInt(4));
                cluster.rounds(random.nextInt(600));
            }
        }
    }

    private void assertOneSeriesGrows() throws IOException {
        List<Path> before = files(backup.directory(), ".log");
        backup.write("later", 3);
        backup.awaitBackedUp();
        List<Path> grown = files(backup.directory(), ".log").stream()
                .filter(segment -> !before.contains(segment))
                .map(segment -> backup.directory().relativize(segment).getName(0))
                .distinct()
                .toList();
        assertEquals(1, grown.size(), grown::toString);
    }
}
