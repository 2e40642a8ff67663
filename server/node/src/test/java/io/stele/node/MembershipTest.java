package io.stele.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stele.machine.AuthRequests;
import io.stele.node.SimCluster.Member;
import io.stele.protocol.codec.MemberOperation;
import io.stele.settings.MemberRules;
import java.util.List;
import org.agrona.DirectBuffer;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** Adding, promoting, updating and removing members. */
final class MembershipTest {
    private static final String NOT_STARTED = "etcdserver: re-configuration failed due to not enough started members";

    @AutoClose
    private SimCluster cluster;

    private void untilKnown() {
        cluster.until(
                "names and client URLs are known",
                () -> cluster.leader().machine().members().members().stream()
                        .noneMatch(member -> member.clientUrls().isEmpty()));
    }

    @Test
    void shouldElectALeaderWithAMemberWhoseConfigurationListsRemovedMembers() {
        cluster = new SimCluster(4);
        Member leader = cluster.leader();
        List<Member> others = cluster.others(leader);
        Member behind = others.get(0);
        behind.pausedUntilNs = Long.MAX_VALUE;
        assertEquals("ok", leader.change(MemberOperation.REMOVE, others.get(1).id(), ""));
        assertEquals("ok", leader.change(MemberOperation.REMOVE, others.get(2).id(), ""));
        others.forEach(Member::kill);
        leader.kill();
        behind.pausedUntilNs = 0;
        behind.start();
        leader.start();
        assertEquals(4, behind.node.raft().membership().voterCount());
        assertEquals("ok", cluster.leader().putNow("a", "1"));
        cluster.until("caught up", () -> behind.node.raft().membership().voterCount() == 2);
    }

    @Test
    void shouldAddALearnerAndPromoteIt() {
        cluster = new SimCluster(3);
        Member leader = cluster.leader();
        assertEquals("ok", leader.putNow("a", "1"));
        untilKnown();
        assertEquals("ok", cluster.follower().change(MemberOperation.ADD_LEARNER, 0, "http://m4:2380"));
        assertEquals(
                "etcdserver: too many learner members in cluster",
                leader.change(MemberOperation.ADD_LEARNER, 0, "http://m5:2380"));
        long id = leader.idOf("m4");
        assertEquals(
                "etcdserver: can only promote a learner member which is in sync with leader",
                leader.change(MemberOperation.PROMOTE, id, ""));

        Member fourth = cluster.join("m4", id);
        cluster.until(
                "the learner has installed a snapshot", () -> fourth.machine().keyCount() == 1);
        assertTrue(fourth.node.raft().membership().isLearner(id));
        assertServesAsALearnerOnly(fourth);
        untilKnown();
        assertEquals("ok", leader.change(MemberOperation.PROMOTE, id, ""));
        cluster.until(
                "the learner is a voter", () -> fourth.node.raft().membership().isVoter(id));
        assertEquals("ok", fourth.putNow("a", "2"));
        assertEquals("2", cluster.follower().getNow("a", false));

        fourth.killAndStart();
        cluster.untilReady(fourth);
        assertEquals("2", fourth.getNow("a", false));
        assertTrue(fourth.node.raft().membership().isVoter(id));
    }

    /** A paused member stays connected. */
    @Test
    void shouldNotCountOnASilentVoter() {
        cluster = new SimCluster(3);
        untilKnown();
        Member leader = cluster.leader();
        Member silent = cluster.follower();
        Member other = cluster.beside(leader, silent);
        silent.pausedUntilNs = Long.MAX_VALUE;
        cluster.rounds(100);
        assertEquals("etcdserver: bad leader transferee", leader.moveLeader(silent.id()));
        assertEquals("etcdserver: unhealthy cluster", leader.change(MemberOperation.ADD, 0, "http://m4:2380"));
        assertEquals("etcdserver: unhealthy cluster", leader.change(MemberOperation.REMOVE, other.id(), ""));
        assertEquals("etcdserver: unhealthy cluster", leader.change(MemberOperation.REMOVE, leader.id(), ""));
        assertEquals("ok", leader.change(MemberOperation.REMOVE, silent.id(), ""));
    }

    @Test
    void shouldChangeTheMembersOnceAShortPauseOfAVoterHasEnded() {
        cluster = new SimCluster(3);
        untilKnown();
        Member leader = cluster.leader();
        cluster.follower().pausedUntilNs = cluster.nowNs + 1_000_000_000;
        cluster.rounds(100);
        assertEquals("ok", leader.change(MemberOperation.ADD_LEARNER, 0, "http://m4:2380"));
    }

