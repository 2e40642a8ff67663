package io.stele.transport.peer;

import java.util.concurrent.TimeUnit;

/**
 * A token bucket that spreads a {@link CongestionWindow} over a round trip, so that no burst overflows a short queue.
 */
final class Pacer {
    /** The resolution of a sleep. The datagrams of one step leave as a batch. */
    private static final long STEP_NS = TimeUnit.MILLISECONDS.toNanos(1);

    /** The bucket holds two steps, because a sleep of one step may last until the end of the next. */
    private static final int BURST_STEPS_MAX = 2;

    private final CongestionWindow window;
    private final QueueDelay queueDelay;
    private double creditBytes;
    private long creditedNs;
    private boolean awaitsCredit;

    Pacer(CongestionWindow window, QueueDelay queueDelay, long nowNs) {
        this.window = window;
        this.queueDelay = queueDelay;
        creditedNs = nowNs - BURST_STEPS_MAX * STEP_NS;
    }

    /** Whether the window and the pace let a packet leave now. */
    boolean admits(long nowNs) {
        if (nowNs - creditedNs >= STEP_NS) {
            refill(nowNs);
        }
        if (creditBytes > 0 && !window.isFull()) {
            return true;
        }
        awaitsCredit = !window.isFull();
        window.onLimited();
        return false;
    }

    void onSent(int length) {
        window.onSent(length);
        creditBytes -= length;
    }

    /** Whether the pace, and not a full window, has delayed a packet in this duty cycle. */
    boolean awaitsCredit() {
        return awaitsCredit;
    }

    /** Returns the time until a delayed packet may leave, or {@code Long.MAX_VALUE}. */
    long endCycle(long nowNs) {
        long delayNs = awaitsCredit ? creditedNs + STEP_NS - nowNs : Long.MAX_VALUE;
        awaitsCredit = false;
        return delayNs;
    }

    private void refill(long nowNs) {
        // The round trip counts as at least the target delay. Otherwise, on a short path, even the smallest window
        // would exceed the rate of a policer, which drops packets instead of queueing them.
        double bytesPerNs = (double) window.bytes() / Math.max(queueDelay.baseNs(), QueueDelay.TARGET_NS);
        creditBytes = Math.min(creditBytes + bytesPerNs * (nowNs - creditedNs), bytesPerNs * BURST_STEPS_MAX * STEP_NS);
        creditedNs = nowNs;
    }
}
