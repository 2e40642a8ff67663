package io.stele.simulator.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stele.simulator.Coverage;
import io.stele.simulator.Coverage.Total;
import io.stele.simulator.Goal;
import io.stele.simulator.Prng;
import io.stele.simulator.Verdict;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Unfiltered cluster seeds. They also fail if they check too little, or if a repeated seed gives another trace. */
class ClusterSeedsTest {
    private static final int SHORT_RUN_SEEDS = 12;
    private static final int TWICE_ONE_IN = 10;
    private static final int ENTRIES_MIN = 50_000;
    private static final int ANSWERS_MIN = 100_000;
    private static final int EVENTS_MIN = 100_000;
    private static final int CRASHES_MIN = 1_000;
    private static final int SIMULATED_MINUTES_MIN = 50;

    @Test
    void shouldViolateNothingInAPlainAndAFullCluster() {
        Coverage total = new Coverage();
        for (Profile profile : List.of(Profile.FAULTS, Profile.BACKUPS)) {
            total.add(Seeds.run(profile.seeds().findFirst().orElseThrow()).coverage());
        }
        assertTrue(total.count(Total.ENTRIES) > 0 && total.count(Total.ANSWERS) > 0 && total.count(Total.FAULTS) > 0);
    }

    @Test
    void shouldDrawEveryFeatureAndFaultInSeedsOfAnySize() {
        for (long first : new long[] {-200, 1, 201, 5_000_000, 1_000_000_000_000_000L, Long.MAX_VALUE - 200}) {
            List<ClusterOptions> drawn = LongStream.range(first, first + 200)
                    .mapToObj(seed -> new ClusterOptions(new Prng(seed)))
                    .toList();
            for (Feature feature : Feature.values()) {
                assertTrue(drawn.stream().anyMatch(options -> options.has(feature)), feature + " from " + first);
            }
            for (ClusterFault fault : ClusterFault.values()) {
                assertTrue(drawn.stream().anyMatch(options -> options.injects(fault)), fault + " from " + first);
            }
        }
    }

    @Test
    @Tag("slow")
    void shouldViolateNothingInTheFirstSeeds() {
        Coverage total = new Coverage();
        Profile.firstSeeds().limit(SHORT_RUN_SEEDS).forEach(seed -> total.add(run(seed)));
        assertTrue(total.count(Total.ANSWERS) > 0 && total.count(Total.EVENTS) > 0 && total.count(Total.CRASHES) > 0);
    }

    @Test
    @Tag("slow")
    @Tag("long")
    @Timeout(value = 20, unit = TimeUnit.MINUTES)
    void shouldReachEveryFaultInTheFirst200SeedsAndThenEverySituation() {
        Coverage total = new Coverage();
        Profile.firstSeeds().forEach(seed -> total.add(run(seed)));
        assertEquals(List.of(), ClusterSimulation.GOALS.missed(total));
        assertEnoughWasChecked(total);

        while (!unreached(total).isEmpty() && total.count(Total.RUNS) < Goal.Rate.UNCOMMON.requiredFromRuns) {
            total.add(run(Profile.SEED_OFFSET + total.count(Total.RUNS) + 1));
        }
        assertEquals(List.of(), unreached(total));
    }

    private static List<Goal> unreached(Coverage total) {
        return ClusterSimulation.GOALS.unreached(total).stream()
                .filter(goal -> goal.rate() != Goal.Rate.RARE)
                .toList();
    }

    private static Coverage run(long seed) {
        Verdict first = Seeds.run(seed);
        if (seed % TWICE_ONE_IN == 0) {
            assertEquals(first.traceHash(), Seeds.run(seed).traceHash(), "two runs of seed " + seed + " differ");
        }
        return first.coverage();
    }

    private static void assertEnoughWasChecked(Coverage total) {
        assertTrue(total.count(Total.ENTRIES) >= ENTRIES_MIN, "entries checked: " + total.count(Total.ENTRIES));
        assertTrue(total.count(Total.ANSWERS) >= ANSWERS_MIN, "answers checked: " + total.count(Total.ANSWERS));
        assertTrue(total.count(Total.EVENTS) >= EVENTS_MIN, "events checked: " + total.count(Total.EVENTS));
        assertTrue(total.count(Total.CRASHES) >= CRASHES_MIN, "crashes: " + total.count(Total.CRASHES));
        double minutes = total.count(Total.SIMULATED_NS) / 60e9;
        assertTrue(minutes >= SIMULATED_MINUTES_MIN, "minutes simulated: " + minutes);
    }
}
