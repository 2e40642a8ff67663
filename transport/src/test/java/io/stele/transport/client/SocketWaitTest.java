package io.stele.transport.client;

import static java.util.concurrent.TimeUnit.HOURS;
import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The estimate is never above the time that a request has spent on its way, and only a little below it. */
class SocketWaitTest {
    private static final long LAG_NS = MILLISECONDS.toNanos(60);
    private static final long JITTER_NS = MILLISECONDS.toNanos(20);

    private final SocketWait wait = new SocketWait();

    /** {@code ppm}: how much faster the client's clock runs. */
    @ParameterizedTest
    @CsvSource({"1, 0", "2, 0", "3, 200", "4, -200", "5, -200", "6, 50"})
    void shouldFollowTheWaitThroughPausesOfAnyLength(long seed, int ppm) {
        SplittableRandom random = new SplittableRandom(seed);
        long sentNs = random.nextLong();
        long setNs = sentNs - LAG_NS;
        long readNs = sentNs;
        int longWaitCount = 0;
        for (int i = 0; i < 100_000; i++) {
            sentNs += random.nextLong(MILLISECONDS.toNanos(10));
            long arrivedNs = sentNs + random.nextLong(JITTER_NS);
            readNs += Math.max(0, arrivedNs - readNs);
            if (i > 100 && random.nextInt(100) == 0) {
                wait.onPaused(readNs);
                readNs += random.nextLong(MILLISECONDS.toNanos(random.nextInt(10) == 0 ? 3000 : 400));
                wait.onResumed(readNs);
            }
            if (sentNs - setNs >= LAG_NS) {
                wait.onSetTimeout((sentNs - setNs) * (1_000_000 + ppm) / 1_000_000, readNs);
                setNs = sentNs;
            }

            long shortfallNs = readNs - sentNs - wait.waitedNs(LAG_NS, readNs);

            assertTrue(shortfallNs >= 0 && shortfallNs <= LAG_NS + 2 * JITTER_NS, shortfallNs + " at request " + i);
            longWaitCount += readNs - sentNs > SECONDS.toNanos(1) ? 1 : 0;
        }
        assertTrue(longWaitCount > 1000, "few requests waited");
    }

    @Test
    void shouldNotCountTheDelaysOfAConnectionThatIsNotPaused() {
        wait.onSetTimeout(0, 0);
        wait.onSetTimeout(LAG_NS, SECONDS.toNanos(5));
        assertEquals(0, wait.waitedNs(LAG_NS, SECONDS.toNanos(10)));
    }

    @ParameterizedTest
    @CsvSource({"-100", "0", "100"})
    void shouldNotCountAPauseThatEndedBeforeTheFirstRequestWasSent(int openedHours) {
        long openedNs = HOURS.toNanos(openedHours);
        long resumedNs = openedNs + SECONDS.toNanos(3);
        wait.onOpened(openedNs);
        wait.onPaused(openedNs);
        wait.onResumed(resumedNs);

        wait.onSetTimeout(resumedNs - openedNs, resumedNs);

        assertEquals(0, wait.waitedNs(0, resumedNs));
    }

    /** The client's machine was suspended, or it states wrong intervals. */
    @Test
    void shouldCountNoTimeBeforeThePausesOfAClientWhoseClockHasStopped() {
        wait.onSetTimeout(0, 0);
        long pausedNs = HOURS.toNanos(1);
        long resumedNs = pausedNs + MILLISECONDS.toNanos(200);
        wait.onPaused(pausedNs);
        wait.onResumed(resumedNs);

        wait.onSetTimeout(LAG_NS, resumedNs);
        assertEquals(resumedNs - pausedNs, wait.waitedNs(0, resumedNs));

        wait.onSetTimeout(0, resumedNs + SocketWait.DRAINED_NS);
        assertEquals(0, wait.waitedNs(0, resumedNs + SocketWait.DRAINED_NS));
    }
}