    @Test
    void shouldNotPromoteASilentLearner() {
        cluster = new SimCluster(1);
        Member leader = cluster.leader();
        assertEquals("ok", leader.change(MemberOperation.ADD_LEARNER, 0, "http://m2:2380"));
        Member learner = cluster.join("m2", leader.idOf("m2"));
        untilKnown();
        cluster.untilCaughtUp(learner, leader);
        learner.pausedUntilNs = Long.MAX_VALUE;
        cluster.rounds(100);
        assertEquals(
                "etcdserver: can only promote a learner member which is in sync with leader",
                leader.change(MemberOperation.PROMOTE, learner.id(), ""));
    }

    @Test
    void shouldHonourTheFlagsForMoreLearnersAndNoStrictCheck() {
        cluster = new SimCluster(3);
        untilKnown();
        Member down = cluster.follower();
        down.kill();
        Member leader = cluster.leader();
        assertEquals("etcdserver: unhealthy cluster", leader.change(MemberOperation.ADD, 0, "http://m4:2380"));
        cluster.others(down).forEach(member -> {
            member.kill();
            cluster.rules = new MemberRules(2, false);
            member.start();
        });
        Member again = cluster.leader();
        assertEquals("ok", again.change(MemberOperation.ADD_LEARNER, 0, "http://m4:2380"));
        assertEquals("ok", again.change(MemberOperation.ADD_LEARNER, 0, "http://m5:2380"));
        assertEquals(
                "etcdserver: too many learner members in cluster",
                again.change(MemberOperation.ADD_LEARNER, 0, "http://m6:2380"));
        assertEquals("ok", again.change(MemberOperation.ADD, 0, "http://m7:2380"));
    }

    /** After its promotion the quorum would depend on the absent learner. */
    @Test
    void shouldNotPromoteAnUnreachableLearner() {
        cluster = new SimCluster(1);
        Member leader = cluster.leader();
        assertEquals("ok", leader.putNow("a", "1"));
        assertEquals("ok", leader.change(MemberOperation.ADD_LEARNER, 0, "http://m2:2380"));
        Member learner = cluster.join("m2", leader.idOf("m2"));
        untilKnown();
        cluster.until(
                "the learner has installed a snapshot", () -> learner.machine().keyCount() == 1);
        long id = learner.id();
        learner.kill();
        assertEquals(
                "etcdserver: can only promote a learner member which is in sync with leader",
                leader.change(MemberOperation.PROMOTE, id, ""));
        assertEquals("ok", leader.putNow("a", "2"));
        learner.start();
        cluster.untilReady(learner);
        assertEquals("ok", leader.change(MemberOperation.PROMOTE, id, ""));
    }

    /** The remaining member must not need the vote of a member whose removal was acknowledged. */
    @Test
    void shouldLeadAloneAfterTheLeaderWasRemovedAndStopped() {
        cluster = new SimCluster(2);
        untilKnown();
        Member leader = cluster.leader();
        Member other = cluster.follower();
        assertEquals("ok", leader.putNow("a", "1"));
        cluster.rounds(50);
        assertEquals("ok", leader.change(MemberOperation.REMOVE, leader.id(), ""));
        leader.kill();
        assertEquals("1", other.getNow("a", false));
        other.killAndStart();
        assertEquals("1", other.getNow("a", false));
    }

    @Test
    void shouldReplyWhenTheFollowerIsAskedToRemoveTheLeader() {
        cluster = new SimCluster(2);
        untilKnown();
        Member leader = cluster.leader();
        Member other = cluster.follower();
        assertEquals("ok", leader.putNow("a", "1"));
        assertEquals("ok", other.change(MemberOperation.REMOVE, leader.id(), ""));
        leader.kill();
        assertEquals("1", other.getNow("a", false));
    }

    @Test
    void shouldNotRemoveTheOnlyMemberThatHasAState() {
        cluster = new SimCluster(2);
        cluster.expectsFences = true;
        untilKnown();
        assertEquals("ok", cluster.leader().putNow("a", "1"));
        Member lost = cluster.follower();
        lost.node.superblock().saveStateLost(true);
        lost.host.fillDisk(0); // no space for a snapshot
        lost.killAndStart();
        Member leader = cluster.leader();
        assertNotSame(lost, leader);
        cluster.rounds(500);
        assertEquals("etcdserver: unhealthy cluster", leader.change(MemberOperation.REMOVE, leader.id(), ""));
        assertEquals("1", leader.getNow("a", false));
    }

    private static void assertServesAsALearnerOnly(Member learner) {
        String refusal = "etcdserver: rpc not supported for learner";
        assertEquals("1", learner.getNow("a", true));
        assertEquals(refusal, learner.getNow("a", false));
        assertEquals(refusal, learner.putNow("a", "2"));
        assertEquals(refusal, learner.change(MemberOperation.ADD_LEARNER, 0, "http://m6:2380"));
        DirectBuffer watch = AuthRequests.watch("", "\0");
        assertEquals(refusal, learner.sendNow(watch));
    }

