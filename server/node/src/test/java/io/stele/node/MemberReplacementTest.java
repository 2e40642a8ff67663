package io.stele.node;

import static io.stele.protocol.codec.MemberOperation.ADD_AUTO_PROMOTED;
import static io.stele.protocol.codec.MemberOperation.ADD_LEARNER;
import static io.stele.protocol.codec.MemberOperation.REPLACE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stele.machine.FeatureLevel;
import io.stele.membership.Membership;
import io.stele.node.SimCluster.Member;
import io.stele.transport.peer.sim.SimPeerFaults;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Automatic promotion of learners, and replacing a member in one change. */
final class MemberReplacementTest {
    private static final String URL = "http://new:2380";

    /** Longer than the interval of the members' reports. */
    private static final int ROUNDS_FOR_PROMOTION = 3000;

    @AutoClose
    private SimCluster cluster;

    @Test
    void shouldPromoteAfterRestartsALeaderChangeAndASnapshot() {
        cluster = new SimCluster(3);
        Member first = cluster.leader();
        assertEquals("ok", cluster.follower().change(ADD_AUTO_PROMOTED, 0, URL));
        long id = first.idOf("new");
        for (int i = 0; i < 48; i++) {
            assertEquals("ok", first.putNow("a", "x".repeat(32 * 1024)));
        }
        cluster.rounds(6000);
        assertTrue(members(first).isLearner(id), "it has not started");
        cluster.members.forEach(Member::stop);
        cluster.others(first).forEach(Member::start);
        cluster.leader();
        first.start();

        Member learner = cluster.join("new", id);
        cluster.until("it is a voter", () -> members(learner).isVoter(id));
        assertTrue(learner.machine().installedIndex() > 0, "it needed a snapshot");
        assertEquals(List.of(), learner.machine().members().autoPromoted());
        assertEquals("ok", learner.putNow("a", "1"));
    }

    @Test
    void shouldLeaveAnOrdinaryLearnerAndItsReplacementAlone() {
        cluster = new SimCluster(1);
        Member leader = cluster.leader();
        assertEquals("ok", leader.change(ADD_LEARNER, 0, "http://old:2380"));
        cluster.join("old", leader.idOf("old"));
        cluster.rounds(ROUNDS_FOR_PROMOTION);
        assertEquals("ok", leader.change(REPLACE, leader.idOf("old"), URL));
        cluster.join("new", leader.idOf("new"));
        cluster.rounds(ROUNDS_FOR_PROMOTION);
        assertTrue(members(leader).isSoleVoter(leader.id()));
    }

    @ParameterizedTest
    @CsvSource({"3, leader", "3, follower", "3, down", "2, leader", "2, follower"})
    @Tag("slow")
    void shouldReplaceAMember(int count, String which) {
        cluster = new SimCluster(count);
        Member leader = cluster.leader();
        cluster.until("the level has risen", () -> leader.machine().featureLevel() == FeatureLevel.CURRENT);
        Member old = which.equals("leader") ? leader : cluster.follower();
        Member asked = which.equals("leader") ? cluster.follower() : leader;
        long oldId = old.id();
        if (which.equals("down")) {
            old.kill();
        }
        assertEquals("ok", asked.change(REPLACE, oldId, URL));
        cluster.until("another member leads", () -> cluster.leader() != old);
        cluster.until("it is removed", () -> !members(cluster.leader()).contains(oldId));

        long id = cluster.leader().idOf("new");
        Member learner = cluster.join("new", id);
        cluster.until("it is a voter", () -> members(learner).isVoter(id));
        assertEquals(count, members(learner).voterCount());
        assertEquals("ok", learner.putNow("a", "1"));
    }

    /** The other follower still counts as connected, but no longer answers. */
    @Test
    void shouldRefuseAReplacementThatWouldCostTheQuorum() {
        cluster = new SimCluster(3);
        Member leader = cluster.leader();
        cluster.rounds(500);
        Member healthy = cluster.follower();
        cluster.beside(leader, healthy).pausedUntilNs = Long.MAX_VALUE;
        assertEquals("etcdserver: unhealthy cluster", leader.change(REPLACE, healthy.id(), URL));
        assertEquals(3, members(leader).voterCount());
    }

    @Test
    void shouldChangeNothingIfTheLearnerCannotBeAdded() {
        cluster = new SimCluster(3);
        Member leader = cluster.leader();
        long old = cluster.follower().id();
        assertEquals(
                "etcdserver: Peer URLs already exists", leader.change(REPLACE, old, "http://" + leader.name + ":2380"));
        assertEquals("etcdserver: given member URLs are invalid", leader.change(REPLACE, old, "new"));
        assertEquals("etcdserver: member not found", leader.change(REPLACE, 77, URL));
        assertEquals("ok", leader.change(ADD_LEARNER, 0, "http://other:2380"));
        assertEquals("etcdserver: too many learner members in cluster", leader.change(REPLACE, old, URL));
        assertTrue(members(leader).isVoter(old));
    }

    @Test
    void shouldNeedFeatureLevelThree() {
        cluster = new SimCluster(
                3, SimPeerFaults.FAIR, 0, member -> member.featureLevel = member.name.equals("m3") ? 2 : 3);
        cluster.rounds(500);
        for (Member member : cluster.members) {
            assertTrue(member.change(ADD_AUTO_PROMOTED, 0, URL).contains("level 3 is needed"));
            assertTrue(member.change(REPLACE, cluster.follower().id(), URL).contains("level 3 is needed"));
        }
        assertEquals(0, members(cluster.leader()).learners().length);
    }

    private static Membership members(Member member) {
        return member.machine().members().membership();
    }
}
