package io.stele.transport.peer;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

class SocketReadsTest {
    private final SocketReads reads = new SocketReads();
    private final SocketReads.Socket first = reads.newSocket();
    private final SocketReads.Socket second = reads.newSocket();

    @Test
    void shouldSkipAnEmptySocketOnlyUntilTheRunEnds() {
        reads.beginRun(SocketReads.Scope.ALL);
        first.onRead(true);
        assertFalse(first.mayRead());
        assertTrue(second.mayRead());
        reads.endRun();
        reads.beginRun(SocketReads.Scope.ALL);
        assertTrue(first.mayRead());
    }

    @Test
    void shouldReadANotifiedSocketUntilItIsEmpty() {
        first.onRead(true);
        second.onRead(true);
        first.onArrival();
        reads.beginRun(SocketReads.Scope.NONE);
        assertTrue(reads.hasArrivals());
        reads.beginRun(SocketReads.Scope.NOTIFIED);
        assertFalse(reads.hasArrivals());
        assertFalse(second.mayRead());
        first.onRead(false);
        reads.beginRun(SocketReads.Scope.NOTIFIED);
        assertTrue(first.mayRead());
        first.onRead(true);
        assertFalse(first.mayRead());
    }

    @Test
    void shouldPollASocketUntilItsNewWatchHasReported() {
        first.onArrival();
        first.onRead(true);
        first.onWatchBegun();
        reads.beginRun(reads.takePeriodicScope(true));
        assertTrue(first.mayRead());
        first.onArrival();
        first.onRead(true);
        reads.beginRun(reads.takePeriodicScope(true));
        assertFalse(first.mayRead());
    }

    @Test
    void shouldReadOnceForEachReportAfterASleep() {
        first.onArrival();
        reads.beginRun(SocketReads.Scope.NOTIFIED_ONCE);
        first.onRead(false);
        second.onRead(false);
        assertFalse(first.mayRead());
        assertTrue(second.mayRead(), "nothing would report its next datagram");
    }

    /** A packet at the second socket is never reported, and one at the first only while the watcher runs. */
    @Test
    void shouldFindUnreportedPacketsWithoutReadingSocketsKnownToBeEmpty() {
        SplittableRandom random = new SplittableRandom(1);
        for (int period = 0; period < 100; period++) {
            boolean isWatcherRunning = random.nextBoolean();
            if (isWatcherRunning) {
                first.onArrival();
                reads.beginRun(SocketReads.Scope.NOTIFIED);
                first.onRead(true);
            }
            boolean hasWaited = period > 10 && random.nextBoolean();
            reads.beginRun(reads.takePeriodicScope(hasWaited));
            assertEquals(!isWatcherRunning && !hasWaited, first.mayRead(), "period " + period);
            assertTrue(second.mayRead(), "period " + period);
            first.onRead(true);
            second.onRead(true);
            assertFalse(second.mayRead());
        }
    }

    @Test
    void shouldReadEverySocketOutsideOfARun() {
        reads.beginRun(SocketReads.Scope.NONE);
        assertFalse(first.mayRead());
        reads.endRun();
        first.onRead(true);
        assertTrue(first.mayRead());
    }
}
