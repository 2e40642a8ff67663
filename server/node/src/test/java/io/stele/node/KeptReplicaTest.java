package io.stele.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stele.node.SimCluster.Member;
import io.stele.node.state.SetAsideStates;
import io.stele.protocol.ApiError;
import io.stele.protocol.codec.MemberOperation;
import io.stele.settings.ClusterConfig;
import io.stele.storage.file.sim.SimDisk;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A recovery keeps read replicas, which follow it into the new timeline. */
@Tag("slow")
final class KeptReplicaTest {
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
        recover(r1, r2, r3, r4);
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
        assertEquals(1, voterCount(r1), "two voters would tolerate no fault");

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
    void shouldKeepNoReplicaInACopy() {
        voters.forEach(Member::kill);
        r1.peerHost = "staging";
        recover(r1, r2, r3);
        assertEquals(1, r1.machine().members().members().size());
    }

    @Test
    void shouldFinishOrForgetARecoveryThatCrashedAtAnyStep() {
        cluster.members.forEach(Member::kill);
        SimDisk image = r1.host.image();
        long origin = r1.host.readDurable(superblock -> superblock.origin().id());
        int finishedCount = 0;
        boolean hasCrashed = true;
        for (int step = 0; hasCrashed; step++) {
            r1.host.restore(image);
            r1.keptReplicas = List.of(r2.host.memberId(), r3.host.memberId());
            hasCrashed = r1.startUntilStep(step);
            r1.keptReplicas = null;
            r1.host.cutPower(step);
            r1.start();
            boolean isRecovered = r1.node.superblock().origin().id() != origin;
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
        if (member.node != null) {
            member.stop();
        }
        member.keptReplicas = Stream.of(kept).map(each -> each.host.memberId()).toList();
        member.start();
        member.keptReplicas = null;
        cluster.untilReady(member);
    }

    /** As the process does. */
    private void follow(Member... replicas) {
        for (Member replica : replicas) {
            cluster.until(replica.name + " is kept", () -> replica.node.status().removed());
            assertTrue(replica.node.isKept());
            replica.restart();
            awaitServing(replica);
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
