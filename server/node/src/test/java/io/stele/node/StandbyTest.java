package io.stele.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNotSame;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stele.machine.FeatureLevel;
import io.stele.node.SimCluster.Member;
import io.stele.protocol.ApiError;
import io.stele.protocol.codec.MemberOperation;
import io.stele.storage.file.sim.SimDisk;
import io.stele.transport.peer.StreamKind;
import io.stele.transport.peer.sim.SimPeerFaults;
import io.stele.transport.server.sim.SimClient;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A standby is a read replica with the cluster's keys. It becomes a voter, and a voter a standby, in place. */
@Tag("slow")
final class StandbyTest {
    /** Separates some members from the rest. */
    private static final class Network implements SimPeerFaults {
        private final Set<Long> apart = new HashSet<>();

        @Override
        public long delayNs(long from, long to, StreamKind streamKind, int length) {
            return apart.contains(from) == apart.contains(to) ? 0 : -1;
        }
    }

    private final Network network = new Network();

    @AutoClose
    private SimCluster cluster;

    @Test
    void shouldListAReplicaAsAStandbyWhileItHasTheKeys() {
        cluster = new SimCluster(3, network);
        Member leader = cluster.leader();
        Member replica = addStandby("r1");

        replica.hasClusterKeys = false;
        replica.restart();
        cluster.until("it is a plain replica", () -> !leader.machine().members().isStandby(replica.id()));
        assertTrue(leader.machine().members().isReplica(replica.id()));
        assertEquals(ApiError.NOT_A_STANDBY.text(), leader.change(MemberOperation.PROMOTE, replica.id(), ""));
        cluster.untilCaughtUp(replica, leader);
        assertEquals(leader.machine().digestLow(), replica.machine().digestLow());
    }

    @Test
    void shouldKeepTheMarkOfAStandbyThatPublishesBeforeItHasAppliedItsDemotion() {
        cluster = new SimCluster(3, network);
        Member leader = cluster.leader();
        Member lagging = cluster.others(leader).get(0);
        network.apart.add(lagging.id());
        cluster.rounds(10);
        assertEquals("ok", leader.change(MemberOperation.DEMOTE, lagging.id(), ""));

        assertEquals("ok", leader.change(MemberOperation.PUBLISH, lagging.id(), ""));
        assertTrue(leader.machine().members().isStandby(lagging.id()));
    }

    @Test
    void shouldListTheReplicasOfAnOlderLevelAsStandbysOnceTheLevelHasRisen() {
        startBelowTheLevel();
        assertEquals("ok", cluster.leader().change(MemberOperation.ADD_REPLICA, 0, "http://r1:2380"));
        List<Member> voters = List.copyOf(cluster.members);
        Member replica = cluster.join("r1", cluster.leader().idOf("r1"));
        cluster.until("it has published", () -> replica.node.isPublished());
        assertFalse(replica.machine().members().isStandby(replica.id()));

        for (Member voter : voters) {
            voter.featureLevelMax = FeatureLevel.CURRENT;
            voter.restart();
        }
        untilStandby(replica);
    }

    @Test
    void shouldSwapTheRolesOfTwoSitesWithoutACopyOrAnEndedWatch() {
        cluster = new SimCluster(3, network);
        List<Member> first = List.copyOf(cluster.members);
        List<Member> second = List.of(addStandby("r1"), addStandby("r2"), addStandby("r3"));
        List<SimClient> watches =
                cluster.members.stream().map(ReplicaTest::watch).toList();
        cluster.rounds(10);
        List<Object> states =
                cluster.members.stream().<Object>map(Member::machine).toList();

        swap(first, second);
        cluster.rounds(6_000);
        swap(second, first);
        cluster.rounds(100);
        for (int i = 0; i < watches.size(); i++) {
            assertEquals(6, ReplicaTest.take(watches.get(i)).eventCount);
            assertSame(states.get(i), cluster.members.get(i).machine(), "a snapshot has replaced the state");
        }

        swap(first, second);
        cluster.members.forEach(Member::kill);
        second.forEach(Member::start);
        assertEquals("ok", cluster.leader().putNow("k", "without the first site"));
        first.forEach(Member::start);
        first.forEach(this::untilStandby);
        assertEquals("without the first site", first.get(0).getNow("k", false));
    }

    @ParameterizedTest
    @CsvSource({"2, true", "2, false", "3, true", "3, false"})
    void shouldFailNoRequestOfTheMemberThatIsDemoted(int voterCount, boolean isLeader) {
        cluster = new SimCluster(voterCount, network);
        Member demoted =
                isLeader ? cluster.leader() : cluster.others(cluster.leader()).get(0);
        Member asked = cluster.others(demoted).get(0);
        asked.sendChange(1, MemberOperation.DEMOTE, demoted.id(), "");
        for (int i = 0, after = 0; after < 20; i++) {
            assertTrue(i < 5_000, "it is not demoted");
            assertEquals("ok", demoted.putNow("k", "v" + i));
            assertEquals("v" + i, demoted.getNow("k", false));
            after += demoted.machine().members().isStandby(demoted.id()) ? 1 : 0;
        }
        assertNotSame(demoted, cluster.leader());
    }

