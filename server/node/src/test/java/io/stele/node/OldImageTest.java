package io.stele.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNotSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stele.harness.Tier;
import io.stele.node.SimCluster.Member;
import io.stele.protocol.codec.MemberOperation;
import io.stele.storage.file.sim.SimDisk;
import io.stele.storage.wal.Superblock;
import io.stele.transport.peer.codec.IntroductionDecoder;
import io.stele.transport.peer.codec.IntroductionEncoder;
import io.stele.transport.peer.codec.MessageHeaderDecoder;
import io.stele.transport.peer.codec.MessageHeaderEncoder;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.Function;
import java.util.function.Predicate;
import org.agrona.MutableDirectBuffer;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A member that starts from an old copy of its data directory, or an empty one, has lost votes and entries. */
final class OldImageTest {

    @AutoClose
    private SimCluster cluster;

    @Test
    void shouldElectNoMemberThatLacksEntriesARestoredMemberHadAcknowledged() {
        electNoShorterLog(restored -> {
            restored.kill();
            SimDisk image = restored.host.image();
            restored.start();
            cluster.untilReady(restored);
            cluster.rounds(200);
            return image;
        });
    }

    /** Like a VM backup. */
    @Test
    @Tag("slow")
    void shouldDetectAnImageTakenWhileTheMemberRan() {
        electNoShorterLog(restored -> {
            cluster.rounds(200);
            SimDisk image = restored.host.image();
            cluster.rounds(62_000);
            return image;
        });
    }

    private void electNoShorterLog(Function<Member, SimDisk> imaging) {
        cluster = new SimCluster(3);
        Member leader = cluster.leader();
        assertEquals("ok", leader.putNow("a", "1"));
        List<Member> followers = cluster.others(leader);
        Member restored = followers.get(0);
        Member behind = followers.get(1);
        SimDisk image = imaging.apply(restored);
        behind.kill();
        for (int i = 0; i < 10; i++) {
            assertEquals("ok", leader.putNow("b" + i, "" + i));
        }
        leader.kill();
        restored.kill();
        restored.host.restore(image);
        for (int i = 0; i < 5; i++) {
            restored.failStart();
            restored.start();
            cluster.rounds(50);
            restored.kill();
        }
        behind.start();
        restored.start();
        cluster.rounds(3000);
        assertFalse(behind.isLeader());
        assertFalse(restored.isLeader());
        assertTrue(restored.node.raft().hasVoteFloor());
        restored.killAndStart();
        cluster.rounds(3000);
        assertFalse(behind.isLeader(), "also after another restart");
        leader.start();
        assertEquals("9", cluster.leader().getNow("b9", false));
        cluster.until("whole", () -> !restored.node.raft().hasVoteFloor());
        leader.kill();
        assertNotSame(leader, cluster.leader());
        assertEquals("8", cluster.leader().getNow("b8", false));
    }

    @Test
    void shouldCatchUpARestoredMemberWhileTheOthersServe() {
        cluster = new SimCluster(3);
        Member leader = cluster.leader();
        Member restored = cluster.follower();
        restored.kill();
        SimDisk image = restored.host.image();
        restored.start();
        for (int i = 0; i < 20; i++) {
            assertEquals("ok", leader.putNow("b" + i, "" + i));
        }
        cluster.rounds(200);
        restored.kill();
        restored.host.restore(image);
        restored.start();
        cluster.until(
                "whole",
                () -> restored.node.superblock().incarnation() > Superblock.FIRST_VOTING_INCARNATION + 2
                        && !restored.node.raft().hasVoteFloor()
                        && restored.machine().appliedIndex() == leader.machine().appliedIndex());
        assertEquals("19", restored.getNow("b19", false));
        assertEquals(leader, cluster.leader());
        assertEquals("ok", restored.putNow("c", "1"));
    }

