package io.stele.node.lease;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Random;
import org.junit.jupiter.api.Test;

class LeaseClockTest {
    private static final long MS = 1_000_000;

    private final LeaseClock clock = new LeaseClock(100 * MS, -5 * MS);

    @Test
    void shouldAdvanceWithTheGivenTime() {
        assertFalse(clock.advance(45 * MS));
        assertFalse(clock.advance(145 * MS));
        assertEquals(150, clock.nowMs());
        assertTrue(clock.mayExpire());
    }

    @Test
    void shouldStopDuringAPause() {
        assertTrue(clock.advance(60_000 * MS));
        assertEquals(0, clock.nowMs());
        assertFalse(clock.advance(60_050 * MS));
        assertEquals(50, clock.nowMs());
    }

    @Test
    void shouldNotChargeElapsedTimeToANewLease() {
        assertFalse(clock.advance(45 * MS));
        assertEquals(140, clock.nowMs(135 * MS));
        assertEquals(50, clock.nowMs());
        assertEquals(50, clock.nowMs(30 * MS));
    }

    /** As in a duty cycle: clients are polled, a TTL starts, and only then the clock is given the time of the poll. */
    @Test
    void shouldNeitherShortenATtlNorAddAPauseToIt() {
        Random random = new Random(1);
        long polledMs = 0;
        for (int cycle = 0; cycle < 10_000; cycle++) {
            long renewedMs = polledMs + delayMs(random);
            long startMs = clock.nowMs(renewedMs * MS);
            clock.advance(polledMs * MS);
            polledMs = renewedMs + delayMs(random);
            clock.advance(polledMs * MS);

            long ageMs = clock.nowMs() - startMs;
            assertTrue(ageMs <= polledMs - renewedMs, "seed 1, cycle " + cycle + ": aged by " + ageMs);
            assertTrue(ageMs >= -200, "seed 1, cycle " + cycle + ": lengthened by " + -ageMs);
            polledMs += delayMs(random);
        }
    }

    private static long delayMs(Random random) {
        return random.nextInt(random.nextInt(5) == 0 ? 60_000 : 120);
    }

    @Test
    void shouldExpireNothingAfterAPauseUntilConfirmationAndAGracePeriod() {
        assertTrue(clock.advance(60_000 * MS));
        assertFalse(clock.isConfirmed());
        clock.confirm(clock.pauseCount());
        assertTrue(clock.isConfirmed());
        assertFalse(clock.mayExpire());
        assertFalse(clock.advance(60_100 * MS));
        assertTrue(clock.mayExpire());
    }

    @Test
    void shouldIgnoreTheConfirmationOfAnEarlierPause() {
        assertTrue(clock.advance(1000 * MS));
        long first = clock.pauseCount();
        assertTrue(clock.advance(2000 * MS));
        clock.confirm(first);
        assertFalse(clock.isConfirmed());
        clock.confirm(clock.pauseCount());
        assertTrue(clock.isConfirmed());
    }
}
