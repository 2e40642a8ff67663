package io.stele.node.platform;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

final class TickScheduleTest {
    private static final long TICK_NS = 25_000_000;

    private final TickSchedule schedule = new TickSchedule(TICK_NS);

    @Test
    void shouldLoseNoTickAndWakeOnlyAtTheDeadline() {
        for (int seed = 0; seed < 50; seed++) {
            SplittableRandom random = new SplittableRandom(seed);
            long startNs = random.nextLong();
            long nowNs = startNs;
            schedule.start(nowNs);
            long tickCount = schedule.take(1, nowNs);
            for (int i = 0; i < 200; i++) {
                int ticksUntilDue = 1 + random.nextInt(3);
                long sleepNs = schedule.sleepNs(ticksUntilDue, nowNs);
                boolean isWoken = random.nextBoolean();
                nowNs += isWoken ? random.nextLong(sleepNs) : sleepNs + random.nextLong(TICK_NS);
                int taken = schedule.take(ticksUntilDue, nowNs);
                tickCount += taken;

                assertEquals(isWoken, taken < ticksUntilDue, "seed " + seed);
                assertEquals(1 + (nowNs - startNs) / TICK_NS, tickCount, "seed " + seed);
            }
        }
    }

    @Test
    void shouldNotMakeUpTheTicksOfAPause() {
        schedule.start(0);

        assertEquals(3, schedule.take(3, 100 * TICK_NS));
        assertEquals(0, schedule.take(3, 100 * TICK_NS));
        assertTrue(schedule.sleepNs(1, 100 * TICK_NS) > 0);
    }
}
