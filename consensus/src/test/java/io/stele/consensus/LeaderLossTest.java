package io.stele.consensus;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stele.consensus.TimedCluster.Pace;
import java.util.Arrays;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Measures failover: simulated milliseconds from the leader's death until a new leader has committed in its term, with
 * 25 ms ticks and a 250 ms election timeout, over many seeds. Independent of the machine's speed.
 */
final class LeaderLossTest {
    private static final int SEEDS = 400;
    private static final Pace QUIET = new Pace(1_000, 3_000, 0);
    private static final Pace LOADED = new Pace(30_000, 40_000, 20_000);

    private record Gaps(long medianMs, long p99Ms, double elections) {}

    private static Gaps gaps(int voters, Pace pace, Consumer<TimedCluster> before) {
        long[] gapsMs = new long[SEEDS];
        long terms = 0;
        for (int seed = 0; seed < SEEDS; seed++) {
            TimedCluster timed = new TimedCluster(voters, seed, pace);
            before.accept(timed);
            timed.awaitLeader(20_000);
            timed.killLeader();
            long term = timed.term();
            gapsMs[seed] = timed.awaitLeader(20_000);
            terms += timed.cluster().leader().raft().term() - term;
        }
        Arrays.sort(gapsMs);
        return new Gaps(gapsMs[SEEDS / 2], gapsMs[SEEDS * 99 / 100], (double) terms / SEEDS);
    }

    private static void expect(Gaps gaps, long medianMs, long p99Ms) {
        assertTrue(gaps.medianMs() <= medianMs && gaps.p99Ms() <= p99Ms, gaps.toString());
    }

    @Test
    @Tag("slow")
    void shouldFailOverInOneElectionWhenTheLeaderFallsSilent() {
        expect(gaps(3, QUIET, timed -> {}), 350, 520);
        expect(gaps(5, QUIET, timed -> {}), 320, 520);
    }

    @Test
    void shouldAvoidRepeatedSplitVotesUnderLoad() {
        Gaps gaps = gaps(3, LOADED, timed -> {});
        expect(gaps, 700, 1200);
        expect(gaps(5, LOADED, timed -> {}), 700, 1200);
    }

    @Test
    @Tag("slow")
    void shouldNotWaitForALeaderWhoseProcessHasEnded() {
        expect(gaps(3, QUIET, TimedCluster::reportStoppedPeers), 120, 200);
        expect(gaps(5, QUIET, TimedCluster::reportStoppedPeers), 120, 200);
        expect(gaps(3, LOADED, TimedCluster::reportStoppedPeers), 400, 700);
    }

    @Test
    void shouldNotWaitForAnAbsentMemberOfHigherPriority() {
        expect(gaps(3, QUIET, timed -> everybody(timed, ElectionPriority.LOW)), 350, 520);
    }

    private static void everybody(TimedCluster timed, ElectionPriority electionPriority) {
        timed.cluster().members().values().forEach(member -> member.raft().electionPriority(electionPriority));
    }

    @Test
    void shouldElectTheMemberOfHigherPriority() {
        for (int seed = 0; seed < SEEDS; seed++) {
            TimedCluster timed = new TimedCluster(3, seed, QUIET);
            timed.awaitLeader(20_000);
            long dead = timed.killLeader();
            long fit = dead % 3 + 1;
            long lowPriority = fit % 3 + 1;
            timed.cluster().raft(lowPriority).electionPriority(ElectionPriority.LOW);
            timed.awaitLeader(20_000);
            assertEquals(fit, timed.cluster().leader().id(), "seed " + seed);
        }
    }
}
