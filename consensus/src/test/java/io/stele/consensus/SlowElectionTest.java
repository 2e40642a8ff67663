package io.stele.consensus;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stele.consensus.TimedCluster.Pace;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** With a 250 ms election timeout, on disks and networks that are much slower than that for some or all members. */
final class SlowElectionTest {
    private static final int SEEDS = Integer.getInteger("stele.seeds", 40);

    @ParameterizedTest
    @CsvSource({"100,0", "300,0", "3000,0", "0,200", "0,400", "0,1500", "300,400", "3000,400"})
    void shouldElectTransferAndRead(int syncMs, int roundTripMs) {
        for (int seed = 0; seed < SEEDS; seed++) {
            try {
                run(seed, syncMs, roundTripMs);
            } catch (AssertionError e) {
                throw new AssertionError("seed " + seed + ": " + e.getMessage(), e);
            }
        }
    }

    @Test
    void shouldSoonGiveUpATransferToTheOnlySlowMember() {
        for (int seed = 0; seed < SEEDS; seed++) {
            TimedCluster timed = new TimedCluster(3, seed, new Pace(1_000, 3_000, 0));
            timed.awaitLeader(2000);
            Raft leader = timed.cluster().leader().raft();
            long target = leader.memberId() % 3 + 1;
            timed.run(500);
            timed.slowDown(id -> id == target ? 3_000_000 : 0, id -> 0);
            timed.run(500);

            leader.transferLeadership(target);
            assertTrue(leader.isTransferring(), "seed " + seed);
            timed.run(1500);

            assertTrue(leader.isLeader() && !leader.isTransferring(), "seed " + seed);
        }
    }

    private static void run(int seed, long syncMs, long roundTripMs) {
        SplittableRandom random = new SplittableRandom(seed);
        int voters = random.nextBoolean() ? 3 : 5;
        int slow = random.nextBoolean() ? -1 : random.nextInt();
        int far = random.nextBoolean() ? -1 : random.nextInt();
        TimedCluster timed = new TimedCluster(voters, seed, new Pace(1_000, 3_000 + (int) syncMs * 100, 0));
        timed.slowDown(id -> (slow >> id & 1) * syncMs * 1000, id -> (far >> id & 1) * roundTripMs * 500);
        if (random.nextBoolean()) {
            timed.reportStoppedPeers();
        }
        Cluster cluster = timed.cluster();
        long withinMs = 2000 + 20 * (syncMs + roundTripMs);
        timed.awaitLeader(withinMs);
        timed.run(withinMs / 2);

        TestMember first = cluster.leader();
        long term = first.raft().term();
        long target = first.id() % voters + 1;
        long read = cluster.read(target);
        timed.run(200 + 3 * roundTripMs);
        assertTrue(cluster.member(target).reads().stream().anyMatch(each -> each.requestId() == read), "no read");

        first.raft().transferLeadership(target);
        for (long ms = 0; ms < withinMs && first.raft().isLeader(); ms += 50) {
            first.propose("a write that would make the target lose");
            timed.run(50);
        }
        timed.awaitLeader(withinMs);
        if (slow == -1 && far == -1) { // otherwise faster members may elect one of their own first
            assertEquals(target, cluster.leader().id());
            assertEquals(term + 1, cluster.leader().raft().term());
        }
        for (int alive = voters; alive > voters / 2 + 1; alive--) {
            timed.run(withinMs / 2);
            timed.killLeader();
            timed.awaitLeader(withinMs);
        }
    }
}