    /** A learner never campaigns, so only the missing heartbeats reveal the loss. */
    @Test
    void shouldLetALearnerDetectTheLossOfTheLeader() {
        cluster = new SimCluster(1);
        Member leader = cluster.leader();
        assertEquals("ok", leader.change(MemberOperation.ADD_LEARNER, 0, "http://m2:2380"));
        Member learner = cluster.join("m2", leader.idOf("m2"));
        cluster.until("the learner has a leader", () -> learner.node.status().led());
        leader.kill();
        cluster.until(
                "the learner detects the loss", () -> !learner.node.status().led());
        assertFalse(learner.node.status().ready());
    }

    @Test
    void shouldRemoveAMemberAndIgnoreItsMessages() {
        cluster = new SimCluster(3);
        Member leader = cluster.leader();
        Member removed = cluster.follower();
        assertEquals("ok", leader.change(MemberOperation.REMOVE, removed.id(), ""));
        assertFalse(leader.node.raft().membership().contains(removed.id()));
        assertTrue(leader.machine().members().wasRemoved(removed.id()));
        long term = leader.node.raft().term();
        cluster.rounds(500);
        assertEquals(term, leader.node.raft().term(), "the removed member causes no election");
        assertEquals("ok", leader.putNow("a", "1"));
        cluster.until(
                "the member knows of its removal", () -> removed.node.status().removed());
        assertFalse(leader.node.status().removed());
        assertEquals("etcdserver: member not found", leader.change(MemberOperation.REMOVE, removed.id(), ""));
    }

    /** After a restart, no other member could tell it that the removal was committed. */
    @Test
    void shouldLeadAloneAfterARestartSoonAfterTheOtherMemberWasRemoved() {
        cluster = new SimCluster(2);
        Member leader = cluster.leader();
        Member removed = cluster.follower();
        assertEquals("ok", leader.putNow("a", "1"));
        cluster.rounds(50);
        assertEquals("ok", leader.change(MemberOperation.REMOVE, removed.id(), ""));
        removed.kill(); // at once, as an operator may after the acknowledgement
        leader.killAndStart();
        assertEquals("1", cluster.leader().getNow("a", false));
    }

    @Test
    void shouldAcceptEntriesAboveItsOwnRequestLimit() {
        cluster = new SimCluster(3);
        cluster.maxRequestBytes = 512 * 1024;
        Member generous = cluster.leader();
        generous.killAndStart();
        cluster.untilReady(generous);
        if (!generous.isLeader()) {
            cluster.leader().moveLeader(generous.id());
            cluster.until("the member leads", generous::isLeader);
        }
        String value = "v".repeat(300 * 1024);
        assertEquals("ok", generous.putNow("long", value));
        assertEquals(value, cluster.follower().getNow("long", false));
    }

    @Test
    void shouldRefuseChangesThatWouldLoseTheQuorum() {
        cluster = new SimCluster(3);
        Member leader = cluster.leader();
        String taken = "http://" + cluster.follower().name + ":2380";
        assertEquals("etcdserver: Peer URLs already exists", leader.change(MemberOperation.ADD, 0, taken));
        assertEquals("etcdserver: given member URLs are invalid", leader.change(MemberOperation.ADD, 0, "m4"));
        assertEquals("etcdserver: given member URLs are invalid", leader.change(MemberOperation.ADD, 0, "http://m4:0"));
        String many = "http://m4:2380" + ",http://m4:2380".repeat(1200);
        assertEquals("etcdserver: request is too large", leader.change(MemberOperation.ADD, 0, many));
        assertEquals("etcdserver: member not found", leader.change(MemberOperation.PROMOTE, 77, ""));
        assertEquals(
                "etcdserver: can only promote a learner member",
                leader.change(MemberOperation.PROMOTE, leader.id(), ""));
        cluster.follower().kill();
        Member alive = cluster.follower();
        assertEquals("etcdserver: unhealthy cluster", leader.change(MemberOperation.ADD, 0, "http://m4:2380"));
        assertEquals("etcdserver: unhealthy cluster", leader.change(MemberOperation.REMOVE, alive.id(), ""));
    }

    @Test
    void shouldRequireEnoughStartedMembers() {
        cluster = new SimCluster(1);
        Member leader = cluster.leader();
        assertEquals(NOT_STARTED, leader.change(MemberOperation.REMOVE, leader.id(), ""));
        assertEquals("ok", leader.change(MemberOperation.ADD_LEARNER, 0, "http://m2:2380"));
        assertEquals("ok", leader.change(MemberOperation.REMOVE, leader.idOf("m2"), ""));
        assertEquals(1, leader.machine().members().members().size());
    }

