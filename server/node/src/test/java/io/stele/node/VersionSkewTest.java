package io.stele.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stele.machine.AuthRequests;
import io.stele.machine.FeatureLevel;
import io.stele.node.SimCluster.Member;
import io.stele.protocol.codec.AuthChange;
import io.stele.protocol.codec.MemberOperation;
import io.stele.storage.file.UnsupportedVersionException;
import io.stele.transport.peer.codec.IntroductionDecoder;
import io.stele.transport.peer.codec.IntroductionEncoder;
import io.stele.transport.peer.codec.LeaderDigestDecoder;
import io.stele.transport.peer.codec.MessageHeaderDecoder;
import io.stele.transport.peer.codec.MessageHeaderEncoder;
import io.stele.transport.peer.codec.RaftAppendDecoder;
import io.stele.transport.peer.codec.SnapshotChunkDecoder;
import io.stele.transport.peer.sim.SimPeerFaults;
import java.util.Arrays;
import java.util.List;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Members of different releases in one cluster. */
final class VersionSkewTest {
    private static final int BODY = MessageHeaderDecoder.ENCODED_LENGTH;
    private static final int NEW = FeatureLevel.CURRENT;
    private static final int OLD = FeatureLevel.BASE;

    @AutoClose
    private SimCluster cluster;

    @Test
    void shouldRaiseTheLevelWithTheLastMemberAndAllowRollbackUntilThen() {
        startOld();
        Member first = cluster.members.get(0);
        restart(first, NEW);
        restart(cluster.members.get(1), NEW);
        assertLevel(OLD);
        String refusal = enableAuth(first);
        assertTrue(refusal.matches(".*level 2 is needed; member m3 \\(\\w+\\) is at level 1: upgrade it.*"), refusal);

        restart(first, OLD);
        restart(cluster.members.get(2), NEW);
        assertLevel(OLD);
        restart(first, NEW);
        assertLevel(NEW);

        first.stop();
        first.featureLevel = OLD;
        List<String> before = files(first);
        assertThrows(UnsupportedVersionException.class, first::start);
        assertEquals(before, files(first));
    }

    @ParameterizedTest
    @ValueSource(ints = {OLD, NEW - 1, NEW})
    void shouldTakeTheFirstWriteAtTheLevelThatTheRunningMembersOffer(int levelMax) {
        cluster = new SimCluster(3, SimPeerFaults.FAIR, 0, member -> {});
        Member late = cluster.members.get(0);
        late.kill();
        Member heldBack = cluster.members.get(1);
        heldBack.featureLevelMax = levelMax;
        heldBack.killAndStart();

        Member leader = cluster.leader();
        assertEquals("ok", leader.putNow("key", "value"));

        assertEquals(levelMax, leader.machine().featureLevel());
        late.start();
        cluster.untilReady(late);
        assertEquals("value", late.getNow("key", false));
        assertEquals(levelMax, late.machine().featureLevel());
    }

    @ParameterizedTest
    @CsvSource({"0.8.0, false", "0.9.0, false", "0.10.0, true"})
    void shouldAdmitOnlyPeersOfTheLastReleaseOrLater(String release, boolean isAdmitted) {
        cluster = new SimCluster(3);
        Member leader = cluster.leader();
        Member upgraded = cluster.follower();
        upgraded.stop();
        assertEquals("ok", leader.putNow("key", "value"));
        cluster.garbler = frame -> {
            if (new MessageHeaderDecoder().wrap(frame, 0).templateId() == IntroductionDecoder.TEMPLATE_ID) {
                new IntroductionEncoder().wrap(frame, BODY).release(release);
                if (release.equals("0.8.0")) {
                    new MessageHeaderEncoder()
                            .wrap(frame, 0)
                            .blockLength(IntroductionDecoder.listsVoterEncodingOffset());
                }
            }
        };

        upgraded.start();
        cluster.rounds(3000);

        assertEquals(isAdmitted, upgraded.node.raft().leaderId() != 0);
        assertEquals(
                isAdmitted, upgraded.node.log().lastIndex() == leader.node.log().lastIndex());
    }

    @Test
    void shouldWaitForALearnerThatHasNotStarted() {
        startOld();
        assertEquals("ok", cluster.leader().change(MemberOperation.ADD_LEARNER, 0, "http://m4:2380"));
        cluster.members.forEach(member -> restart(member, NEW));
        assertLevel(OLD);
        assertTrue(enableAuth(cluster.follower()).endsWith("is unreachable: start or remove it"));
        cluster.join("m4", cluster.leader().idOf("m4"));
        assertLevel(NEW);
    }

    @Test
    void shouldBeHeldBackButNotLoweredByTheFlag() {
        cluster = new SimCluster(1, SimPeerFaults.FAIR, 0, member -> member.featureLevelMax = OLD);
        Member member = cluster.leader();
        assertLevel(OLD);
        member.featureLevelMax = NEW;
        restart(member, NEW);
        member.featureLevelMax = OLD;
        restart(member, NEW);
        assertLevel(NEW);
    }

