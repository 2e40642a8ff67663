package io.stele.simulator.recipes;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** {@code -Drecipe.seeds=1..20000} selects other seeds, and {@code -Dtrace=true} adds each event to a failure. */
final class RecipeSimulationTest {
    private static final int FAILURES_MAX = 10;

    @Test
    @Timeout(value = 2, unit = TimeUnit.HOURS)
    void shouldKeepThePromisesOfTheRecipes() {
        String[] range = System.getProperty("recipe.seeds", "1..100").split("\\.\\.", 2);
        long last = Long.parseLong(range[range.length - 1]);
        List<String> failures = new ArrayList<>();
        for (long seed = Long.parseLong(range[0]); seed <= last && failures.size() < FAILURES_MAX; seed++) {
            try {
                var unused = new RecipeSimulation().applyAsLong(seed);
            } catch (AssertionError | RuntimeException e) {
                failures.add("seed " + seed + ": " + e + "\n  at " + e.getStackTrace()[0]);
            }
        }
        assertEquals("", String.join("\n", failures));
    }

    @Test
    void shouldRepeatARunFromItsSeed() {
        for (long seed = 1; seed <= 10; seed++) {
            assertEquals(
                    new RecipeSimulation().applyAsLong(seed), new RecipeSimulation().applyAsLong(seed), "seed " + seed);
        }
    }
}
