package io.stele.simulator.cluster;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stele.simulator.KnownSeeds;
import io.stele.simulator.NodeLogs;
import io.stele.simulator.Prng;
import io.stele.simulator.Sometimes;
import io.stele.simulator.Verdict;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Predicate;

/** Runs seeds that must pass. */
final class Seeds {
    /** With a shorter timeout, the simulated disks alone would cause elections. */
    private static final int ELECTION_MS_MIN = 400;

    /** Searches in the same profile share their runs. */
    private static final Map<Long, Verdict> VERDICTS = new HashMap<>();

    private Seeds() {}

    static Verdict run(long seed) {
        return passed(ClusterSimulation.run(seed));
    }

    /** Runs the profile's seeds until one reaches the situation. */
    static boolean reaches(Sometimes situation, Profile profile, int seedsMax) {
        return KnownSeeds.anyMatch(
                situation + " " + profile,
                profile.seeds().limit(seedsMax),
                seed -> VERDICTS.computeIfAbsent(seed, Seeds::run).coverage().count(situation) > 0);
    }

    static Verdict passed(Verdict verdict) {
        assertTrue(verdict.passed(), verdict.name() + ": " + verdict.violation());
        return verdict;
    }

    /** Passes unstarted clusters without faults or load to the test, until it has accepted {@code count}. */
    static void onQuietClusters(int count, Predicate<ClusterWorld> test) {
        NodeLogs.silence();
        long seed = 1 + Profile.SEED_OFFSET;
        for (int runs = 0; runs < count; seed++) {
            Prng prng = new Prng(seed);
            ClusterOptions options = new ClusterOptions(prng);
            if (options.kind == ClusterKind.PLAIN && options.memberCount > 1 && options.electionMs >= ELECTION_MS_MIN) {
                try {
                    ClusterWorld world = new ClusterWorld(prng, options, ClusterPorts.NO_BUGS, null);
                    world.run.isFaultPhaseOver = true;
                    world.networkFaults.clear();
                    world.settleClients();
                    runs += test.test(world) ? 1 : 0;
                } catch (RuntimeException | AssertionError e) {
                    throw new AssertionError("seed " + seed + ": " + e.getMessage(), e);
                }
            }
        }
    }

    static void bootAll(ClusterWorld world, long timeoutNs) {
        world.members.forEach(SimMember::boot);
        world.runUntil(
                "readiness",
                timeoutNs,
                () -> world.members.stream()
                        .allMatch(member -> member.node().status().ready()));
    }
}
