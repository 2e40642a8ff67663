package io.stele.gateway.grpc;

import io.netty.handler.codec.http2.Http2CodecUtil;
import java.util.concurrent.TimeUnit;

/**
 * Tells for how long to stop reading a connection whose writes an overload refuses one after the other. Its next calls
 * are then read and refused together. Otherwise each refusal costs the member and the client a wake-up, system calls
 * and a TLS record, which is more than the refusal itself.
 *
 * <p>A pause must not build a queue that the member cannot see. So it is a small part of the callers' timeouts, and too
 * short to use up a flow control window at the connection's present rate. A connection with rare refusals has none.
 */
final class ReadPause {
    /** The delay for the connection's other calls, which may have no deadline. */
    static final long PAUSE_NS_MAX = TimeUnit.MILLISECONDS.toNanos(30);

    /** Well within the tolerance of an overload's deadlines, because no deadline counts the pause. */
    static final int TIMEOUT_FRACTION = 64;

    /** What the client may send during a pause. The member returns its smallest window after that much. */
    static final int BYTES_MAX = Http2CodecUtil.DEFAULT_WINDOW_SIZE / 2;

    /** The end of the last round of reads with a refusal. The next two fields describe the time since then. */
    private long refusedNs;

    private long readBytes;
    private long timeoutNsMin = Long.MAX_VALUE;

    private long lastPauseNs;
    private boolean hasRefused;

    ReadPause(long nowNs) {
        refusedNs = nowNs - PAUSE_NS_MAX;
    }

    void onRead(int length) {
        readBytes += length;
    }

    /** A call with a deadline has begun. */
    void onCall(long timeoutNs) {
        timeoutNsMin = Math.min(timeoutNsMin, timeoutNs);
    }

    void onRefused() {
        hasRefused = true;
    }

    /** Ends a round of reads, and returns the pause before the next one, or 0. */
    long endRound(long nowNs) {
        if (!hasRefused) {
            return 0;
        }
        long elapsedNs = nowNs - refusedNs;
        double windowNs = (double) elapsedNs * BYTES_MAX / Math.max(1, readBytes);
        long pauseNs = Math.min((long) windowNs, Math.min(PAUSE_NS_MAX, timeoutNsMin / TIMEOUT_FRACTION));
        boolean wouldGather = elapsedNs - lastPauseNs < pauseNs;
        lastPauseNs = wouldGather ? pauseNs : 0;
        refusedNs = nowNs;
        readBytes = 0;
        timeoutNsMin = Long.MAX_VALUE;
        hasRefused = false;
        return lastPauseNs;
    }
}