    /** An image with a number that is used again would pass for the current disk. */
    @Test
    void shouldNotReuseANumberOfTheBootstrapWhenARolledBackMemberRestarts() {
        for (int restarts = 0; restarts < 3; restarts++) {
            try (SimCluster young = new SimCluster(3)) {
                Member leader = young.leader();
                assertEquals("ok", leader.putNow("a", "1"));
                Member emptied = young.follower();
                young.rounds(200);
                long used = rememberAsProvisional(young, emptied);
                leader.kill();
                emptied.kill();
                emptied.host.emptyDisk();
                emptied.start();
                young.until(
                        "the rollback is detected", () -> emptied.node.raft().hasVoteFloor());
                for (int i = 0; i < restarts; i++) {
                    young.rounds(200);
                    emptied.killAndStart();
                }
                young.rounds(200);

                leader.start();
                young.until("whole", () -> !emptied.node.raft().hasVoteFloor());
                young.rounds(200);

                long next = emptied.node.superblock().incarnation();
                assertTrue(next > used, next + " follows " + used + " after " + restarts + " restarts");
            }
        }
    }

    /** The peers have restarted, so they withhold the number until they hear from the member. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldNotReuseANumberOfTheBootstrapWhenHandshakesAreLost(boolean knowsOfRollback) {
        for (int seed = 0; seed < Tier.count(1, 20); seed++) {
            try (SimCluster young = new SimCluster(3)) {
                Member leader = young.leader();
                assertEquals("ok", leader.putNow("a", "1"));
                Member emptied = young.follower();
                Member bystander = young.beside(leader, emptied);
                young.rounds(200);
                long used = rememberAsProvisional(young, emptied);
                long oldBootId = bystander.node.superblock().peerBootId(emptied.id());
                leader.kill();
                emptied.kill();
                emptied.host.emptyDisk();
                if (knowsOfRollback) {
                    emptied.start();
                    young.until("detected", () -> emptied.node.raft().hasVoteFloor());
                    young.rounds(300);
                    long floor = emptied.node.superblock().voteFloorTerm();
                    leader.start();
                    young.until("at the floor", () -> bystander.node.raft().term() >= floor);
                    emptied.kill();
                    young.rounds(300);
                    leader.kill();
                }
                leader.start();
                bystander.killAndStart();
                young.rounds(500);
                assertEquals("ok", young.leader().putNow("b", "1"));
                young.rounds(200);
                SplittableRandom random = new SplittableRandom(seed);

                emptied.start();
                loseHandshakes(young, each -> each.incarnation() == 0 || each.knownBootId() == oldBootId);
                young.rounds(random.nextInt(150));
                loseHandshakes(young, each -> each.knownBootId() == oldBootId);
                young.rounds(random.nextInt(300));
                loseHandshakes(young, each -> false);
                young.rounds(3000);

                long next = emptied.node.superblock().incarnation();
                assertTrue(next > used, "seed " + seed + ": " + next + " follows " + used);
            }
        }
    }

    /** An empty member hides its boot ID until it learns the cluster's feature level. It stays the same process. */
    @Test
    void shouldTakeNoEntryBeforeAnAnswerArrives() {
        try (SimCluster young = new SimCluster(3)) {
            Member leader = young.leader();
            assertEquals("ok", leader.putNow("a", "1"));
            Member emptied = young.follower();
            young.rounds(200);
            long used = rememberAsProvisional(young, emptied);
            long oldBootId = leader.node.superblock().peerBootId(emptied.id());
            emptied.kill();
            emptied.host.emptyDisk();

            emptied.start();
            loseHandshakes(young, each -> {
                if (each.knownBootId() == oldBootId && each.asks() == 1) {
                    // As if the request had crossed the member's first handshake.
                    new IntroductionEncoder()
                            .wrap((MutableDirectBuffer) each.buffer(), each.offset())
                            .knownBootId(0)
                            .knownIncarnation(0);
                }
                return (each.incarnation() == 0 && each.bootId() != 0) || each.knownBootId() == oldBootId;
            });
            assertEquals("ok", leader.putNow("b", "1"));
            young.rounds(500);
            assertEquals(0, emptied.node.raft().lastIndex());
            loseHandshakes(young, each -> each.knownBootId() == oldBootId);
            young.rounds(300);
            loseHandshakes(young, each -> false);
            young.rounds(2000);

            long next = emptied.node.superblock().incarnation();
            assertTrue(next > used, next + " follows " + used);
        }
    }

