package io.stele.node.request;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

/** A model of the duty cycle: 1,000 puts a second, a millisecond of applies per cycle, and a costly delivery. */
final class WatchPaceTest {
    private static final long MS_NS = 1_000_000;
    private static final int PUT_COUNT = 10_000;

    @Test
    void shouldDelayAWriteByOneDeliveryAtMostHoweverLongThatTakes() {
        for (int seed = 0; seed < 200; seed++) {
            SplittableRandom random = new SplittableRandom(seed);
            long applyNs = random.nextLong(10_000, 700_000);
            long deliveryNs = random.nextLong(10_000, 80 * MS_NS);
            long longestNs = longestWaitNs(applyNs, deliveryNs, true);
            assertTrue(longestNs <= deliveryNs + 3 * MS_NS, "seed " + seed + ": " + longestNs);
        }
    }

    @Test
    void shouldModelTheBacklogThatADeliveryInEveryCycleCauses() {
        assertTrue(longestWaitNs(300_000, 10 * MS_NS, false) > 5_000 * MS_NS);
    }

    @Test
    void shouldLeaveAQuarterOfABusyNodeToTheWatchers() {
        WatchPace pace = new WatchPace(0);
        int deliveryCount = 0;
        for (long nowNs = 0; nowNs < 4_000 * MS_NS; nowNs += MS_NS) {
            if (pace.beginTurn(true, nowNs)) {
                pace.onDelivered(nowNs, nowNs + MS_NS / 2);
                pace.onFlushed(nowNs + MS_NS / 2, nowNs + MS_NS);
                deliveryCount++;
            }
        }
        assertEquals(1_000, deliveryCount);
    }

    private static long longestWaitNs(long applyNs, long deliveryNs, boolean isPaced) {
        WatchPace pace = new WatchPace(0);
        long nowNs = 0;
        long longestNs = 0;
        for (int applied = 0, delivered = 0; delivered < PUT_COUNT; ) {
            int appliedBefore = applied;
            for (long endNs = nowNs + MS_NS; applied < PUT_COUNT && applied * MS_NS <= nowNs && nowNs < endNs; ) {
                nowNs += applyNs;
                longestNs = Math.max(longestNs, nowNs - applied++ * MS_NS);
            }
            if (delivered < applied && pace.beginTurn(isPaced && applied > appliedBefore, nowNs)) {
                delivered = applied;
                pace.onDelivered(nowNs, nowNs + deliveryNs);
                nowNs += deliveryNs;
                pace.onFlushed(nowNs, nowNs);
            } else if (applied == appliedBefore) {
                nowNs = applied * MS_NS;
            }
        }
        return longestNs;
    }
}
