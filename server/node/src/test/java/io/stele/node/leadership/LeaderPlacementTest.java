package io.stele.node.leadership;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotSame;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stele.node.SimCluster;
import io.stele.node.SimCluster.Member;
import io.stele.transport.peer.sim.SimPeerFaults;
import java.util.Arrays;
import java.util.SplittableRandom;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Leadership returns to the healthy member of the highest priority, and does not flap. A round is a millisecond. */
final class LeaderPlacementTest {
    private static final long MS_NS = 1_000_000;
    private static final int PROBATION_MS = (int) SuccessorRule.BACK_OFF_MS;

    @AutoClose
    private SimCluster cluster;

    private void start(int... priorities) {
        var next = Arrays.stream(priorities).iterator();
        cluster = new SimCluster(
                priorities.length, SimPeerFaults.FAIR, 0, member -> member.leaderPriority = next.nextInt());
    }

    @Test
    @Tag("slow")
    void shouldMoveToTheHighestPriorityWithoutFailingAWrite() {
        start(1, 2, 3);
        Member best = cluster.members.get(2);
        best.kill();
        cluster.until("the second best leads", cluster.members.get(1)::isLeader);
        best.start();
        writeThrough(cluster.members.get(0), PROBATION_MS - 500);
        assertNotSame(best, cluster.leader());
        writeThrough(cluster.members.get(0), 1500);
        assertSame(best, cluster.leader());
        long term = best.node.raft().term();
        writeThrough(best, 3 * PROBATION_MS);
        assertEquals(term, best.node.raft().term());
    }

    @Test
    void shouldLetATieBreakerLeadOnlyUntilAnotherHasItsEntries() {
        start(0, 1, 1);
        Member tieBreaker = cluster.members.get(0);
        cluster.rounds(1000);
        Member leader = cluster.leader();
        assertNotSame(tieBreaker, leader);
        Member behind = cluster.beside(tieBreaker, leader);
        behind.kill();
        assertEquals("ok", leader.putNow("a", "1"));
        leader.kill();
        behind.start();
        assertSame(tieBreaker, cluster.leader());
        cluster.rounds(200);
        assertSame(behind, cluster.leader());
        assertEquals("1", behind.getNow("a", false));
    }

    @Test
    @Tag("slow")
    void shouldNotReturnToAMemberWhoseDiskStaysSlow() {
        start(2, 1, 0);
        Member best = cluster.members.get(0);
        Member second = cluster.members.get(1);
        cluster.until("the best leads", best::isLeader);
        long term = best.node.raft().term();
        best.fsyncNs = 700 * MS_NS;
        writeThrough(best, PROBATION_MS / 2);
        writeThrough(second, 4 * PROBATION_MS);
        assertSame(second, cluster.leader());
        assertEquals(term + 1, second.node.raft().term());
    }

    /** The preferred member fails soon after each time that it leads, and looks healthy otherwise. */
    @Tag("slow")
    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3, 4})
    void shouldWaitTwiceAsLongAfterEachBriefLeadership(int seed) {
        SplittableRandom random = new SplittableRandom(seed);
        start(5, 1, random.nextInt(2));
        Member best = cluster.members.get(0);
        Member other = cluster.members.get(1);
        cluster.until("the best leads", best::isLeader);
        for (int failures = 1; failures <= 3; failures++) {
            cluster.rounds(100 + random.nextInt(5000));
            fail(best, random);
            long term = cluster.leader().node.raft().term();
            writeThrough(other, (PROBATION_MS << failures) - 1000);
            assertEquals(term, other.node.raft().term(), "leadership has moved during the probation");
            writeThrough(other, 4000);
            assertTrue(best.isLeader(), "leadership has not returned");
        }
    }

    private void fail(Member leader, SplittableRandom random) {
        switch (random.nextInt(3)) {
            case 0 -> {
                leader.kill();
                cluster.rounds(500 + random.nextInt(3000));
                leader.start();
            }
            case 1 -> {
                leader.pausedUntilNs = cluster.nowNs + 500 * MS_NS;
                cluster.rounds(600);
            }
            default -> {
                leader.pauseFsync(3000 * MS_NS);
                assertEquals("ok", leader.putNow("key", "value"));
            }
        }
        assertNotSame(leader, cluster.leader());
    }

    private void writeThrough(Member member, int durationMs) {
        for (long endNs = cluster.nowNs + durationMs * MS_NS; cluster.nowNs < endNs; cluster.rounds(50)) {
            assertEquals("ok", member.putNow("key", "value"));
        }
    }
}