    /** As if the member had last reported a number while it was provisional. Returns that number. */
    private static long rememberAsProvisional(SimCluster young, Member member) {
        long used = member.node.superblock().incarnation();
        for (Member peer : young.others(member)) {
            Superblock remembered = peer.node.superblock();
            remembered.notePeer(member.id(), used, remembered.peerBootId(member.id()), true);
            remembered.saveNotes();
            remembered.takeNotes();
        }
        return used;
    }

    /** Makes these handshakes unreadable. */
    private static void loseHandshakes(SimCluster young, Predicate<IntroductionDecoder> isLost) {
        young.garbler = frame -> {
            MessageHeaderDecoder header = new MessageHeaderDecoder().wrap(frame, 0);
            if (header.templateId() == IntroductionDecoder.TEMPLATE_ID
                    && isLost.test(new IntroductionDecoder().wrapAndApplyHeader(frame, 0, header))) {
                new MessageHeaderEncoder().wrap(frame, 0).blockLength(1);
            }
        };
    }

    /** With its original flags the first member bootstraps a new cluster, which must stay separate from the old one. */
    @Test
    void shouldNotMistakeTheFirstMembersEmptyDirectoryForTheCluster() {
        cluster = new SimCluster(1);
        Member initialMember = cluster.leader();
        long clusterId = initialMember.node.identity().clusterId();
        initialMember.kill();
        initialMember.host.emptyDisk();
        initialMember.start();
        assertNotEquals(clusterId, initialMember.node.identity().clusterId());
    }

    /** A VM is reverted together with its memory, so the same process continues from an older state. */
    @Test
    void shouldStopAfterARollbackOfTheRunningProcess() {
        cluster = new SimCluster(3);
        Superblock leaders = cluster.leader().node.superblock();
        Member reverted = cluster.follower();
        cluster.rounds(200);
        leaders.notePeer(
                reverted.id(), reverted.node.superblock().incarnation() + 5, leaders.peerBootId(reverted.id()), false);
        leaders.saveNotes();
        leaders.takeNotes();
        IllegalStateException end = assertThrows(IllegalStateException.class, () -> cluster.rounds(5_000));
        assertTrue(end.getMessage().contains("rollback of the running process"), end.getMessage());
    }

    /** Only the leader knows that the member had more entries, and it still counts them. */
    @Test
    void shouldResendEntriesThatAMemberLostWithoutNoticing() {
        cluster = new SimCluster(3);
        Member leader = cluster.leader();
        Member restored = cluster.follower();
        assertEquals("ok", leader.putNow("a", "1"));
        cluster.rounds(300);
        SimDisk image = restored.host.image();
        for (int i = 0; i < 10; i++) {
            assertEquals("ok", leader.putNow("b" + i, "" + i));
        }
        cluster.rounds(200);
        restored.kill();
        restored.host.restore(image);
        restored.start();
        cluster.untilCaughtUp(restored, leader);
        assertEquals("9", restored.getNow("b9", true));
    }