    @Test
    void shouldGrowFromOneToTwo() {
        cluster = new SimCluster(1);
        Member first = cluster.leader();
        assertEquals("ok", first.putNow("a", "1"));
        assertEquals("ok", first.change(MemberOperation.ADD, 0, "http://m2:2380"));
        Member second = cluster.join("m2", first.idOf("m2"));
        assertEquals("ok", second.putNow("a", "2"));
        assertEquals("2", first.getNow("a", false));
        assertEquals(
                List.of("m1", "m2"),
                cluster.members.stream().map(member -> member.name).toList());
    }

    @Test
    void shouldRetainWalOnlyWhileThereArePeers() {
        cluster = new SimCluster(1);
        Member first = cluster.leader();
        writeMoreLogThanIsKept(first);
        long logBytes = first.node.log().lengthInBytes();
        assertTrue(logBytes <= 128 * 1024, () -> "alone, with " + logBytes + " bytes of log");
        assertEquals("ok", first.change(MemberOperation.ADD_LEARNER, 0, "http://m2:2380"));
        long id = first.idOf("m2");
        Member second = cluster.join("m2", id);
        cluster.until(
                "the learner has installed a snapshot", () -> second.machine().keyCount() == 1);

        second.kill();
        writeMoreLogThanIsKept(first);
        long keptBytes = first.node.log().lengthInBytes();
        assertTrue(keptBytes >= 1024 * 1024, () -> "with a learner, " + keptBytes + " bytes of log");
        second.start();
        cluster.until(
                "the learner has caught up",
                () -> second.machine().revision() == first.machine().revision());
    }

    /** Writes more than the WAL retains, and waits for a periodic checkpoint to cover it. */
    private void writeMoreLogThanIsKept(Member member) {
        String value = "x".repeat(32 * 1024);
        for (int i = 0; i < 48; i++) {
            assertEquals("ok", member.putNow("a", value));
        }
        cluster.rounds(6_000);
    }

    @Test
    void shouldMoveTheLeader() {
        cluster = new SimCluster(3);
        Member leader = cluster.leader();
        Member next = cluster.follower();
        assertEquals("etcdserver: not leader", next.moveLeader(next.id()));
        assertEquals("etcdserver: bad leader transferee", leader.moveLeader(77));
        assertEquals("ok", leader.moveLeader(next.id()));
        cluster.until("the member leads", next::isLeader);
    }

    @Test
    void shouldTransferLeadershipBeforeStopping() {
        cluster = new SimCluster(3);
        Member leader = cluster.leader();
        assertEquals("ok", leader.putNow("a", "1"));
        long before = cluster.nowNs;
        leader.node.transferLeadership();
        leader.put(1, "a", "2"); // during the transfer
        cluster.until("another member leads", () -> cluster.leader() != leader);
        assertTrue(cluster.nowNs - before < 40_000_000, "sooner than by an election");
        cluster.until("answered", () -> "ok".equals(leader.receive()));
    }

    /** Each change is checked against the membership that results from the previous one. */
    @Test
    void shouldApplyOneChangeAtATime() {
        cluster = new SimCluster(2);
        Member leader = cluster.leader();
        assertEquals("ok", leader.putNow("a", "1"));
        int added = 0;
        for (int i = 0; i < 10; i++) {
            leader.sendChange(i, MemberOperation.ADD, 0, "http://new-" + i + ":2380");
            cluster.round();
        }
        for (int i = 0; i < 10; i++) {
            added += leader.answer().equals("ok") ? 1 : 0;
        }
        assertEquals(1, added);
        assertEquals("ok", leader.putNow("a", "2"));
    }

    @Test
    void shouldTransferLeadershipBeforeItsRemovalWhileClientsWrite() {
        cluster = new SimCluster(3);
        Member leader = cluster.leader();
        assertEquals("ok", leader.putNow("a", "1"));
        cluster.rounds(100);
        long before = cluster.nowNs;
        leader.sendChange(1, MemberOperation.REMOVE, leader.id(), "");
        cluster.until("another member leads", () -> {
            leader.put(2, "a", "2");
            return cluster.members.stream().anyMatch(member -> member != leader && member.isLeader());
        });
        assertTrue(cluster.nowNs - before < 40_000_000, "sooner than by an election");
    }

    @Test
    void shouldFollowAMemberToAnotherAddress() {
        cluster = new SimCluster(3);
        Member leader = cluster.leader();
        long moved = cluster.follower().id();
        assertEquals("ok", leader.change(MemberOperation.UPDATE, moved, "http://elsewhere:2380"));
        assertEquals(
                List.of("http://elsewhere:2380"),
                leader.machine().members().member(moved).peerUrls());
        assertEquals("ok", leader.putNow("a", "1"));
    }
}