    @Test
    void shouldCountADemotedLeaderForNoCommitAndNoRead() {
        cluster = new SimCluster(3, network);
        Member demoted = cluster.leader();
        assertEquals("ok", demoted.change(MemberOperation.DEMOTE, demoted.id(), ""));
        cluster.until(
                "it follows",
                () -> !demoted.node.raft().isLeader() && demoted.node.raft().isLed());
        Member leader = cluster.leader();
        assertEquals("ok", leader.putNow("k", "old"));
        network.apart.addAll(List.of(leader.id(), demoted.id()));

        assertNotEquals("old", demoted.getNow("k", false));
        assertNotEquals("ok", leader.putNow("k", "new"));
        assertTrue(demoted.node.isBehind());
    }

    @Test
    void shouldRefuseADemotionThatCostsTheQuorum() {
        cluster = new SimCluster(3, network);
        Member leader = cluster.leader();
        Member running = cluster.others(leader).get(0);
        long downId = cluster.others(leader).get(1).id();
        cluster.others(leader).get(1).kill();

        String refusal = ApiError.DEMOTION_COSTS_QUORUM.text();
        assertEquals(refusal, leader.change(MemberOperation.DEMOTE, running.id(), ""));
        assertEquals(refusal, leader.change(MemberOperation.DEMOTE, leader.id(), ""));
        assertEquals("ok", leader.change(MemberOperation.DEMOTE, downId, ""));
        assertEquals(ApiError.MEMBER_NOT_VOTER.text(), leader.change(MemberOperation.DEMOTE, downId, ""));
        assertEquals(ApiError.LEARNER_NOT_READY.text(), leader.change(MemberOperation.PROMOTE, downId, ""));
        assertEquals("ok", leader.change(MemberOperation.DEMOTE, running.id(), ""));
        assertEquals(ApiError.ONLY_VOTER.text(), leader.change(MemberOperation.DEMOTE, leader.id(), ""));
    }

    @Test
    void shouldNameTheMembersThatAreTooOldForADemotion() {
        startBelowTheLevel();
        Member leader = cluster.leader();
        String refusal = leader.change(MemberOperation.DEMOTE, leader.id(), "");
        assertTrue(refusal.startsWith(ApiError.FEATURE_LEVEL_TOO_LOW.text()) && refusal.contains("m2"), refusal);
    }

    /** The first voter that it meets has missed the election in which it voted. */
    @Test
    void shouldRaiseTheFloorOfARolledBackStandbyToTheTermOfEachVoterThatVouches() {
        cluster = new SimCluster(4, network);
        Member standby = addStandby("r1");
        SimDisk image = standby.host.image();
        Member old = cluster.leader();
        List<Member> voters =
                cluster.others(old).stream().filter(member -> member != standby).toList();
        Member lagging = voters.get(0);
        cluster.rounds(300);
        standby.restart();
        untilStandby(standby);
        cluster.rounds(300);

        network.apart.add(lagging.id());
        assertEquals("ok", old.change(MemberOperation.PROMOTE, standby.id(), ""));
        old.restart();
        assertEquals("ok", cluster.leader().putNow("k", "in a later term"));
        assertEquals("ok", cluster.leader().change(MemberOperation.DEMOTE, standby.id(), ""));
        cluster.rounds(300);
        long term = cluster.leader().node.raft().term();
        network.apart.add(standby.id());
        standby.kill();
        standby.host.restore(image);
        standby.start();
        cluster.until("the rollback is found", () -> standby.node.superblock().voteFloorTerm() != 0);
        assertTrue(standby.node.superblock().voteFloorTerm() < term);

        network.apart.remove(standby.id());
        cluster.until(
                "its floor covers its votes", () -> standby.node.superblock().voteFloorTerm() == term);
        untilStandby(standby);
        assertEquals("in a later term", standby.getNow("k", false));
        assertEquals(term, cluster.leader().node.raft().term());
    }

    /** Each demotion is followed by a write through that member. */
    private void swap(List<Member> voters, List<Member> standbys) {
        standbys.forEach(member -> assertEquals("ok", member.change(MemberOperation.PROMOTE, member.id(), "")));
        for (Member member : voters) {
            assertEquals("ok", member.change(MemberOperation.DEMOTE, member.id(), ""));
            assertEquals("ok", member.putNow("k", member.name));
        }
        cluster.until(
                "a former standby leads",
                () -> standbys.stream().anyMatch(each -> each.node.raft().isLeader()));
        assertEquals(
                standbys.size(),
                cluster.leader().machine().members().membership().voterCount());
    }

    private void startBelowTheLevel() {
        cluster = new SimCluster(3, network, 0, member -> member.featureLevelMax = FeatureLevel.STANDBYS - 1);
        cluster.until("the lower level", () -> cluster.leader().machine().featureLevel() == FeatureLevel.STANDBYS - 1);
    }

    private Member addStandby(String name) {
        Member leader = cluster.leader();
        assertEquals("ok", leader.change(MemberOperation.ADD_REPLICA, 0, "http://" + name + ":2380"));
        Member standby = cluster.join(name, leader.idOf(name));
        untilStandby(standby);
        return standby;
    }

    private void untilStandby(Member member) {
        cluster.until(
                member.name + " serves as a standby",
                () -> member.machine().members().isStandby(member.id()) && !member.node.isBehind());
    }
}
