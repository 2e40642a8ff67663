package io.stele.perf.watch;

import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;

import org.junit.jupiter.api.Test;

class ObserverTest {
    private final Observer observer = new Observer(-1, 0, new Observer.Lags());

    private void see(long... revisions) {
        for (long revision : revisions) {
            observer.onEvent(revision, 1, revision, 0, 0);
        }
    }

    private static long sum(long... revisions) {
        long sum = 0;
        for (long revision : revisions) {
            sum += Observer.mix(revision);
        }
        return sum;
    }

    @Test
    void shouldAcceptTheExactHistory() {
        see(2, 3, 5);
        assertNull(observer.check(3, sum(2, 3, 5)));
    }

    @Test
    void shouldReportALostEvent() {
        see(2, 5);
        assertNotNull(observer.check(3, sum(2, 3, 5)));
    }

    @Test
    void shouldReportADuplicateOrReorderedEvent() {
        see(2, 3, 3, 5);
        assertNotNull(observer.check(4, sum(2, 3, 3, 5)));
    }

    @Test
    void shouldReportAnInventedEvent() {
        see(2, 4, 5);
        assertNotNull(observer.check(3, sum(2, 3, 5)));
    }
}
