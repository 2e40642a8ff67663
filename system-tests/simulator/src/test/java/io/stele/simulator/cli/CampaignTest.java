package io.stele.simulator.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stele.simulator.Coverage;
import io.stele.simulator.Goal;
import io.stele.simulator.Goals;
import io.stele.simulator.Rot;
import io.stele.simulator.Verdict;
import io.stele.simulator.Violation;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.function.LongFunction;
import org.junit.jupiter.api.Test;

class CampaignTest {
    private static final Goal FAULT = Rot.Kind.FLIPPED_BIT;
    private static final Goal COMMON = new Situation("COMMON_SITUATION", Goal.Rate.COMMON);
    private static final Goal UNCOMMON = new Situation("UNCOMMON_SITUATION", Goal.Rate.UNCOMMON);
    private static final Goal RARE = new Situation("RARE_SITUATION", Goal.Rate.RARE);
    private static final Goals GOALS = new Goals(List.of(FAULT), List.of(COMMON, UNCOMMON, RARE));

    private record Situation(String name, Goal.Rate rate) implements Goal {}

    private String output;

    @Test
    void shouldFailALongSeriesThatNeverReachedAGoal() throws InterruptedException {
        assertEquals(0, run(199, true, reaching()));
        assertTrue(output.contains("not required of these runs:\n  flipped bit\n"), output);
        assertEquals(1, run(200, true, reaching()));
        assertTrue(output.endsWith("200 runs must reach them:\n  flipped bit\n  common situation\n"), output);
        assertEquals(0, run(999, true, reaching(FAULT, COMMON)));
        assertEquals(1, run(1000, true, reaching(FAULT, COMMON)));
        assertTrue(output.endsWith("1000 runs must reach them:\n  uncommon situation\n"), output);
        assertEquals(0, run(5000, true, reaching(FAULT, COMMON, UNCOMMON)));
    }

    @Test
    void shouldRequireNothingOfASweep() throws InterruptedException {
        assertEquals(0, run(1000, false, reaching()));
    }

    @Test
    void shouldReportHowOftenAndInHowManyRunsAGoalWasReached() throws InterruptedException {
        assertEquals(0, run(30, true, reaching(FAULT, FAULT)));
        assertTrue(output.contains("faults reached\n             6         3  flipped bit\n"), output);
    }

    @Test
    void shouldContinueAfterAViolationAndReportThemAll() throws InterruptedException {
        assertEquals(1, run(10, true, CampaignTest::violating));
        assertTrue(output.contains("seeds 1..10: 10 runs, 2 violations;"), output);
        assertTrue(output.contains("durability: lost 4") && output.contains("durability: lost 8"), output);
        List<String> lines = output.lines().toList();
        assertEquals(
                List.of("2 of 10 runs violated a check:", "  durability: replay 4", "  durability: replay 8"),
                lines.subList(lines.size() - 3, lines.size()));
    }

    private int run(int count, boolean isRandom, LongFunction<Verdict> runs) throws InterruptedException {
        Series series = new Series("seed", GOALS, isRandom, runs, seed -> "replay " + seed);
        PrintStream before = System.out;
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (PrintStream capture = new PrintStream(bytes, true, StandardCharsets.UTF_8)) {
            System.setOut(capture);
            return new Campaign(2, Long.MAX_VALUE).run(series, 1, count);
        } finally {
            System.setOut(before);
            output = bytes.toString(StandardCharsets.UTF_8);
        }
    }

    /** Every tenth seed reaches the goals. */
    private static LongFunction<Verdict> reaching(Goal... goals) {
        return seed -> {
            Coverage coverage = new Coverage();
            coverage.run(1);
            if (seed % 10 == 0) {
                List.of(goals).forEach(coverage::note);
            }
            return new Verdict("seed " + seed, null, 0, coverage);
        };
    }

    private static Verdict violating(long seed) {
        Coverage coverage = new Coverage();
        coverage.run(1);
        Violation violation = seed % 4 == 0 ? new Violation("durability", "lost " + seed) : null;
        return new Verdict("seed " + seed, violation, 0, coverage);
    }
}
