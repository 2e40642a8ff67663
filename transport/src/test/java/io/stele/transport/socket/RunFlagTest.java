package io.stele.transport.socket;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class RunFlagTest {
    private static final long ROUNDS = 1_000_000;
    private static final long OVER = Long.MAX_VALUE;
    /** Rounds are slow if the two threads share a core. */
    private static final long TIME_NS = TimeUnit.SECONDS.toNanos(10);

    private final RunFlag flag = new RunFlag();
    private final AtomicLong handedOver = new AtomicLong();
    private final AtomicLong round = new AtomicLong();
    private final AtomicLong requested = new AtomicLong();
    private boolean isNew;

    @Test
    void shouldScheduleOneRunForABatch() {
        assertTrue(flag.request());
        assertFalse(flag.request());
        flag.begin();
        assertTrue(flag.request());
    }

    /** An item is published by a release store, as queues do it, just as a run begins. */
    @Test
    @Tag("slow")
    void shouldNeverMissAnItem() throws InterruptedException {
        Thread giver = new Thread(this::handOver);
        giver.start();
        long endNs = System.nanoTime() + TIME_NS;
        int leftBehind = 0;
        for (long i = 1; i <= ROUNDS && System.nanoTime() - endNs < 0; i++) {
            flag.request(); // an earlier item has scheduled a run
            round.set(i);
            for (int spins = (int) (i & 63); spins > 0; spins--) {
                Thread.onSpinWait();
            }
            flag.begin();
            boolean isTaken = handedOver.get() == i;
            await(requested, i);
            if (!isTaken && !isNew) {
                leftBehind++;
            }
        }
        round.set(OVER);
        giver.join();
        assertEquals(0, leftBehind);
    }

    private void handOver() {
        for (long i = 1; await(round, i) != OVER; i++) {
            handedOver.lazySet(i);
            isNew = flag.request();
            requested.set(i);
        }
    }

    private static long await(AtomicLong counter, long value) {
        while (counter.get() < value) {
            Thread.onSpinWait();
        }
        return counter.get();
    }
}
