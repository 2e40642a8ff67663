package io.stele.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stele.admin.backup.SnapshotSalvage;
import io.stele.backup.snapshot.SteleSnapshotSource;
import io.stele.node.SimCluster.Member;
import io.stele.node.snapshot.SnapshotRestore;
import io.stele.node.state.SetAsideStates;
import io.stele.protocol.snapshot.SnapshotReader;
import io.stele.settings.ClusterConfig;
import io.stele.storage.file.sim.SimDisk;
import io.stele.storage.wal.TimelineId;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Members with the same names, addresses and cluster ID, whose timelines may differ. */
final class TimelineIdTest {

    @AutoClose
    private SimCluster cluster;

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldKeepTheSurvivorApartFromEmptiedMembers(boolean isLegacy) {
        start(isLegacy);
        Member survivor = cluster.leader();
        long clusterId = survivor.node.identity().clusterId();
        cluster.members.forEach(Member::kill);
        for (Member emptied : cluster.others(survivor)) {
            emptied.host.emptyDisk();
            emptied.start();
        }
        for (int i = 0; i < 30; i++) {
            assertEquals("ok", cluster.leader().putNow("new" + i, "v"));
        }
        cluster.others(survivor).forEach(Member::restart);
        survivor.start();
        cluster.rounds(5000);

        assertEquals(clusterId, cluster.leader().node.identity().clusterId());
        assertEquals(0, survivor.node.raft().leaderId());
        cluster.members.forEach(Member::kill);
        cluster.forcesNew = true;
        survivor.start();
        assertEquals("v", survivor.getNow("old", false));
        assertEquals("none", survivor.getNow("new0", false));
    }

