package io.stele.node.leadership;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stele.node.SimCluster;
import io.stele.node.SimCluster.Member;
import io.stele.transport.peer.sim.SimPeerFaults;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The leader shuts down at about the same time as one of its followers. Each follower takes that role once. */
final class LeadershipTransferTest {
    private static final SimPeerFaults REPORTS_CLOSED_PORTS = new SimPeerFaults() {
        @Override
        public boolean reportsPortUnreachable(long from, long to, boolean isThere) {
            return !isThere;
        }
    };

    /** With no head start, the leader chooses before a heartbeat reply can have told it. */
    @ParameterizedTest
    @CsvSource({"true,0,false", "false,0,false", "true,200,false", "false,200,false", "true,0,true", "false,0,true"})
    @Tag("slow")
    void shouldHandOverToTheMemberThatStays(boolean isFirstStopping, int headStartRounds, boolean isOtherWarmingUp) {
        try (SimCluster cluster = new SimCluster(3, REPORTS_CLOSED_PORTS)) {
            Member leader = cluster.leader();
            Member first = cluster.follower();
            Member stopping = isFirstStopping ? first : cluster.beside(leader, first);
            Member staying = cluster.beside(leader, stopping);
            assertEquals("ok", leader.putNow("a", "1"));
            staying.node.warmUp().warmingUp(isOtherWarmingUp);
            cluster.rounds(200);
            long term = leader.node.raft().term();

            stopping.node.transferLeadership();
            cluster.rounds(headStartRounds);
            leader.node.transferLeadership();
            cluster.until("transferred", () -> !leader.isLeader());

            assertSame(staying, cluster.leader());
            assertEquals(term + 1, staying.node.raft().term(), "the stopping member has led in between");
        }
    }

    @ParameterizedTest
    @CsvSource({"true", "false"})
    void shouldGiveUpAtOnceATransferToAMemberThatHasStopped(boolean isFirstStopped) {
        try (SimCluster cluster = new SimCluster(3, REPORTS_CLOSED_PORTS)) {
            Member leader = cluster.leader();
            Member first = cluster.follower();
            Member stopped = isFirstStopped ? first : cluster.beside(leader, first);
            Member staying = cluster.beside(leader, stopped);
            assertEquals("ok", leader.putNow("a", "1"));
            cluster.rounds(200);

            stopped.pausedUntilNs = Long.MAX_VALUE; // the leader still sees it as connected
            leader.node.transferLeadership();
            cluster.rounds(1);
            stopped.kill();
            cluster.rounds(25); // half an election timeout

            assertTrue(staying.isLeader());
        }
    }
}
