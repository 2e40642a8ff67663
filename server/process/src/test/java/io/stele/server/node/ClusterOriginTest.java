package io.stele.server.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stele.machine.FeatureLevel;
import io.stele.server.config.ClusterConfig;
import io.stele.server.directory.SnapshotSalvage;
import io.stele.server.node.SimCluster.Member;
import io.stele.server.node.snapshot.SnapshotRestore;
import io.stele.server.node.state.SetAsideStates;
import io.stele.storage.file.FileStore;
import io.stele.storage.file.sim.SimDisk;
import io.stele.storage.wal.ClusterOrigin;
import io.stele.storage.wal.Superblock;
import io.stele.transport.codec.MemberOperation;
import io.stele.transport.peer.codec.IntroductionDecoder;
import io.stele.transport.peer.codec.MessageHeaderDecoder;
import io.stele.transport.peer.codec.MessageHeaderEncoder;
import io.stele.transport.peer.sim.SimPeerFaults;
import io.stele.transport.snapshot.SnapshotReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Members with the same names, addresses and cluster ID, whose histories may differ. */
final class ClusterOriginTest {
    private static final int NEW = FeatureLevel.CURRENT;
    private static final int OLD = FeatureLevel.CLUSTER_ORIGIN - 1;

    @AutoClose
    private SimCluster cluster;

