package io.stele.node.platform;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongPredicate;
import org.agrona.concurrent.CachedNanoClock;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

final class ParkingIdleStrategyTest {
    private static final int ROUNDS = 200_000;
    private static final long OVER = Long.MAX_VALUE;
    /** With only one spare core, each round is slow. */
    private static final long TIME_NS = TimeUnit.SECONDS.toNanos(10);

    @Test
    void shouldRunAnotherCycleForAWakeUpDuringTheLastOne() {
        AtomicInteger sleeps = new AtomicInteger();
        AtomicInteger wakes = new AtomicInteger();
        ParkingIdleStrategy idle =
                new ParkingIdleStrategy(0, 1, ns -> sleeps.incrementAndGet(), wakes::incrementAndGet);
        idle.wake();
        idle.idle(0);
        assertEquals(0, sleeps.get());
        idle.idle(0);
        assertEquals(1, sleeps.get());
        assertEquals(0, wakes.get(), "the agent was awake");
    }

    @Test
    void shouldSleepUntilTheEarliestDeadlineOfTheLastCycle() {
        AtomicLong slept = new AtomicLong();
        ParkingIdleStrategy idle = new ParkingIdleStrategy(0, 1000, slept::set, () -> {});
        idle.sleepAtMost(5);
        idle.idle(1);
        idle.sleepAtMost(20);
        idle.sleepAtMost(30);
        idle.idle(0);
        assertEquals(20, slept.get());
        idle.sleepAtMost(-1);
        idle.idle(0);
        assertEquals(20, slept.get(), "the deadline has passed");
        idle.idle(0);
        assertEquals(1000, slept.get());
    }

    @Test
    void shouldYieldOnlyWhileWaitsAreShort() {
        CachedNanoClock clock = new CachedNanoClock();
        AtomicInteger sleeps = new AtomicInteger();
        ParkingIdleStrategy idle = new ParkingIdleStrategy(100, 1000, ns -> sleeps.incrementAndGet(), () -> {}, clock);
        LongPredicate sleepsAtOnce = waitNs -> {
            int before = sleeps.get();
            idle.idle(0);
            idle.idle(0);
            clock.advance(waitNs);
            idle.idle(1);
            return sleeps.get() > before;
        };
        assertFalse(sleepsAtOnce.test(1_000_000));
        assertFalse(sleepsAtOnce.test(10), "one long wait changes nothing");
        for (int i = 0; i < 50; i++) {
            boolean slept = sleepsAtOnce.test(1_000_000);
            assertTrue(slept || i < 3, "an idle agent");
        }
        for (int i = 0; i < 50; i++) {
            boolean slept = sleepsAtOnce.test(10);
            assertTrue(!slept || i < 12, "a busy agent");
        }
    }

    /** Work is published by a release store, as by a queue, just as the agent raises its flag. */
    @Test
    @Timeout(60)
    @Tag("slow")
    void shouldNotLoseAWakeUp() throws InterruptedException {
        AtomicLong produced = new AtomicLong();
        AtomicLong consumed = new AtomicLong();
        long foreverNs = Long.MAX_VALUE / 2;
        ParkingIdleStrategy idle = new ParkingIdleStrategy(0, foreverNs);
        Thread agent = new Thread(() -> {
            while (consumed.get() != OVER) {
                long seen = produced.get();
                boolean work = seen > consumed.get();
                consumed.set(seen);
                idle.idle(work ? 1 : 0);
            }
        });
        agent.setDaemon(true); // a lost wake-up would make it sleep forever
        agent.start();
        long endNs = System.nanoTime() + TIME_NS;
        for (int i = 1; i <= ROUNDS && System.nanoTime() - endNs < 0; i++) {
            for (int spins = i & 127; spins > 0; spins--) {
                Thread.onSpinWait();
            }
            produced.lazySet(i);
            idle.wake();
            while (consumed.get() < i) {
                assertFalse(Thread.interrupted(), "asleep with work pending");
                Thread.onSpinWait();
            }
        }
        produced.set(OVER);
        idle.wake();
        agent.join();
    }
}
