package io.stele.server.platform;

import static io.stele.server.platform.DiskReadRate.COLD_BYTES;
import static io.stele.server.platform.DiskReadRate.WINDOW_NS;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

final class DiskReadRateTest {
    private static final long STEP_NS = WINDOW_NS / 10;

    private final DiskReadRate rate = new DiskReadRate(0);

    @Test
    void shouldIgnoreATrickleOfReads() {
        for (int step = 0; step < 100; step++) {
            assertFalse(rate.isCold(step * COLD_BYTES / 20, step * STEP_NS), "step " + step);
        }
    }

    @Test
    void shouldStayColdWhileReadsContinue() {
        for (int step = 0; step < 100; step++) {
            assertTrue(rate.isCold(COLD_BYTES + step * COLD_BYTES / 4, step * STEP_NS), "step " + step);
        }
    }

    @Test
    void shouldBeWarmOneWindowAfterTheLastBurst() {
        assertFalse(rate.isCold(COLD_BYTES - 1, 0));
        assertTrue(rate.isCold(COLD_BYTES, STEP_NS));
        assertTrue(rate.isCold(COLD_BYTES, WINDOW_NS));
        assertFalse(rate.isCold(COLD_BYTES, WINDOW_NS + STEP_NS));
    }
}