    @ParameterizedTest
    @CsvSource({"false, false", "true, false", "true, true"})
    void shouldKeepTheSurvivorApartFromEmptiedMembers(boolean wasOld, boolean isStillOld) {
        start(member -> member.featureLevel = wasOld ? OLD : NEW);
        Member survivor = cluster.leader();
        long clusterId = survivor.node.identity().clusterId();
        cluster.members.forEach(Member::kill);
        for (Member emptied : cluster.others(survivor)) {
            emptied.host.emptyDisk();
            emptied.featureLevel = NEW;
            emptied.start();
        }
        for (int i = 0; i < 30; i++) {
            assertEquals("ok", cluster.leader().putNow("new" + i, "v"));
        }
        cluster.others(survivor).forEach(Member::restart);
        survivor.featureLevel = isStillOld ? OLD : NEW;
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

    /** An upgrade starts two members without their disks. One then gets its disk back, and perhaps its old release. */
    @ParameterizedTest
    @ValueSource(ints = {OLD, NEW})
    void shouldRefuseTheRealDiskOfAMemberThatRanWithoutIt(int level) {
        start(member -> member.featureLevel = OLD);
        Member remounted = cluster.members.get(0);
        Member empty = cluster.members.get(1);
        cluster.members.forEach(Member::kill);
        SimDisk real = remounted.host.image();
        for (Member member : List.of(remounted, empty)) {
            member.host.restore(new SimDisk());
            member.featureLevel = NEW;
            member.start();
        }
        assertEquals("ok", cluster.leader().putNow("new", "v"));
        remounted.kill();
        remounted.host.restore(real);
        remounted.featureLevel = level;
        remounted.start();
        cluster.rounds(5000);
        assertFalse(origin(empty).matches(origin(remounted)));
        assertEquals(0, remounted.node.raft().leaderId());
    }

    @ParameterizedTest
    @ValueSource(ints = {OLD, NEW})
    @Tag("slow")
    void shouldServeAgainOnceTheRealDisksAreMounted(int level) {
        start(member -> member.featureLevel = level);
        Member survivor = cluster.leader();
        List<Member> unmounted = cluster.others(survivor);
        cluster.members.forEach(Member::stop);
        List<SimDisk> disks =
                unmounted.stream().map(member -> member.host.image()).toList();
        for (Member member : unmounted) {
            member.host.emptyDisk();
            member.featureLevel = NEW;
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
    void shouldDrawANewOriginForAForcedCluster() {
        start(member -> {});
        Member forced = cluster.leader();
        ClusterOrigin before = origin(forced);
        cluster.members.forEach(member -> assertEquals(before, origin(member)));
        cluster.forcesNew = true;
        forced.restart();
        assertEquals(ClusterOrigin.Status.SETTLED, origin(forced).status());
        assertFalse(origin(forced).matches(before));
    }

    @Test
    void shouldStayOneClusterThroughARollbackAndAnUpgrade() {
        start(member -> member.featureLevelMax = OLD);
        for (int level : new int[] {OLD, NEW}) {
            for (Member member : cluster.members) {
                member.featureLevel = level;
                member.restart();
                cluster.untilReady(member);
                assertEquals("ok", member.putNow("k", member.name));
            }
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"m1", "m2", "m3", "m1 m2", "m1 m3", "m2 m3"})
    @Tag("slow")
    void shouldBootstrapTogetherWithAnOlderRelease(String oldMembers) {
        start(member -> member.featureLevel = oldMembers.contains(member.name) ? OLD : NEW);
        for (Member member : cluster.members) {
            member.featureLevel = NEW;
            member.restart();
            assertEquals("v", member.getNow("old", false));
        }
    }

    @Test
    void shouldAdmitAMemberOfAnOlderReleaseThatHasOnlyTheFirstEntry() {
        Member late = returnFromFailedBootstrap(1);

        cluster.untilReady(late);
        assertEquals("v", late.getNow("new", false));
    }

    @ParameterizedTest
    @ValueSource(ints = {2, 3})
    @Tag("slow")
    void shouldRefuseAFirstEntryThatCouldWinAnElection(int term) {
        Member late = returnFromFailedBootstrap(term);

        cluster.rounds(3000);
        assertTrue(origin(late).isLegacy());
        assertEquals("v", cluster.leader().getNow("new", false));
    }

    /** A member has one entry of this term and ran an older release, while the others bootstrapped again. */
    private Member returnFromFailedBootstrap(int term) {
        cluster = new SimCluster(3, SimPeerFaults.FAIR, 0, member -> {});
        cluster.members.forEach(Member::kill);
        startOn(cluster.members, List.of(new SimDisk(), new SimDisk(), new SimDisk()));
        for (Member member : cluster.members) {
            member.kill();
            try (FileStore files = member.disk.mount();
                    Superblock superblock = Superblock.open(files)) {
                superblock.save(term - 1L, 0);
            }
            member.start();
        }
        cluster.until("a durable entry", () -> cluster.members.stream().anyMatch(ClusterOriginTest::hasEntry));
        Member late = cluster.members.stream()
                .filter(ClusterOriginTest::hasEntry)
                .findFirst()
                .orElseThrow();
        cluster.members.forEach(Member::kill);
        late.featureLevel = OLD;
        late.start();
        late.stop();
        startOn(cluster.others(late), List.of(new SimDisk(), new SimDisk()));
        assertEquals("ok", cluster.leader().putNow("new", "v"));

        late.featureLevel = NEW;
        late.start();
        return late;
    }

    private static boolean hasEntry(Member member) {
        return member.node.raft().durableIndex() > 0;
    }

    /** The rise to the level of origins has reached the leader's disk, but not the log. */
    @ParameterizedTest
    @CsvSource({"1, ADD", "1, ADD_LEARNER", "3, ADD", "3, ADD_LEARNER"})
    @Tag("slow")
    void shouldAdmitAfterItsUpgradeAnOlderReleaseThatJoinedDuringTheRise(int level, MemberOperation addition) {
        start(member -> member.featureLevelMax = level);
        cluster.members.forEach(member -> member.featureLevelMax = NEW);
        cluster.members.forEach(Member::restart);
        Member leader = cluster.leader();
        cluster.until("the rise begins", () -> leader.node.superblock().featureLevel() == NEW);
        Member heldBack = cluster.follower();
        heldBack.featureLevelMax = level;
        heldBack.killAndStart();
        cluster.rounds(6000);
        assertEquals("ok", leader.change(addition, 0, "http://m4:2380"));
        heldBack.kill();
        cluster.garbler = ClusterOriginTest::loseVotingHandshakeOfOlderRelease;
        Member late = cluster.join("m4", leader.idOf("m4"), level);
        cluster.rounds(3000);
        assertEquals(level, leader.machine().featureLevel());

        late.featureLevel = NEW;
        late.restart();
        heldBack.start();

        assertEquals("ok", cluster.leader().putNow("new", "v"));
        cluster.untilCaughtUp(late, cluster.leader());
        assertEquals(origin(leader), origin(late));
        assertFalse(origin(leader).isLegacy());
    }

    /** The leader then takes the member for empty for as long as a snapshot needs. */
    private static void loseVotingHandshakeOfOlderRelease(UnsafeBuffer frame) {
        MessageHeaderDecoder header = new MessageHeaderDecoder().wrap(frame, 0);
        if (header.templateId() == IntroductionDecoder.TEMPLATE_ID
                && header.blockLength() < IntroductionDecoder.BLOCK_LENGTH) {
            IntroductionDecoder handshake = new IntroductionDecoder().wrapAndApplyHeader(frame, 0, header);
            if (handshake.incarnation() >= Superblock.FIRST_VOTING_INCARNATION) {
                new MessageHeaderEncoder().wrap(frame, 0).blockLength(0);
            }
        }
    }

    /** It ran an older release, but met no peer before the others bootstrapped the cluster. */
    @ParameterizedTest
    @ValueSource(strings = {"pages", "wal.*", "pages|wal.*"})
    @Tag("slow")
    void shouldAdmitAMemberThatWasDamagedBeforeItsFirstTerm(String damagedFiles) {
        cluster = new SimCluster(3, SimPeerFaults.FAIR, 0, member -> member.featureLevel = OLD);
        cluster.expectsFences = true;
        Member late = cluster.members.get(0);
        cluster.members.forEach(Member::kill);
        cluster.members.forEach(member -> member.host.restore(new SimDisk()));
        late.start();
        cluster.rounds(100);
        late.stop();
        cluster.members.forEach(member -> member.featureLevel = NEW);
        cluster.others(late).forEach(Member::start);
        assertEquals("ok", cluster.leader().putNow("new", "v"));

        damage(late, damagedFiles);
        late.start();

        cluster.untilReady(late);
        assertEquals("v", late.getNow("new", false));
    }

    @ParameterizedTest
    @ValueSource(strings = {"pages", "wal.*", "pages|wal.*"})
    @Tag("slow")
    void shouldKeepADamagedSurvivorApartFromEmptiedMembers(String damagedFiles) {
        start(member -> member.featureLevel = OLD);
        cluster.expectsFences = true;
        Member survivor = cluster.leader();
        cluster.members.forEach(Member::kill);
        cluster.members.forEach(member -> member.featureLevel = NEW);
        startOn(cluster.others(survivor), List.of(new SimDisk(), new SimDisk()));
        assertEquals("ok", cluster.leader().putNow("new", "v"));

        damage(survivor, damagedFiles);
        survivor.start();
        cluster.rounds(5000);

        assertTrue(origin(survivor).isLegacy());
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

    /** Two disks go back to old images, which have the cluster's origin, and outvote the third. */
    @Test
    void shouldRefuseAMajorityThatHasLostItsWrites() {
        start(member -> {});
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
        start(member -> {});
        cluster.expectsFences = true;
        Member survivor = cluster.follower();
        loseAWriteOf(survivor);
        cluster.until("repaired", () -> survivor.node.fencedCount() > 0 && !survivor.node.isFenced());
        assertEquals("none", survivor.getNow("lost", false));
        assertTrue(survivor.node.state().storageFigures().hasDivergedState());

        Path kept = Files.write(directory.resolve("kept"), survivor.disk.durableBytes(SetAsideStates.FIRST_DIVERGED));
        SnapshotSalvage.write(kept, directory.resolve("snapshot"));
        try (SnapshotReader snapshot = SnapshotReader.stream(directory.resolve("snapshot"))) {
            SnapshotRestore restore = new SnapshotRestore(snapshot, ClusterConfig.alone("m", "t"), "m", 0, false);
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

    private void start(Consumer<Member> setUp) {
        cluster = new SimCluster(3, SimPeerFaults.FAIR, 0, setUp);
        assertEquals("ok", cluster.leader().putNow("old", "v"));
        cluster.rounds(500);
    }

    private static void startOn(List<Member> members, List<SimDisk> images) {
        for (int i = 0; i < images.size(); i++) {
            members.get(i).host.restore(images.get(i));
            members.get(i).start();
        }
    }

    private static ClusterOrigin origin(Member member) {
        return member.node.superblock().origin();
    }
}
