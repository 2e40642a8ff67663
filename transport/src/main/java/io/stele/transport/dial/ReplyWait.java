package io.stele.transport.dial;

import io.netty.channel.SelectStrategy;
import io.netty.util.IntSupplier;

/**
 * Decides when a client's network thread sleeps. While it awaits only a sequential caller's replies, it may spin,
 * yielding, which saves the wake-up of a sleeping core. It does so only if the last such replies came within the limit.
 */
final class ReplyWait implements SelectStrategy {
    /** A get, and the probes of a quorum of five voters. */
    private static final int REQUESTS_MAX = 4;

    private final long limitNs;
    private int dueCount;
    private long sentNs;
    private boolean wasQuick;

    ReplyWait(long limitNs) {
        this.limitNs = limitNs;
    }

    /** The thread has just written this many requests. */
    void onSent(int count) {
        if (dueCount == 0) {
            sentNs = System.nanoTime();
        }
        dueCount += count;
    }

    /** This many requests were answered, or lost with their connection. */
    void onEnded(int count) {
        dueCount -= count;
        if (dueCount == 0) {
            wasQuick = System.nanoTime() - sentNs < limitNs;
        }
    }

    @Override
    @SuppressWarnings("ThreadPriorityCheck") // the yield is intended
    public int calculateStrategy(IntSupplier selectNow, boolean hasTasks) throws Exception {
        if (hasTasks) {
            return selectNow.get();
        }
        if (!wasQuick || dueCount == 0 || dueCount > REQUESTS_MAX || System.nanoTime() - sentNs >= limitNs) {
            return SelectStrategy.SELECT;
        }
        Thread.yield();
        return selectNow.get();
    }
}