    /** An upgrade starts two members without their disks. One then gets its disk back. */
    @Test
    void shouldRefuseTheRealDiskOfAMemberThatRanWithoutIt() {
        start(true);
        Member remounted = cluster.members.get(0);
        Member empty = cluster.members.get(1);
        cluster.members.forEach(Member::kill);
        SimDisk real = remounted.host.image();
        for (Member member : List.of(remounted, empty)) {
            member.host.restore(new SimDisk());
            member.start();
        }
        assertEquals("ok", cluster.leader().putNow("new", "v"));
        remounted.kill();
        remounted.host.restore(real);
        remounted.start();
        cluster.rounds(5000);
        assertFalse(timelineId(empty).matches(timelineId(remounted)));
        assertEquals(0, remounted.node.raft().leaderId());
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    @Tag("slow")
    void shouldServeAgainOnceTheRealDisksAreMounted(boolean isLegacy) {
        start(isLegacy);
        Member survivor = cluster.leader();
        List<Member> unmounted = cluster.others(survivor);
        cluster.members.forEach(Member::stop);
        List<SimDisk> disks =
                unmounted.stream().map(member -> member.host.image()).toList();
        for (Member member : unmounted) {
            member.host.emptyDisk();
            member.start();
        }
        assertEquals("ok", cluster.leader().putNow("new", "v"));
        unmounted.forEach(Member::restart);
        survivor.start();
        cluster.rounds(5000);

        unmounted.forEach(Member::kill);
        startOn(unmounted, disks);
        assertEquals("v", cluster.leader().getNow("old", false));
    }

    @Test
    void shouldDrawANewTimelineIdForAForcedCluster() {
        start(false);
        Member forced = cluster.leader();
        TimelineId before = timelineId(forced);
        cluster.members.forEach(member -> assertEquals(before, timelineId(member)));
        cluster.forcesNew = true;
        forced.restart();
        assertEquals(TimelineId.Status.SETTLED, timelineId(forced).status());
        assertFalse(timelineId(forced).matches(before));
    }

    @Test
    void shouldGiveAnEmptiedMemberTheLegacyTimelineId() {
        start(true);
        Member emptied = cluster.follower();
        emptied.kill();
        emptied.host.emptyDisk();
        emptied.start();
        cluster.untilReady(emptied);

        assertEquals(TimelineId.LEGACY, timelineId(emptied));
        assertEquals("v", emptied.getNow("old", false));
    }

    /** One member ran a release without timeline IDs, one has met it, and one was down. */
    @Test
    void shouldUniteTheFormsOfALegacyTimelineId() {
        start(false);
        TimelineId drawn = timelineId(cluster.leader());
        cluster.members.forEach(Member::kill);
        cluster.members.get(0).host.saveTimelineId(TimelineId.LEGACY);
        cluster.members.get(1).host.saveTimelineId(drawn.with(TimelineId.Status.LEGACY));
        cluster.members.forEach(Member::start);
        cluster.rounds(3000);

        cluster.members.get(1).kill();

        assertEquals("ok", cluster.leader().putNow("new", "v"));
        assertEquals("v", cluster.leader().getNow("old", false));
    }

    @ParameterizedTest
    @ValueSource(strings = {"pages", "wal.*", "pages|wal.*"})
    @Tag("slow")
    void shouldKeepADamagedSurvivorApartFromEmptiedMembers(String damagedFiles) {
        start(true);
        cluster.expectsFences = true;
        Member survivor = cluster.leader();
        cluster.members.forEach(Member::kill);
        startOn(cluster.others(survivor), List.of(new SimDisk(), new SimDisk()));
        assertEquals("ok", cluster.leader().putNow("new", "v"));

        damage(survivor, damagedFiles);
        survivor.start();
        cluster.rounds(5000);

        assertTrue(timelineId(survivor).isLegacy());
        assertEquals(0, survivor.node.raft().leaderId());
    }

    private static void damage(Member member, String filePattern) {
        for (String name : member.disk.names()) {
            if (name.matches(filePattern)) {
                byte[] bytes = member.disk.bytes(name);
                Arrays.fill(bytes, (byte) 0x55);
                member.disk.replace(name, bytes);
            }
        }
    }

    /** Two disks go back to old images, which have the cluster's timeline ID, and outvote the third. */
    @Test
    void shouldRefuseAMajorityThatHasLostItsWrites() {
        start(false);
        Member survivor = cluster.leader();
        loseAWriteOf(survivor);

        assertNotEquals("v", survivor.getNow("lost", false));
        assertEquals(0, survivor.node.raft().leaderId());
        assertEquals("v", survivor.getNow("lost", true));
        assertEquals("ok", cluster.leader().putNow("new", "v"));
    }

    /** The majority uses the term of the lost write again, so only the digests differ. */
    @Test
    void shouldSetAsideWritesThatTheMajorityHasLost(@TempDir Path directory) throws IOException {
        start(false);
        cluster.expectsFences = true;
        Member survivor = cluster.follower();
        loseAWriteOf(survivor);
        cluster.until("repaired", () -> survivor.node.fencedCount() > 0 && !survivor.node.isFenced());
        assertEquals("none", survivor.getNow("lost", false));
        assertTrue(survivor.node.state().storageFigures().hasDivergedState());

        Path kept = Files.write(directory.resolve("kept"), survivor.disk.durableBytes(SetAsideStates.FIRST_DIVERGED));
        try (InputStream content = SnapshotSalvage.open(kept)) {
            SnapshotSalvage.write(kept, content, directory.resolve("snapshot"));
        }
        try (SnapshotReader snapshot = SnapshotReader.stream(directory.resolve("snapshot"))) {
            SnapshotRestore restore = new SnapshotRestore(
                    new SteleSnapshotSource(snapshot), ClusterConfig.alone("m", "t"), "m", revision -> 0);
            assertEquals(2, restore.into(directory.resolve("restored")).keyCount());
        }
    }

    /** The survivor becomes the leader, unless it is, and takes a write that the others' images lack. */
    private void loseAWriteOf(Member survivor) {
        List<Member> reverted = cluster.others(survivor);
        List<SimDisk> images =
                reverted.stream().map(member -> member.host.image()).toList();
        assertEquals("ok", cluster.leader().moveLeader(survivor.id()));
        assertEquals("ok", survivor.putNow("lost", "v"));
        cluster.members.forEach(Member::stop);
        startOn(reverted, images);
        assertEquals("ok", cluster.leader().putNow("old", "changed"));
        survivor.start();
    }

    /** With {@code isLegacy}, the data is left as by a release without timeline IDs. */
    private void start(boolean isLegacy) {
        cluster = new SimCluster(3);
        assertEquals("ok", cluster.leader().putNow("old", "v"));
        cluster.rounds(500);
        if (isLegacy) {
            cluster.members.forEach(Member::kill);
            cluster.members.forEach(member -> member.host.saveTimelineId(TimelineId.LEGACY));
            cluster.members.forEach(Member::start);
            cluster.members.forEach(cluster::untilReady);
            cluster.rounds(500);
        }
    }

    private static void startOn(List<Member> members, List<SimDisk> images) {
        for (int i = 0; i < images.size(); i++) {
            members.get(i).host.restore(images.get(i));
            members.get(i).start();
        }
    }

    private static TimelineId timelineId(Member member) {
        return member.node.superblock().timelineId();
    }
}
