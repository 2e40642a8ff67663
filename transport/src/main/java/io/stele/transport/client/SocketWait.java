package io.stele.transport.client;

import java.util.concurrent.TimeUnit;

/**
 * Tells how long a native request has waited in the socket buffers, because the member had paused its connection. The
 * node cannot see that queue, which holds most of an overload if the requests are long.
 *
 * <p>Each SetTimeout states how long after the previous one the client has sent it. If it is read later than that, it
 * has waited for the difference. Only a series of pauses is measured, so the clocks need not agree, and a client whose
 * clock has stopped for a while is not refused afterwards. The result errs on the short side.
 *
 * <p>The connection's network thread owns an instance.
 */
final class SocketWait {
    /** A connection that was read for this long without a pause has no queue. */
    static final long DRAINED_NS = TimeUnit.SECONDS.toNanos(1);

    /** The client's clock may be slower than the member's by this fraction, which is about 250 ppm. */
    private static final int DRIFT = 4096;

    /** When the last SetTimeout would have been read without a wait. */
    private long sentNs;

    private boolean hasPaused;
    private boolean isPaused;
    private long firstPausedNs;
    private long resumedNs;

    /** The hello was read. The client counts its first interval from no later than that. */
    void onOpened(long readNs) {
        sentNs = readNs;
    }

    void onPaused(long nowNs) {
        if (!isInSeries(nowNs)) {
            firstPausedNs = nowNs;
        }
        hasPaused = true;
        isPaused = true;
    }

    void onResumed(long nowNs) {
        isPaused = false;
        resumedNs = nowNs;
    }

    /** Whether the connection is paused, or has been since that time. */
    boolean wasPausedSince(long sinceNs) {
        return isPaused || (hasPaused && resumedNs - sinceNs > 0);
    }

    /** A SetTimeout was read at {@code readNs}. The client had sent it {@code intervalNs} after the previous one. */
    void onSetTimeout(long intervalNs, long readNs) {
        sentNs = readNs - sinceNs(sentNs + intervalNs + intervalNs / DRIFT, readNs);
    }

    /** The wait of a request that the client has sent at most {@code lagNs} after the last SetTimeout. */
    long waitedNs(long lagNs, long readNs) {
        return sinceNs(sentNs + lagNs, readNs);
    }

    private long sinceNs(long thenNs, long readNs) {
        return isInSeries(readNs) ? Math.max(0, Math.min(readNs - thenNs, readNs - firstPausedNs)) : 0;
    }

    private boolean isInSeries(long nowNs) {
        return wasPausedSince(nowNs - DRAINED_NS);
    }
}
