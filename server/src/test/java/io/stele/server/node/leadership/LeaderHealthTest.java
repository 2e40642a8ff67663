package io.stele.server.node.leadership;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotSame;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stele.server.node.SimCluster;
import io.stele.transport.peer.sim.SimPeerFaults;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** An unhealthy leader transfers its leadership, but leadership does not circle among unhealthy members. */
final class LeaderHealthTest {
    private static final long SLOW_NS = TimeUnit.MILLISECONDS.toNanos(700);

    @Test
    void shouldTransferLeadershipWhenFsyncsAreSlow() {
        try (SimCluster cluster = new SimCluster(3, SimPeerFaults.FAIR)) {
            SimCluster.Member slow = cluster.leader();
            slow.fsyncNs = SLOW_NS;
            long beganNs = cluster.nowNs;
            write(cluster, slow, 10_000);
            assertNotSame(slow, cluster.leader());
            assertEquals(1, slow.node.nodeAgent().transferCount());
            assertTrue(cluster.nowNs - beganNs >= LeaderHealth.SLOW_FOR_NS);
            assertEquals("ok", cluster.leader().putNow("b", "1"));
        }
    }

    @Test
    void shouldKeepLeadershipAfterOneSlowFsync() {
        try (SimCluster cluster = new SimCluster(3, SimPeerFaults.FAIR)) {
            SimCluster.Member leader = cluster.leader();
            leader.fsyncNs = 2 * SLOW_NS;
            write(cluster, leader, 1500);
            leader.fsyncNs = 0;
            write(cluster, leader, 10_000);
            assertSame(leader, cluster.leader());
            assertEquals(0, leader.node.nodeAgent().transferCount());
        }
    }

    @Test
    void shouldNotRotateLeadershipWhenAllDisksAreSlow() {
        try (SimCluster cluster = new SimCluster(3, SimPeerFaults.FAIR)) {
            cluster.members.forEach(member -> member.fsyncNs = SLOW_NS);
            for (int i = 0; i < 6; i++) {
                write(cluster, cluster.leader(), 10_000);
            }
            long handOvers = cluster.members.stream()
                    .mapToLong(member -> member.node.nodeAgent().transferCount())
                    .sum();
            assertTrue(handOvers <= 2, "hand-overs: " + handOvers);
        }
    }

    @Test
    void shouldTransferLeadershipAfterRepeatedPauses() {
        try (SimCluster cluster = new SimCluster(3, SimPeerFaults.FAIR)) {
            SimCluster.Member leader = cluster.leader();
            while (cluster.nowNs < LeaderHealth.WARM_UP_NS) {
                cluster.round();
            }
            for (int i = 0; i < LeaderHealth.STALLS_MAX; i++) {
                assertSame(leader, cluster.leader());
                leader.pausedUntilNs = cluster.nowNs + TimeUnit.MILLISECONDS.toNanos(30);
                cluster.rounds(100);
            }
            assertEquals(1, leader.node.nodeAgent().transferCount());
            assertNotSame(leader, cluster.leader());
        }
    }

    @Test
    void shouldKeepLeadershipWhenLongCyclesAreCausedByWork() {
        try (SimCluster cluster = new SimCluster(3, SimPeerFaults.FAIR)) {
            SimCluster.Member leader = cluster.leader();
            while (cluster.nowNs < LeaderHealth.WARM_UP_NS) {
                cluster.round();
            }
            for (int i = 0; i < 2 * LeaderHealth.STALLS_MAX; i++) {
                leader.pausedUntilNs = cluster.nowNs + TimeUnit.MILLISECONDS.toNanos(30);
                leader.cpuNs += TimeUnit.MILLISECONDS.toNanos(25);
                cluster.rounds(100);
            }
            assertEquals(0, leader.node.nodeAgent().transferCount());
            assertSame(leader, cluster.leader());
        }
    }

    @Test
    void shouldLeaveTheElectionToOthersWhenItsDiskIsSlow() {
        try (SimCluster cluster = new SimCluster(3, SimPeerFaults.FAIR)) {
            SimCluster.Member leader = cluster.leader();
            SimCluster.Member slow = cluster.follower();
            slow.fsyncNs = SLOW_NS;
            write(cluster, leader, 6_000);
            slow.fsyncNs = 0; // its vote is needed, and it has not measured a fast fsync yet
            leader.kill();
            assertNotSame(slow, cluster.leader());
        }
    }

    @Test
    void shouldStepDownWithoutAQuorum() {
        try (SimCluster cluster = new SimCluster(3, SimPeerFaults.FAIR)) {
            SimCluster.Member leader = cluster.leader();
            cluster.members.stream().filter(member -> member != leader).forEach(SimCluster.Member::kill);
            cluster.until("stepped down", () -> !leader.isLeader());
        }
    }

    private static void write(SimCluster cluster, SimCluster.Member at, int rounds) {
        for (int i = 0; i < rounds; i++) {
            if (i % 20 == 0) {
                at.put(i, "a", "" + i);
            }
            cluster.round();
            at.receive();
        }
    }
}
