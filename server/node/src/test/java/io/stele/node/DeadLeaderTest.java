package io.stele.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stele.node.SimCluster.Member;
import io.stele.transport.peer.sim.SimPeerFaults;
import org.junit.jupiter.api.Test;

/**
 * A host reports "port unreachable" for a process that has ended, which speeds up the election. The heartbeat interval
 * here is 10 ms.
 */
final class DeadLeaderTest {
    private static final long ELECTION_TIMEOUT_MS = 50;

    @Test
    void shouldElectEarlyWhenTheLeadersPortIsUnreachable() {
        SimPeerFaults networkFaults = new SimPeerFaults() {
            @Override
            public boolean reportsPortUnreachable(long from, long to, boolean isThere) {
                return !isThere;
            }
        };
        try (SimCluster cluster = new SimCluster(3, networkFaults)) {
            for (int kill = 0; kill < 10; kill++) {
                Member leader = cluster.leader();
                assertEquals("ok", cluster.follower().putNow("k" + kill, "v"));
                leader.kill();
                long killedNs = cluster.nowNs;
                Member successor = cluster.leader();
                long gapMs = (cluster.nowNs - killedNs) / 1_000_000;
                assertTrue(gapMs < ELECTION_TIMEOUT_MS, "no leader for " + gapMs + " ms");
                leader.start();
                cluster.untilReady(leader);
                assertEquals("v", successor.getNow("k" + kill, false));
            }
        }
    }

    @Test
    void shouldIgnoreFalseUnreachableReportsWhileHeartbeatsArrive() {
        SimPeerFaults networkFaults = new SimPeerFaults() {
            @Override
            public boolean reportsPortUnreachable(long from, long to, boolean isThere) {
                return true;
            }
        };
        try (SimCluster cluster = new SimCluster(3, networkFaults)) {
            Member leader = cluster.leader();
            long term = leader.node.raft().term();
            cluster.rounds(5_000);
            assertTrue(leader.isLeader());
            assertEquals(term, leader.node.raft().term());
        }
    }
}
