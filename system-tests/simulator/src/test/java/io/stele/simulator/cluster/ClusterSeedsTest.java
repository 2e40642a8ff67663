package io.stele.simulator.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stele.simulator.Coverage;
import io.stele.simulator.Coverage.Total;
import io.stele.simulator.Sometimes;
import io.stele.simulator.Verdict;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Unfiltered cluster seeds. They also fail if they check too little, or if a repeated seed gives another trace. */
class ClusterSeedsTest {
    private static final int QUICK_SEEDS = 3;
    private static final int SEEDS = 207;

    /** A change in the node can move a rare situation to other seeds, so more run until each has been reached. */
    private static final int SEEDS_MAX = 1000;

    private static final int TWICE_ONE_IN = 10;
    private static final int ENTRIES_MIN = 50_000;
    private static final int ANSWERS_MIN = 100_000;
    private static final int EVENTS_MIN = 100_000;
    private static final int CRASHES_MIN = 1_000;
    private static final int SIMULATED_MINUTES_MIN = 50;

    @Test
    void shouldViolateNothingInAFewSeeds() {
        Coverage total = new Coverage();
        for (int i = 0; i < QUICK_SEEDS; i++) {
            total.add(run(seed(i)));
        }
        assertTrue(total.count(Total.ENTRIES) > 0 && total.count(Total.ANSWERS) > 0 && total.count(Total.CRASHES) > 0);
    }

    @Test
    @Tag("slow")
    @Timeout(value = 20, unit = TimeUnit.MINUTES)
    void shouldViolateNothingAndReachEverySituation() {
        Coverage total = new Coverage();
        while (total.count(Total.RUNS) < SEEDS
                || (total.count(Total.RUNS) < SEEDS_MAX
                        && !total.never(Sometimes.Scope.CLUSTER).isEmpty())) {
            total.add(run(seed(QUICK_SEEDS + total.count(Total.RUNS))));
        }
        check(total);
    }

    private static long seed(long number) {
        return 1 + Profile.SEED_OFFSET + number;
    }

    private static Coverage run(long seed) {
        Verdict first = Seeds.run(seed);
        if (seed % TWICE_ONE_IN == 0) {
            assertEquals(first.traceHash(), Seeds.run(seed).traceHash(), "two runs of seed " + seed + " differ");
        }
        return first.coverage();
    }

    private static void check(Coverage total) {
        assertTrue(total.count(Total.ENTRIES) >= ENTRIES_MIN, "entries checked: " + total.count(Total.ENTRIES));
        assertTrue(total.count(Total.ANSWERS) >= ANSWERS_MIN, "answers checked: " + total.count(Total.ANSWERS));
        assertTrue(total.count(Total.EVENTS) >= EVENTS_MIN, "events checked: " + total.count(Total.EVENTS));
        assertTrue(total.count(Total.CRASHES) >= CRASHES_MIN, "crashes: " + total.count(Total.CRASHES));
        double minutes = total.count(Total.SIMULATED_NS) / 60e9;
        assertTrue(minutes >= SIMULATED_MINUTES_MIN, "minutes simulated: " + minutes);
        List<Sometimes> never = total.never(Sometimes.Scope.CLUSTER);
        assertTrue(never.isEmpty(), "never reached: " + never);
    }
}
