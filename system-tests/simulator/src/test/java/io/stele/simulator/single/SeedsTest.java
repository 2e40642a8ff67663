package io.stele.simulator.single;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stele.simulator.Coverage;
import io.stele.simulator.Coverage.Total;
import io.stele.simulator.Goal;
import io.stele.simulator.Verdict;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Single-node seeds. The test also fails if they check too little, or if a repeated seed gives another trace. */
@Tag("slow")
class SeedsTest {
    private static final int SEEDS = 200;

    /** A change in the node moves the rare situations to other seeds, so more run until each has been reached. */
    private static final int SEEDS_MAX = 2000;

    private static final int REPEAT_ONE_IN = 10;
    private static final int ENTRIES_MIN = 5_000;
    private static final int ANSWERS_MIN = 10_000;
    private static final int CRASHES_MIN = 500;

    @Test
    void shouldViolateNothingAndReachEverySituation() {
        Coverage total = new Coverage();
        for (long seed = 1;
                seed <= SEEDS
                        || (seed <= SEEDS_MAX
                                && !Simulation.GOALS.unreached(total).isEmpty());
                seed++) {
            Verdict first = Simulation.run(seed);
            assertTrue(first.passed(), first.name() + ": " + first.violation());
            if (seed % REPEAT_ONE_IN == 0) {
                assertEquals(
                        first.traceHash(), Simulation.run(seed).traceHash(), "two runs of seed " + seed + " differ");
            }
            total.add(first.coverage());
        }
        assertTrue(total.count(Total.ENTRIES) >= ENTRIES_MIN, "entries checked: " + total.count(Total.ENTRIES));
        assertTrue(total.count(Total.ANSWERS) >= ANSWERS_MIN, "answers checked: " + total.count(Total.ANSWERS));
        assertTrue(total.count(Total.CRASHES) >= CRASHES_MIN, "crashes: " + total.count(Total.CRASHES));
        List<Goal> never = Simulation.GOALS.unreached(total);
        assertTrue(never.isEmpty(), "never reached: " + never);
    }
}
