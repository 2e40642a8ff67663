package io.stele.node.snapshot;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayDeque;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SnapshotWindowTest {
    private static final int CHUNK_BYTES = 16 * 1024;
    private static final long SECOND_NS = TimeUnit.SECONDS.toNanos(1);
    private static final int SECONDS = 20;

    private record InFlight(long sentNs, long acknowledgedNs) {}

    private final SnapshotWindow window = new SnapshotWindow();

    @ParameterizedTest
    @CsvSource({"10, 1", "100, 1", "100, 50", "1000, 1", "1000, 20", "10000, 1"})
    void shouldFillALinkAndKeepItsQueueShort(long megabits, long roundTripMs) {
        long chunkNs = CHUNK_BYTES * 8_000L / megabits;
        ArrayDeque<InFlight> inFlight = new ArrayDeque<>();
        long nowNs = 0;
        long linkFreeNs = 0;
        long longestQueueNs = 0;
        long busyNs = 0;
        while (nowNs < SECONDS * SECOND_NS) {
            while (window.admits((long) inFlight.size() * CHUNK_BYTES)) {
                longestQueueNs = Math.max(longestQueueNs, nowNs < SECOND_NS ? 0 : linkFreeNs - nowNs);
                linkFreeNs = Math.max(linkFreeNs, nowNs) + chunkNs;
                inFlight.add(new InFlight(nowNs, linkFreeNs + TimeUnit.MILLISECONDS.toNanos(roundTripMs)));
            }
            InFlight oldest = inFlight.poll();
            nowNs = oldest.acknowledgedNs();
            busyNs += chunkNs;
            window.onAcknowledged(CHUNK_BYTES, nowNs - oldest.sentNs());
        }

        assertTrue(busyNs > nowNs * 9 / 10, "the link was busy for " + busyNs + " ns");
        assertTrue(longestQueueNs < 3 * SnapshotWindow.DELAY_TARGET_NS, "queued for " + longestQueueNs + " ns");
    }

    @Test
    void shouldNotGrowWhileItIsNotUsed() {
        int before = window.bytes();
        for (int i = 0; i < 1000; i++) {
            assertTrue(window.admits(CHUNK_BYTES));
            window.onAcknowledged(CHUNK_BYTES, 1000);
        }
        assertEquals(before, window.bytes());
    }
}
