package io.stele.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stele.node.SimCluster.Member;
import io.stele.node.recovery.rules.KeptMember;
import io.stele.node.state.SetAsideStates;
import io.stele.protocol.ApiError;
import io.stele.protocol.codec.MemberOperation;
import io.stele.settings.ClusterConfig;
import io.stele.storage.file.sim.SimDisk;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A recovery keeps the members whose logs it has compared, which follow it into the new timeline. */
@Tag("slow")
final class KeptMemberTest {
    /** A peer counts as silent, and is then queried twice. */
    private static final int QUERIED_ROUNDS = 7_000;

    @AutoClose
    private final SimCluster cluster = new SimCluster(3);

    private final List<Member> voters = List.copyOf(cluster.members);
    private Member r1;
    private Member r2;
    private Member r3;

    @BeforeEach
    void addReplicas() {
        cluster.expectsFences = true;
        assertEquals("ok", cluster.leader().putNow("owner", "old"));
        r1 = addReplica("r1");
        r2 = addReplica("r2");
        r3 = addReplica("r3");
        cluster.members.forEach(member -> cluster.untilCaughtUp(member, cluster.leader()));
    }

    @Test
    void shouldMakeTheReplicasAClusterThatToleratesAFault() {
        Member r4 = addReplica("r4");
        r3.kill();
        assertEquals("ok", r1.putNow("late", "r3 lacks it"));
        long revision = r1.machine().revision();
        voters.forEach(Member::kill);
        r3.start();
        r1.recover(List.of(r2, r3, r4), r2, r3);
        follow(r2, r3, r4);
        cluster.until("there are three voters", () -> voterCount(r2) == 3 && voterCount(r3) == 3);
        assertTrue(r4.machine().members().isReplica(r4.id()));

        r1.kill();
        assertNotEquals(r1, cluster.leader());
        assertEquals("ok", cluster.leader().putNow("owner", "new"));
        for (Member member : List.of(r2, r3, r4)) {
            assertEquals("r3 lacks it", member.getNow("late", false));
            assertEquals(
                    revision + ClusterConfig.REVISION_BUMP_DEFAULT + 1,
                    member.machine().revision());
            assertTrue(member.disk.names().contains(SetAsideStates.FIRST_DIVERGED));
        }

        voters.forEach(Member::start);
        voters.forEach(this::assertStaysLost);
    }

    @Test
    void shouldLeaveItsDataToAReplicaThatWasOff() {
        r1.kill();
        r2.kill();
        assertEquals("ok", r3.putNow("late", "only r3 has it"));
        long revision = r3.machine().revision();
        r3.stop();
        voters.forEach(Member::kill);
        r2.start();
        recover(r1, r2);
        follow(r2);

        r3.start();
        assertStaysLost(r3);
        assertEquals(revision, r3.machine().revision());
    }

    @Test
    void shouldKeepReplicasAsTheyAreAfterARecoveryFromAnOldImageOfAVoter() {
        Member m1 = voters.get(0);
        SimDisk image = m1.host.image();
        m1.restart();
        cluster.rounds(QUERIED_ROUNDS);
        voters.forEach(Member::kill);
        m1.host.restore(image);
        recover(m1, r1, r2, r3);
        follow(r1, r2, r3);
        cluster.rounds(QUERIED_ROUNDS);
        assertEquals(3, m1.machine().members().replicaCount());
        assertEquals("ok", r3.putNow("owner", "new"));
    }

    @Test
    void shouldGiveEachMemberItsRoleBack() {
        assertEquals("ok", cluster.leader().change(MemberOperation.ADD_LEARNER, 0, "http://l1:2380"));
        Member learner = cluster.join("l1", cluster.leader().idOf("l1"));
        cluster.untilReady(learner);
        Member m1 = voters.get(0);
        Member m2 = voters.get(1);
        voters.get(2).kill();
        m1.stop();
        cluster.rounds(500);

        m1.recover(List.of(m2, r1, r2, learner), r1);
        follow(m2, r1, r2);
        learner.follow();
        cluster.untilReady(learner);
        cluster.until("there are three voters", () -> voterCount(m1) == 3);

        var members = m1.machine().members();
        assertTrue(members.membership().isVoter(m2.id()) && members.membership().isVoter(r1.id()));
        assertTrue(members.isReplica(r2.id()));
        assertTrue(members.membership().isLearner(learner.id()) && !members.isReplica(learner.id()));
        assertEquals(List.of(), members.autoPromoted());
    }

    /** The old voters find a quorum again between the comparison and the recovered member's start. */
    @Test
    void shouldLeaveItsDataToAMemberWhoseLogHasMovedSinceTheComparison() {
        Member m1 = voters.get(0);
        Member m2 = voters.get(1);
        m1.stop();
        voters.get(2).stop();
        cluster.rounds(500);
        m1.keptMembers = List.of(m2.host.compare(false), r1.host.compare(false));
        voters.get(2).start();
        assertEquals("ok", cluster.leader().putNow("late", "the recovery lacks it"));
        cluster.untilCaughtUp(r1, cluster.leader());
        cluster.untilCaughtUp(m2, cluster.leader());
        long revision = m2.machine().revision();
        m1.start();
        m1.keptMembers = null;

        for (Member member : List.of(m2, r1)) {
            assertStaysLost(member);
            assertEquals(revision, member.machine().revision());
        }
        assertEquals("ok", m1.putNow("owner", "new"));
    }

