package io.stele.node.snapshot;

import java.util.concurrent.TimeUnit;

/**
 * How many bytes of one snapshot transfer may be unacknowledged.
 *
 * <p>Appends wait behind the chunks, in the stream and on the path, and the peer link slows down only when a queue
 * overflows. So this window follows the queueing delay, which is a chunk's round trip minus the shortest one seen.
 * After each window of acknowledgements it grows if the average delay was well below the target, and shrinks if it was
 * above. The slowest of network and receiver then stays busy behind a short queue.
 */
final class SnapshotWindow {
    static final int BYTES_MIN = 32 * 1024;
    static final int BYTES_MAX = 4 * 1024 * 1024;

    /** Well above the scheduling delays of a busy host, and well below a heartbeat interval. */
    static final long DELAY_TARGET_NS = TimeUnit.MILLISECONDS.toNanos(20);

    private static final int BYTES_INITIAL = 128 * 1024;

    private int bytes = BYTES_INITIAL;
    private long shortestNs = Long.MAX_VALUE;
    private boolean wasFull;
    private long roundBytes;
    private long roundDelayNs;
    private int roundChunks;

    int bytes() {
        return bytes;
    }

    /** Whether another chunk may be sent. A window that something else keeps from filling does not grow. */
    boolean admits(long unacknowledgedBytes) {
        wasFull |= unacknowledgedBytes >= bytes;
        return unacknowledgedBytes < bytes;
    }

    void onAcknowledged(int chunkBytes, long roundTripNs) {
        shortestNs = Math.min(shortestNs, roundTripNs);
        roundDelayNs += roundTripNs - shortestNs;
        roundChunks++;
        roundBytes += chunkBytes;
        if (roundBytes < bytes) {
            return;
        }
        long delayNs = roundDelayNs / roundChunks;
        if (delayNs > DELAY_TARGET_NS) {
            bytes = Math.max(BYTES_MIN, bytes - bytes / 4);
        } else if (wasFull && delayNs < DELAY_TARGET_NS / 2) {
            bytes = Math.min(BYTES_MAX, bytes + bytes / 4);
        }
        wasFull = false;
        roundBytes = 0;
        roundDelayNs = 0;
        roundChunks = 0;
    }
}