    @Test
    void shouldNotProposeTheLevelUntilEveryMemberHasItOnDisk() {
        stopBetweenTheTwoSteps();
        assertEquals(NEW, cluster.leader().node.superblock().featureLevel());
        assertEquals(OLD, cluster.leader().machine().featureLevel());
        assertEquals("ok", cluster.follower().putNow("key", "value"));
    }

    @Test
    void shouldNameAMemberThatStoppedBetweenTheTwoStepsOfAnUpgrade() {
        stopBetweenTheTwoSteps();
        Member leader = cluster.leader();
        Member follower = cluster.follower();
        Member stopped = cluster.beside(leader, follower);
        stopped.kill();
        cluster.garbler = frame -> {};
        cluster.rounds(2500);
        for (Member member : List.of(leader, follower)) {
            assertEquals(NEW, member.node.superblock().featureLevel());
            assertEquals(OLD, member.machine().featureLevel());
            String refusal = enableAuth(member);
            assertTrue(refusal.matches(".*member " + stopped.name + " \\(\\w+\\) is unreachable.*"), refusal);
        }
        stopped.start();
        assertLevel(NEW);
    }

    @Test
    void shouldStopAMemberThatJoinsWithTooOldARelease() {
        cluster = new SimCluster(3);
        assertLevel(NEW);
        assertEquals("ok", cluster.leader().change(MemberOperation.ADD_LEARNER, 0, "http://m4:2380"));

        Member old = cluster.join("m4", cluster.leader().idOf("m4"), NEW - 1);

        assertStops("the feature level of the cluster is " + NEW + ", but this release supports at most " + (NEW - 1));
        assertEquals(0, old.node.log().lastIndex());
    }

    @Test
    void shouldStopBeforeAnUnknownEntryReachesTheWal() {
        cluster = new SimCluster(2);
        assertLevel(NEW);
        Member follower = cluster.follower();
        List<String> before = files(follower);
        int entryType = RaftAppendDecoder.BLOCK_LENGTH + BODY + Long.BYTES;
        cluster.garbler = frame -> put(frame, RaftAppendDecoder.TEMPLATE_ID, entryType, 77);
        cluster.leader().put(1, "key", "value");
        assertStops("unknown type 77");
        assertEquals(before, files(follower));
    }

    @Test
    void shouldStopBeforeANewerSnapshotReachesTheDisk() {
        cluster = new SimCluster(3);
        assertEquals("ok", cluster.leader().change(MemberOperation.ADD_LEARNER, 0, "http://m4:2380"));
        cluster.garbler = frame ->
                put(frame, SnapshotChunkDecoder.TEMPLATE_ID, SnapshotChunkDecoder.featureLevelEncodingOffset(), 9);
        Member learner = cluster.join("m4", cluster.leader().idOf("m4"));
        assertStops("a snapshot from the leader is 9");
        assertTrue(learner.disk.names().stream().noneMatch(name -> name.startsWith("incoming")));
    }

    @Test
    void shouldStopAtANewerDigestVersion() {
        cluster = new SimCluster(3);
        cluster.garbler = frame ->
                put(frame, LeaderDigestDecoder.TEMPLATE_ID, LeaderDigestDecoder.digestVersionEncodingOffset(), 9);
        assertStops("digest version is 9, but this release supports at most 2");
    }

    private void startOld() {
        cluster = new SimCluster(3, SimPeerFaults.FAIR, 0, member -> member.featureLevel = OLD);
        assertEquals("ok", cluster.leader().putNow("old", "value"));
    }

    /** All members are upgraded, but the leader does not learn that their disks have the new level. */
    private void stopBetweenTheTwoSteps() {
        startOld();
        cluster.garbler = frame ->
                put(frame, IntroductionDecoder.TEMPLATE_ID, IntroductionDecoder.diskLevelEncodingOffset(), OLD);
        cluster.members.forEach(member -> restart(member, NEW));
        cluster.rounds(2500);
    }

    private void restart(Member member, int level) {
        member.stop();
        member.featureLevel = level;
        member.start();
        cluster.rounds(300);
    }

    private void assertLevel(int level) {
        cluster.rounds(2500);
        for (Member member : cluster.members) {
            assertEquals(level, member.machine().featureLevel(), member.name);
            assertEquals(level, member.node.superblock().featureLevel(), member.name);
        }
    }

    private void assertStops(String text) {
        String message = assertThrows(UnsupportedVersionException.class, () -> cluster.rounds(3000))
                .getMessage();
        assertTrue(message.contains(text), message);
    }

    private static void put(UnsafeBuffer frame, int templateId, int field, int value) {
        if (new MessageHeaderDecoder().wrap(frame, 0).templateId() == templateId && BODY + field < frame.capacity()) {
            frame.putByte(BODY + field, (byte) value);
        }
    }

    private static List<String> files(Member member) {
        return member.disk.names().stream()
                .map(name -> name + " " + Arrays.hashCode(member.disk.bytes(name)))
                .toList();
    }

    private static String enableAuth(Member member) {
        DirectBuffer request = AuthRequests.change(AuthChange.ENABLE, "", "");
        return member.sendNow(request);
    }
}
