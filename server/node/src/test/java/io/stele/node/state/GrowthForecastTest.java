package io.stele.node.state;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

final class GrowthForecastTest {
    private static final long WINDOW_NS = 5;
    private static final long BYTES_PER_NS = 1000;

    private final GrowthForecast forecast = new GrowthForecast(WINDOW_NS, -1, 0);

    @Test
    void shouldKeepEverythingUntilTheWriteRateIsKnown() {
        assertEquals(GrowthForecast.UNKNOWN, forecast.update(0, -1, WINDOW_NS - 1));
        assertEquals(0, forecast.update(0, -1, WINDOW_NS));
    }

    @Test
    void shouldExpectTheGrowthOfAStretchAndACheckpointBetweenFrequentCompactions() {
        for (long nowNs = 0; nowNs < 20 * WINDOW_NS; nowNs++) {
            long growth = forecast.update(nowNs * BYTES_PER_NS, nowNs, nowNs);
            assertTrue(growth >= 3 * WINDOW_NS * BYTES_PER_NS, "at " + nowNs);
        }
    }

    @Test
    void shouldExpectTheGrowthBetweenCompactionsUntilWritesStop() {
        long cycleNs = 300;
        long nowNs = 0;
        for (; nowNs < 5 * cycleNs; nowNs++) {
            long growth = forecast.update(nowNs * BYTES_PER_NS, nowNs / cycleNs - 1, nowNs);
            assertTrue(growth >= cycleNs * BYTES_PER_NS, "at " + nowNs);
            assertTrue(nowNs < WINDOW_NS || growth <= 2 * cycleNs * BYTES_PER_NS, "at " + nowNs);
        }
        long total = nowNs * BYTES_PER_NS;
        forecast.update(total, 9, nowNs);
        assertEquals(0, forecast.update(total, 9, nowNs + WINDOW_NS));
    }
}