    /** A sole voter needs no peer, so it commits until its process restarts it. */
    @Test
    void shouldLeaveItsDataToASoleVoterThatWritesAfterItLearnsOfTheRecovery() {
        Member sole = cluster.leader();
        for (Member voter : voters) {
            if (voter != sole) {
                assertEquals("ok", sole.change(MemberOperation.REMOVE, voter.id(), ""));
                voter.kill();
            }
        }
        cluster.untilCaughtUp(r1, sole);
        List<KeptMember> kept = List.of(sole.host.compare(false));
        r1.stop();
        r1.keptMembers = kept;
        r1.start();
        r1.keptMembers = null;
        cluster.until("the sole voter is kept", sole.node::isKept);
        assertEquals("ok", sole.putNow("late", "the recovery lacks it"));
        long revision = sole.machine().revision();

        sole.restart();

        assertStaysLost(sole);
        assertEquals(revision, sole.machine().revision());
    }

    @Test
    void shouldFollowLaterThroughAnotherMember() {
        Member m1 = voters.get(0);
        Member m2 = voters.get(1);
        m1.stop();
        m2.stop();
        cluster.rounds(500);
        m2.start();
        m1.recover(cluster.others(m1));
        r1.kill();
        follow(m2, voters.get(2));
        cluster.until("there are three voters", () -> voterCount(m2) == 3);
        m1.kill();
        assertEquals("ok", cluster.leader().putNow("owner", "new"));

        r1.start();
        follow(r1);
        assertEquals("new", r1.getNow("owner", false));
    }

    @Test
    void shouldKeepNoMemberInACopy() {
        voters.forEach(Member::kill);
        r1.peerHost = "staging";
        recover(r1, r2, r3);
        assertEquals(1, r1.machine().members().members().size());
    }

    @Test
    void shouldFinishOrForgetARecoveryThatCrashedAtAnyStep() {
        List<KeptMember> kept =
                List.of(voters.get(0).host.compare(false), r2.host.compare(true), r3.host.compare(false));
        cluster.members.forEach(Member::kill);
        SimDisk image = r1.host.image();
        long timelineId =
                r1.host.readDurable(superblock -> superblock.timelineId().id());
        int finishedCount = 0;
        boolean hasCrashed = true;
        for (int step = 0; hasCrashed; step++) {
            r1.host.restore(image);
            r1.keptMembers = kept;
            hasCrashed = r1.startUntilStep(step);
            r1.keptMembers = null;
            r1.host.cutPower(step);
            r1.start();
            boolean isRecovered = r1.node.superblock().timelineId().id() != timelineId;
            assertEquals(isRecovered ? 1 : 3, voterCount(r1), "step " + step);
            assertEquals(
                    isRecovered ? 2 : 0, r1.machine().members().autoPromoted().size(), "step " + step);
            assertEquals(isRecovered, r1.machine().revision() > ClusterConfig.REVISION_BUMP_DEFAULT, "step " + step);
            finishedCount += isRecovered ? 1 : 0;
            r1.kill();
        }
        assertTrue(finishedCount > 5, finishedCount + " steps");
    }

    @Test
    void shouldFollowAfterACrashAtAnyStep() {
        voters.forEach(Member::kill);
        r3.kill();
        cluster.rounds(100);
        recover(r1, r2);
        cluster.until("r2 is kept", r2.node::isKept);
        r2.stop();
        r1.kill();
        SimDisk leaderImage = r1.host.image();
        SimDisk image = r2.host.image();
        int step = 0;
        for (boolean hasCrashed = true; hasCrashed; step++) {
            r1.host.restore(leaderImage);
            r2.host.restore(image);
            hasCrashed = r2.startUntilStep(step);
            r2.host.cutPower(step);
            r1.start();
            r2.start();
            awaitServing(r2);
            assertEquals("old", r2.getNow("owner", false), "step " + step);
            assertEquals(r1.machine().revision(), r2.machine().revision(), "step " + step);
            assertTrue(r2.disk.names().contains(SetAsideStates.FIRST_DIVERGED), "step " + step);
            r1.kill();
            r2.kill();
        }
        assertTrue(step > 5, step + " steps");
    }

    private Member addReplica(String name) {
        Member leader = cluster.leader();
        cluster.until("replicas are allowed", () -> leader.machine().featureLevel() >= 6);
        assertEquals("ok", leader.change(MemberOperation.ADD_REPLICA, 0, "http://" + name + ":2380"));
        Member replica = cluster.join(name, leader.idOf(name));
        awaitServing(replica);
        return replica;
    }

    private void recover(Member member, Member... kept) {
        member.recover(List.of(kept));
        cluster.untilReady(member);
    }

    private void follow(Member... members) {
        for (Member member : members) {
            member.follow();
            awaitServing(member);
        }
    }

    private void awaitServing(Member member) {
        cluster.until(
                member.name + " serves",
                () -> member.node.status().ready()
                        && (member.machine().members().isReplica(member.id())
                                ? !member.node.isBehind()
                                : member.node.raft().membership().isVoter(member.id())));
    }

    private void assertStaysLost(Member member) {
        cluster.until(member.name + " is lost", member.node::isLost);
        cluster.rounds(QUERIED_ROUNDS);
        assertFalse(member.node.isKept());
        assertEquals(ApiError.DECLARED_LOST.text(), member.getNow("owner", true));
    }

    private static int voterCount(Member member) {
        return member.machine().members().membership().voterCount();
    }
}
