package io.stele.server.node.lease;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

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
