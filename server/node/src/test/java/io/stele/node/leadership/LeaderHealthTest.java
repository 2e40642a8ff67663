package io.stele.node.leadership;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotSame;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stele.node.SimCluster;
import io.stele.node.SimCluster.Member;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** An unhealthy leader transfers its leadership, but leadership does not circle among unhealthy members. */
final class LeaderHealthTest {
    private static final long SLOW_NS = TimeUnit.MILLISECONDS.toNanos(700);

    @AutoClose
    private final SimCluster cluster = new SimCluster(3);

    @Test
    void shouldTransferLeadershipWhenFsyncsAreSlow() {
        Member slow = cluster.leader();
        slow.fsyncNs = SLOW_NS;
        long beganNs = cluster.nowNs;
        write(slow, 10_000);
        assertNotSame(slow, cluster.leader());
        assertEquals(1, slow.node.nodeAgent().transferCount());
        assertTrue(cluster.nowNs - beganNs >= DiskWait.LIMIT_NS);
        assertEquals("ok", cluster.leader().putNow("b", "1"));
    }

    @Test
    void shouldKeepLeadershipAfterOneSlowFsync() {
        Member leader = cluster.leader();
        leader.fsyncNs = 2 * SLOW_NS;
        write(leader, 1500);
        leader.fsyncNs = 0;
        write(leader, 10_000);
        assertSame(leader, cluster.leader());
        assertEquals(0, leader.node.nodeAgent().transferCount());
    }

    @ParameterizedTest
    @CsvSource({"700,700,700", "3000,3000,3000", "2500,900,900", "3000,0,3000"})
    @Tag("slow")
    void shouldKeepLeadershipUnlessAQuorumIsMuchFaster(long ownMs, long secondMs, long thirdMs) {
        Member leader = cluster.leader();
        assertEquals("ok", leader.putNow("a", "after the cluster's first feature level"));
        long term = leader.node.raft().term();
        leader.fsyncNs = TimeUnit.MILLISECONDS.toNanos(ownMs);
        cluster.others(leader).get(0).fsyncNs = TimeUnit.MILLISECONDS.toNanos(secondMs);
        cluster.others(leader).get(1).fsyncNs = TimeUnit.MILLISECONDS.toNanos(thirdMs);
        write(leader, 20_000);
        assertEquals(0, leader.node.nodeAgent().transferCount());
        assertEquals(term, cluster.leader().node.raft().term());
    }

    @Test
    void shouldKeepLeadershipWhenEveryQuorumNeedsItsSlowDisk() {
        Member leader = cluster.leader();
        cluster.follower().kill();
        leader.fsyncNs = 4 * SLOW_NS;
        write(leader, 10_000);
        assertEquals(0, leader.node.nodeAgent().transferCount());
    }

    @Test
    void shouldTransferLeadershipAfterRepeatedPauses() {
        Member leader = cluster.leader();
        while (cluster.nowNs < LeaderHealth.GRACE_NS) {
            cluster.round();
        }
        for (int i = 0; i < LeaderHealth.PAUSES_MAX; i++) {
            assertSame(leader, cluster.leader());
            pauseAfterSleep(leader, 25);
            cluster.rounds(100);
        }
        assertEquals(1, leader.node.nodeAgent().transferCount());
        assertNotSame(leader, cluster.leader());
    }

    @Test
    void shouldNotAddItsOwnSleepToAPause() {
        Member leader = cluster.leader();
        while (cluster.nowNs < LeaderHealth.GRACE_NS) {
            cluster.round();
        }
        for (int i = 0; i < 2 * LeaderHealth.PAUSES_MAX; i++) {
            pauseAfterSleep(leader, 24);
            cluster.rounds(100);
        }
        assertEquals(0, leader.node.nodeAgent().transferCount());
    }

    /** Makes the member's next cycle this late. From half an election timeout on, that is a pause. */
    private void pauseAfterSleep(Member member, long lateMs) {
        cluster.until("a sleep", () -> member.node.nodeAgent().sleepNs() > 0);
        member.pausedUntilNs =
                cluster.nowNs + member.node.nodeAgent().sleepNs() + TimeUnit.MILLISECONDS.toNanos(lateMs);
    }

    @Test
    void shouldKeepLeadershipWhenLongCyclesAreCausedByWork() {
        Member leader = cluster.leader();
        while (cluster.nowNs < LeaderHealth.GRACE_NS) {
            cluster.round();
        }
        for (int i = 0; i < 2 * LeaderHealth.PAUSES_MAX; i++) {
            pauseAfterSleep(leader, 30);
            leader.cpuNs += TimeUnit.MILLISECONDS.toNanos(25);
            cluster.rounds(100);
        }
        assertEquals(0, leader.node.nodeAgent().transferCount());
        assertSame(leader, cluster.leader());
    }

    @Test
    void shouldLeaveTheElectionToOthersWhenItsDiskIsSlow() {
        Member leader = cluster.leader();
        Member slow = cluster.follower();
        slow.fsyncNs = SLOW_NS;
        write(leader, 6_000);
        slow.fsyncNs = 0; // its vote is needed, and it has not measured a fast fsync yet
        leader.kill();
        assertNotSame(slow, cluster.leader());
    }

    @Test
    void shouldStepDownWithoutAQuorum() {
        Member leader = cluster.leader();
        cluster.others(leader).forEach(Member::kill);
        cluster.until("stepped down", () -> !leader.isLeader());
    }

    private void write(Member at, int rounds) {
        for (int i = 0; i < rounds; i++) {
            if (i % 20 == 0) {
                at.put(i, "a", "" + i);
            }
            cluster.round();
            at.receive();
        }
    }
}