    /** One member lags, one has an empty disk and the leader is down: the first two must not form a quorum. */
    private void electsNoShorterLog(Member leader, Member emptied, Member behind) {
        behind.kill();
        for (int i = 0; i < 10; i++) {
            assertEquals("ok", leader.putNow("b" + i, "" + i));
        }
        leader.kill();
        emptied.kill();
        emptied.host.emptyDisk();
        for (int i = 0; i < 5; i++) {
            emptied.start();
            cluster.rounds(50);
            emptied.kill();
        }
        behind.start();
        emptied.start();
        cluster.rounds(3000);
        assertFalse(behind.isLeader());
        assertFalse(emptied.isLeader());
        assertTrue(emptied.node.raft().hasVoteFloor());
        leader.start();
        assertEquals("9", cluster.leader().getNow("b9", false));
        cluster.until("whole", () -> !emptied.node.raft().hasVoteFloor());
    }

    /** The emptied member restarts as often as the old one did, and its incarnations must still be told apart. */
    @Test
    void shouldDetectAnEmptiedDiskDespiteManyRestarts() {
        cluster = new SimCluster(3);
        Member leader = cluster.leader();
        assertEquals("ok", leader.putNow("a", "1"));
        List<Member> followers = cluster.others(leader);
        Member emptied = followers.get(0);
        Member behind = followers.get(1);
        cluster.untilReady(emptied);
        cluster.rounds(200);
        electsNoShorterLog(leader, emptied, behind);
        leader.kill();
        assertNotSame(leader, cluster.leader());
        assertEquals("8", cluster.leader().getNow("b8", false));
    }

    /** Until it has installed a snapshot, such a member knows only its seed members. */
    @Test
    void shouldDetectTheEmptiedDiskOfAMemberThatJoinedLater() {
        cluster = new SimCluster(2);
        Member leader = cluster.leader();
        Member behind = cluster.follower();
        cluster.rounds(200);
        assertEquals("ok", leader.change(MemberOperation.ADD, 0, "http://m3:2380"));
        Member emptied = cluster.join("m3", leader.idOf("m3"));
        cluster.untilReady(emptied);
        cluster.rounds(6000); // all members have checkpointed the membership
        electsNoShorterLog(leader, emptied, behind);
    }

    /** A vote saved in term 0 once made every later start fail. */
    @Test
    void shouldRestartAfterLosingItsDiskBeforeTheFirstElection() {
        cluster = new SimCluster(3);
        Member emptied = cluster.members.get(0);
        cluster.members.get(2).kill();
        cluster.until(
                "met",
                () -> cluster.members
                                .get(1)
                                .node
                                .superblock()
                                .peerIncarnation(emptied.node.identity().memberId())
                        > 0);
        assertEquals(0, emptied.node.raft().term());
        cluster.members.get(1).kill();
        emptied.kill();
        emptied.host.emptyDisk();
        cluster.members.get(1).start();
        emptied.start();
        cluster.until("rollback detected", () -> emptied.node.raft().hasVoteFloor());
        emptied.killAndStart();
        cluster.members.get(2).start();
        assertEquals("ok", cluster.leader().putNow("a", "1"));
        cluster.until("whole", () -> !emptied.node.raft().hasVoteFloor());
    }

    /** Otherwise a restored VM would catch up with what its peers remember while its network is down. */
    @Test
    void shouldNotRaiseTheIncarnationWhileNoPeerAnswers() {
        cluster = new SimCluster(3);
        Member alone = cluster.follower();
        cluster.rounds(1000);
        long incarnation = alone.node.superblock().incarnation();
        cluster.others(alone).forEach(Member::kill);
        cluster.rounds(62_000);
        assertEquals(incarnation, alone.node.superblock().incarnation());
        cluster.others(alone).get(0).start();
        cluster.until("the rise", () -> alone.node.superblock().incarnation() > incarnation);
    }

    @Test
    void shouldNotMistakeARestartForARollback() {
        cluster = new SimCluster(3);
        for (int i = 0; i < 12; i++) {
            assertEquals("ok", cluster.leader().putNow("a", "" + i));
            Member member = cluster.members.get(i % 3);
            member.kill();
            cluster.rounds(i * 10);
            member.start();
            cluster.untilReady(member);
            assertFalse(member.node.raft().hasVoteFloor());
        }
    }
}
