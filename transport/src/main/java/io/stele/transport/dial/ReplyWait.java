package io.stele.transport.dial;

import io.netty.channel.SelectStrategy;
import io.netty.util.IntSupplier;

/**
 * Decides when a client's network thread sleeps. After sending only one or two requests, it spins briefly, yielding. A
 * sequential caller's reply then needs no wake-up of a sleeping core, which takes half as long as the server's fsync.
 * With more requests in flight it sleeps at once.
 */
final class ReplyWait implements SelectStrategy {
    private static final int REQUESTS_MAX = 2;

    private final long waitNs;
    private long untilNs;
    private boolean waiting;

    ReplyWait(long waitNs) {
        this.waitNs = waitNs;
    }

    /** Called by the network thread with the number of requests that it has just sent. */
    void onSent(int count) {
        waiting = count > 0 && count <= REQUESTS_MAX && waitNs > 0;
        untilNs = waiting ? System.nanoTime() + waitNs : 0;
    }

    @Override
    @SuppressWarnings("ThreadPriorityCheck") // the yield is intended
    public int calculateStrategy(IntSupplier selectNow, boolean hasTasks) throws Exception {
        if (!hasTasks && !waiting) {
            return SelectStrategy.SELECT;
        }
        int ready = selectNow.get();
        if (ready > 0) {
            waiting = false;
        } else if (!hasTasks && System.nanoTime() - untilNs > 0) {
            waiting = false;
            return SelectStrategy.SELECT;
        } else if (!hasTasks) {
            Thread.yield();
        }
        return ready;
    }
}
