package io.stele.simulator.recipes;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.stele.harness.Tier;
import io.stele.simulator.recipes.SimProcess.Contract;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * {@code -Drecipe.seeds=1..20000} selects other seeds, and {@code -Dtrace=true} adds each event to a failure. {@code
 * -Drecipe.step=20} runs only every twentieth, which keeps to the first seed's workload.
 */
final class RecipeSimulationTest {
    private static final int FAILURES_MAX = 10;

    @ParameterizedTest
    @EnumSource
    @Timeout(value = 2, unit = TimeUnit.HOURS)
    void shouldKeepThePromisesOfTheRecipes(Contract contract) {
        String[] range =
                System.getProperty("recipe.seeds", "1.." + Tier.count(12, 100)).split("\\.\\.", 2);
        long last = Long.parseLong(range[range.length - 1]);
        long step = Long.getLong("recipe.step", 1);
        List<String> failures = new ArrayList<>();
        for (long seed = Long.parseLong(range[0]); seed <= last && failures.size() < FAILURES_MAX; seed += step) {
            try {
                var unused = new RecipeSimulation(contract.name()).applyAsLong(seed);
            } catch (AssertionError | RuntimeException e) {
                failures.add("seed " + seed + ": " + e + "\n  at " + e.getStackTrace()[0]);
            }
        }
        assertEquals("", String.join("\n", failures));
    }

    @ParameterizedTest
    @EnumSource
    void shouldRepeatARunFromItsSeed(Contract contract) {
        for (long seed = 1; seed <= Tier.count(1, 10); seed++) {
            assertEquals(
                    new RecipeSimulation(contract.name()).applyAsLong(seed),
                    new RecipeSimulation(contract.name()).applyAsLong(seed),
                    "seed " + seed);
        }
    }
}
