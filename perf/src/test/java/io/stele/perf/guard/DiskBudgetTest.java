package io.stele.perf.guard;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stele.perf.load.ScrapedMetrics;
import io.stele.perf.load.SimClock;
import java.util.Map;
import org.junit.jupiter.api.Test;

class DiskBudgetTest {
    @Test
    void shouldReadTheMetricsOfAnEmptyDiskRarelyAndOfANearlyFullOneOften() {
        DiskBudget budget = new DiskBudget();
        budget.onLook(Map.of("m1", new ScrapedMetrics(Map.of("stele_disk_free_bytes", 100e9))), 0, 0);
        assertFalse(budget.isDue(1000, 70_000 * SimClock.MS));
        assertTrue(budget.isDue(2000, 80_000 * SimClock.MS));
        budget.onLook(Map.of("m1", new ScrapedMetrics(Map.of("stele_disk_free_bytes", 21e9))), 2000, 0);
        assertFalse(budget.isDue(3000, 4000 * SimClock.MS));
        assertTrue(budget.isDue(4000, 5000 * SimClock.MS));
    }

    @Test
    void shouldReadNoMetricsWhileARunOnlyReadsTheKeysThatItLoaded() {
        DiskBudget budget = new DiskBudget();
        budget.onLook(Map.of("m1", new ScrapedMetrics(Map.of("stele_disk_free_bytes", 1e10))), 0, 0);
        assertFalse(budget.isDue(1000, 20 * SimClock.MS));
        assertFalse(budget.isDue(1000, 60_000 * SimClock.MS));
        assertTrue(budget.isDue(2000, 60_020 * SimClock.MS));
    }
}
