package io.stele.node.platform;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stele.node.platform.BackgroundBudget.Task;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class BackgroundBudgetTest {
    private static final long MS = TimeUnit.MILLISECONDS.toNanos(1);

    private final BackgroundBudget budget = new BackgroundBudget(0);

    enum Load {
        BUSY,
        LIGHT,
        IDLE
    }

    @ParameterizedTest
    @CsvSource({
        "SWEEP, BUSY, 20000, 5",
        "SWEEP, BUSY, 5000000, 5",
        "SWEEP, LIGHT, 20000, 10",
        "SWEEP, IDLE, 20000, 100",
        "RELOCATION, BUSY, 20000, 5",
        "RELOCATION, LIGHT, 20000, 10",
        "RELOCATION, IDLE, 20000, 100",
        "SCRUB, LIGHT, 1000000, 1",
        "SCRUB, IDLE, 1000000, 1"
    })
    void shouldGiveATaskItsShareRegardlessOfItsStepLength(Task task, Load load, long stepNs, int percent) {
        long endNs = 100_000 * MS;
        for (long nowNs = 0; nowNs < endNs; ) {
            if (load == Load.BUSY) {
                budget.onForegroundWork(nowNs);
            } else if (load == Load.LIGHT) {
                budget.onRequest(nowNs - nowNs % (500 * MS));
            }
            if (budget.allows(task, nowNs)) {
                budget.charge(task, nowNs, nowNs + stepNs);
                nowNs += stepNs;
            } else {
                nowNs += MS;
            }
        }
        assertEquals(percent, 100.0 * (double) budget.usedNs(task) / (double) endNs, percent * 0.05);
    }

    @Test
    void shouldResumeSoonAfterAProcessPauseDuringAStep() {
        budget.charge(Task.SWEEP, 0, 60_000 * MS);
        assertFalse(budget.allows(Task.SWEEP, 60_001 * MS));
        budget.onForegroundWork(61_000 * MS);
        assertTrue(budget.allows(Task.SWEEP, 61_000 * MS));
    }
}
