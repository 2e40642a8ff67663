package io.stele.node.snapshot;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.concurrent.TimeUnit;
import java.util.function.LongUnaryOperator;
import org.junit.jupiter.api.Test;

class SnapshotPaceTest {
    private static final long CYCLE_NS = TimeUnit.MILLISECONDS.toNanos(1);
    private static final int CHUNK_BYTES = 20_000;
    private static final int CHUNKS_PER_CYCLE = 10;
    private static final long FULL_RATE = 1000L * CHUNKS_PER_CYCLE * CHUNK_BYTES;
    private static final long NEVER = 1_000_000;

    private final SnapshotPace pace = new SnapshotPace(0);
    private long nowNs;
    private long committed;
    private long waitedMs;
    private double recentRate;

    @Test
    void shouldNotSlowDownBesideWritesThatStayFast() {
        run(2, false, rate -> 2);

        assertEquals(FULL_RATE, run(3, true, rate -> 8));
        assertEquals(0, pace.limitedNs());
        assertFalse(pace.isLimited());
    }

    @Test
    void shouldNotSlowDownBesideWritesThatWereSlowBefore() {
        run(5, false, rate -> 60);

        assertEquals(FULL_RATE, run(3, true, rate -> 80));
    }

    @Test
    void shouldNotSlowDownWhileWritesWaitForTheReceiver() {
        run(2, false, rate -> 2);

        assertEquals(FULL_RATE, run(3, true, rate -> NEVER));
    }

    @Test
    void shouldFindTheRateThatWritesTolerateAndSpeedUpAfterwards() {
        long tolerated = 30_000_000;
        LongUnaryOperator latencyMs = rate -> rate > tolerated ? 50 : 2;
        run(2, false, latencyMs);
        run(3, true, latencyMs);

        long limitedNs = pace.limitedNs();
        long rate = run(10, true, latencyMs);
        assertEquals(TimeUnit.SECONDS.toNanos(10), pace.limitedNs() - limitedNs);
        assertTrue(rate > tolerated / 2 && rate < tolerated * 5 / 4, "bytes per second: " + rate);
        assertTrue(pace.isLimited());

        run(6, true, any -> 2);
        assertFalse(pace.isLimited());
    }

    @Test
    void shouldSpeedUpAgainIfSlowingDownDoesNotHelp() {
        run(2, false, rate -> 2);

        for (int second = 0; second < 15; second++) {
            assertTrue(run(1, true, rate -> 50) >= SnapshotPace.RATE_MIN * 9 / 10);
        }
        assertEquals(FULL_RATE, run(1, true, rate -> 50));
    }

    /** One write at a time, whose latency depends on the snapshot's recent rate. Returns bytes per second. */
    private long run(int seconds, boolean isSending, LongUnaryOperator latencyMs) {
        long bytes = 0;
        for (int cycle = 0; cycle < seconds * 1000; cycle++) {
            nowNs += CYCLE_NS;
            if (++waitedMs >= latencyMs.applyAsLong((long) recentRate)) {
                waitedMs = 0;
                committed++;
            }
            pace.onCycle(committed + 1, committed, isSending, nowNs);
            int chunks = 0;
            for (; isSending && chunks < CHUNKS_PER_CYCLE && pace.allows(); chunks++) {
                pace.onSent(CHUNK_BYTES);
            }
            bytes += (long) chunks * CHUNK_BYTES;
            recentRate += (1000.0 * chunks * CHUNK_BYTES - recentRate) / 20;
        }
        return bytes / seconds;
    }
}
