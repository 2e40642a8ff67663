package io.stele.node.leadership;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotSame;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertSame;

import io.stele.node.SimCluster;
import io.stele.node.leadership.WarmUpPolicy.ClusterUse;
import io.stele.transport.peer.sim.SimPeerFaults;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class WarmUpPolicyTest {
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldTransferLeadershipToAWarmMember(boolean isFirstFollowerWarm) {
        try (SimCluster cluster = new SimCluster(3, SimPeerFaults.FAIR)) {
            SimCluster.Member leader = cluster.leader();
            SimCluster.Member first = cluster.follower();
            SimCluster.Member warm = isFirstFollowerWarm ? first : cluster.beside(leader, first);
            SimCluster.Member cold = cluster.beside(leader, warm);
            cold.node.warmUp().warmingUp(true);
            assertEquals("ok", leader.putNow("a", "1"));
            cluster.rounds(2000);
            assertNull(cold.node.warmUp().need());
            assertEquals("1", cold.getNow("a", true), "the member replicates meanwhile");

            leader.node.transferLeadership();
            cluster.until("transferred", () -> !leader.isLeader());

            assertSame(warm, cluster.leader());
        }
    }

    /** The restarts fall at different times between two heartbeats, which arrive before or after the missed write. */
    @Test
    @Tag("slow")
    void shouldTellANewClusterFromOneWhoseWritesItHasMissed() {
        for (int rounds = 0; rounds < 12; rounds++) {
            try (SimCluster cluster = new SimCluster(3, SimPeerFaults.FAIR)) {
                SimCluster.Member leader = cluster.leader();
                SimCluster.Member restarted = cluster.follower();
                cluster.rounds(200 + rounds);
                restarted.restart();
                assertEquals(ClusterUse.UNUSED, firstKnownUse(cluster, restarted));

                restarted.stop();
                assertEquals("ok", leader.putNow("a", "1"));
                cluster.rounds(rounds);
                restarted.start();
                assertEquals(ClusterUse.IN_USE, firstKnownUse(cluster, restarted), "after rounds: " + rounds);
            }
        }
    }

    private static ClusterUse firstKnownUse(SimCluster cluster, SimCluster.Member member) {
        cluster.until("caught up", () -> member.node.warmUp().clusterUse() != ClusterUse.UNKNOWN);
        return member.node.warmUp().clusterUse();
    }

    @Test
    void shouldEndOnlyOnTheLeaderAfterAllMembersHaveStarted() {
        try (SimCluster cluster = new SimCluster(3, SimPeerFaults.FAIR)) {
            cluster.members.forEach(member -> member.node.warmUp().warmingUp(true));
            SimCluster.Member leader = cluster.leader();
            cluster.rounds(2000);

            assertNull(cluster.follower().node.warmUp().need());
            assertEquals("this member is the leader", leader.node.warmUp().need());
        }
    }

    @Test
    void shouldEndWhenTheQuorumDependsOnIt() {
        try (SimCluster cluster = new SimCluster(3, SimPeerFaults.FAIR)) {
            SimCluster.Member leader = cluster.leader();
            SimCluster.Member cold = cluster.follower();
            cold.node.warmUp().warmingUp(true);
            assertEquals("ok", leader.putNow("a", "1"));

            cluster.beside(leader, cold).kill();
            cluster.until("needed", () -> cold.node.warmUp().need() != null);

            assertNotSame(cold, cluster.leader());
            assertEquals(
                    "the other members have no quorum without this one",
                    cold.node.warmUp().need());
        }
    }

    @Test
    @Tag("slow")
    void shouldEndDuringALargeSnapshot() {
        try (SimCluster cluster = new SimCluster(3, SimPeerFaults.FAIR)) {
            SimCluster.Member leader = cluster.leader();
            SimCluster.Member behind = cluster.follower();
            behind.stop();
            String value = "v".repeat(60_000);
            for (int i = 0; i <= WarmUpPolicy.SNAPSHOT_BYTES_MAX / value.length(); i++) {
                assertEquals("ok", leader.putNow("key" + i, value));
            }

            behind.start();
            behind.node.warmUp().warmingUp(true);
            cluster.until("needed", () -> behind.node.warmUp().need() != null);

            assertEquals(
                    "this member is receiving a large snapshot",
                    behind.node.warmUp().need());
        }
    }
}
