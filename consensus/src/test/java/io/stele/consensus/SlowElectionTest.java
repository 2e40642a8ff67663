package io.stele.consensus;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stele.consensus.TimedCluster.Pace;
import io.stele.harness.Tier;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** With a 250 ms election timeout, on disks and networks that are much slower than that for some or all members. */
final class SlowElectionTest {
    private static final int SEEDS = Integer.getInteger("stele.seeds", Tier.count(2, 40));
    private static final long TIMEOUT_MS = 250;

    @ParameterizedTest
    @CsvSource({"100,0", "300,0", "3000,0", "0,200", "0,400", "0,1500", "300,400", "3000,400"})
    @Tag("slow")
    void shouldElectTransferAndRead(int syncMs, int roundTripMs) {
        TimedCluster.forSeeds(SEEDS, seed -> run(seed, syncMs, roundTripMs));
    }

    /** The cells of {@code availability-grid}, with its limit for a round of few clients. */
    @Tag("slow")
    @ParameterizedTest
    @CsvSource({"0,0", "0,400", "30,100", "300,0", "300,400", "1000,100", "3000,0", "3000,400"})
    void shouldServeInEveryCellOfTheAvailabilityGrid(long syncMs, long roundTripMs) {
        TimedCluster.forSeeds(SEEDS, seed -> {
            TimedCluster timed = new TimedCluster(3, seed, new Pace(1_000, 3_000, 0));
            timed.reportStoppedPeers();
            timed.slowDown(id -> 0, id -> roundTripMs * 500);
            elect(timed, 0, roundTripMs);
            timed.slowDown(id -> syncMs * 1000, id -> roundTripMs * 500);
            writeAndRead(timed, syncMs, roundTripMs);
            timed.killLeader();

            long tookMs = elect(timed, syncMs, roundTripMs) + writeAndRead(timed, syncMs, roundTripMs);

            assertTrue(tookMs <= 20_000 + 15 * (syncMs + roundTripMs), "took " + tookMs + " ms");
        });
    }

    /** Returns the time in which every running member has read a new write. */
    private static long writeAndRead(TimedCluster timed, long syncMs, long roundTripMs) {
        long logIndex = timed.cluster().leader().propose("a write");
        long stepMs = 100 + syncMs + 3 * roundTripMs;
        timed.run(stepMs);
        var running = timed.cluster().members().values().stream()
                .filter(TestMember::isUp)
                .toList();
        running.forEach(member -> timed.cluster().read(member.id()));
        timed.run(stepMs);
        for (TestMember member : running) {
            assertTrue(logIndex > 0 && member.reads().stream().anyMatch(read -> read.readIndex() >= logIndex));
        }
        return 2 * stepMs;
    }

    @Tag("slow")
    @ParameterizedTest
    @CsvSource({"3,3000", "5,3000", "3,20000", "5,20000"})
    void shouldElectWhenAMemberDiesInASlowElection(int voters, int syncMs) {
        TimedCluster.forSeeds(5 * SEEDS, seed -> {
            SplittableRandom random = new SplittableRandom(seed);
            TimedCluster timed = new TimedCluster(voters, seed, new Pace(1_000, syncMs * 100, 0));
            timed.slowDown(id -> syncMs * 1000L, id -> 0);
            timed.run(random.nextInt(8 * syncMs));
            timed.cluster().member(1 + random.nextInt(voters)).crash(0);
            timed.recoverDisks();

            // The survivors wait at the pace that they have measured, which is 32 timeouts at most.
            timed.awaitLeader(boundMs(Math.min(2L * syncMs, 32 * TIMEOUT_MS), 1));
        });
    }

    /** The bound of docs/design/replication.md#elections, for an election that takes so many terms. */
    private static long boundMs(long paceMs, long terms) {
        return (TIMEOUT_MS + paceMs) * (4 * terms + (1L << terms) - 1);
    }

    /** Waits for a leader that commits, and returns the time. */
    private static long elect(TimedCluster timed, long syncMs, long roundTripMs) {
        long paceMs = 2 * syncMs + roundTripMs;
        long before = timed.term();
        // Only the doubling makes up for a round trip that a member has not measured.
        long tookMs = timed.awaitLeader(boundMs(paceMs, roundTripMs > 2 * TIMEOUT_MS ? 5 : 3));
        long terms = Math.max(1, timed.term() - before);
        assertTrue(tookMs <= boundMs(paceMs, terms), terms + " terms took " + tookMs + " ms");
        return tookMs;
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

    private static void run(long seed, long syncMs, long roundTripMs) {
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
        elect(timed, syncMs, roundTripMs);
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
            elect(timed, syncMs, roundTripMs);
        }
    }
}
