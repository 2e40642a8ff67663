package io.stele.server.node.agent;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

/** A quiet node wakes once per heartbeat, and loses no tick by that. */
final class TickScheduleTest {
    private static final long MS_NS = 1_000_000;
    private static final long TICK_NS = 50 * MS_NS;

    private TickSchedule schedule;
    private long nowNs;
    private long tickCount;

    @Test
    void shouldWakeAQuietLeaderOnlyForItsHeartbeatsWhateverElseWakesIt() {
        for (int seed = 0; seed < 50; seed++) {
            SplittableRandom random = new SplittableRandom(seed);
            startQuiet();
            long sentNs = nowNs;
            int timerCount = 0;
            for (int heartbeats = 0; heartbeats < 100; ) {
                long sleepNs = schedule.sleepNs(true, nowNs);
                boolean isWoken = random.nextBoolean();
                timerCount += isWoken ? 0 : 1;
                long roundsBefore = tickCount / 2;
                wakeAfter(isWoken ? random.nextLong(sleepNs) : sleepNs + random.nextLong(MS_NS));
                if (tickCount / 2 > roundsBefore) {
                    assertTrue(nowNs - sentNs <= 2 * TICK_NS + MS_NS, "seed " + seed);
                    schedule.onHeartbeatSent();
                    sentNs = nowNs;
                    heartbeats++;
                }
            }
            assertEquals(100, timerCount, "seed " + seed);
        }
    }

    @Test
    void shouldWakeAQuietFollowerByTimerOnlyOnceAHeartbeatIsLate() {
        startQuiet();
        wakeAfter(17 * MS_NS);
        for (int i = 0; i < 100; i++) {
            schedule.onHeartbeatAnswered(nowNs);
            assertTrue(schedule.sleepNs(false, nowNs) > 2 * TICK_NS);
            wakeAfter(2 * TICK_NS);
        }
        for (int i = 0; i < 20; i++) {
            long before = tickCount;
            wakeAfter(schedule.sleepNs(false, nowNs));
            assertEquals(before + 1, tickCount);
        }
    }

    @Test
    void shouldWakeALeaderExactlyOneIntervalAfterItsLastAppend() {
        SplittableRandom random = new SplittableRandom(1);
        startQuiet();
        for (int i = 0; i < 1000; i++) {
            long sentNs = nowNs;
            schedule.onActivity(nowNs);
            schedule.onAppendSent(nowNs);
            do {
                long sleepNs = schedule.sleepNs(true, nowNs);
                wakeAfter(random.nextBoolean() ? sleepNs : random.nextLong(sleepNs));
            } while (!schedule.takeAppendsPaused(nowNs));
            assertEquals(2 * TICK_NS, nowNs - sentNs);
            assertFalse(schedule.takeAppendsPaused(nowNs));
            wakeAfter(random.nextLong(TICK_NS));
        }
    }

    @Test
    void shouldNotMakeUpTheTicksOfAPause() {
        startQuiet();
        schedule.sleepNs(false, nowNs);
        nowNs += 100 * TICK_NS;
        assertEquals(3, schedule.takeSkipped(nowNs) + schedule.takeDue(nowNs));

        schedule.onActivity(nowNs);
        assertEquals(TICK_NS, schedule.sleepNs(false, nowNs));
        nowNs += 100 * TICK_NS;
        assertEquals(1, schedule.takeSkipped(nowNs) + schedule.takeDue(nowNs));
    }

    private void startQuiet() {
        schedule = new TickSchedule(TICK_NS, 2);
        nowNs = 0;
        tickCount = 0;
        schedule.start(nowNs);
        wakeAfter(0);
        while (!schedule.isQuiet(nowNs) || tickCount % 2 != 0) {
            wakeAfter(TICK_NS);
        }
    }

    private void wakeAfter(long sleptNs) {
        nowNs += sleptNs;
        tickCount += schedule.takeSkipped(nowNs) + schedule.takeDue(nowNs);
        assertEquals(1 + nowNs / TICK_NS, tickCount);
    }
}
