package io.stele.node.watch;

/** Limits on the memory of watches and on the work done for them in one step. */
public final class WatchLimits {
    /** Bytes of a history slice, unless one event has more. */
    private static final int STEP_BYTES = 256 * 1024;

    /** The heap bytes of a watch besides its key: measured as 255, and about 60 more on a gRPC stream. */
    static final int WATCH_BYTES = 320;

    int logBytes = 16 * 1024 * 1024;
    int logRevisionsMax = 128 * 1024;
    int sliceCount = 8;
    int sliceBytes = STEP_BYTES;
    int sliceEvents = 1024;
    int batchBytes = 64 * 1024;
    int batchEvents = 512;
    int frameBytes = 64 * 1024;
    /** For fewer connections, events that fit a frame are cheaper to copy than to share. */
    int sharedReceiversMin = 16;

    long progressIntervalNs = 600_000_000_000L;
    long unsentBytesMax = 128 * 1024;
    long restNsPerConnection;
    long restNsMax;
    int busyBytes = 32 * 1024;
    int idleBytes = STEP_BYTES;

    /** The newest events kept in memory; a power of two. */
    public WatchLimits logBytes(int value) {
        logBytes = value;
        return this;
    }

    /** Revisions whose events are kept in memory; a power of two. */
    public WatchLimits logRevisionsMax(int value) {
        logRevisionsMax = value;
        return this;
    }

    /** The size of the history cache, which watchers at nearby positions share. */
    public WatchLimits slices(int count, int bytes, int events) {
        sliceCount = count;
        sliceBytes = bytes;
        sliceEvents = events;
        return this;
    }

    /** The events delivered in one step, and the frame length that only a single event may exceed. */
    public WatchLimits batch(int bytes, int events, int bytesOfFrame) {
        batchBytes = bytes;
        batchEvents = events;
        frameBytes = bytesOfFrame;
        return this;
    }

    /** The interval between progress notifications on idle watches that request them. */
    public WatchLimits progressIntervalNs(long value) {
        progressIntervalNs = value;
        return this;
    }

    /** A connection with more unsent bytes gets no further events, which bounds the cost of a stalled client. */
    public WatchLimits unsentBytesMax(long value) {
        unsentBytesMax = value;
        return this;
    }

    /**
     * How long events are batched after a delivery: a time per connection served, up to a maximum. Without batching,
     * every single put would cost a send to each connection.
     */
    public WatchLimits restNs(long perConnection, long max) {
        restNsPerConnection = perConnection;
        restNsMax = max;
        return this;
    }

    /** Bytes of events read for unsynced watchers in one cycle, on a busy and on an idle node. */
    public WatchLimits catchUpBytes(int beside, int without) {
        busyBytes = beside;
        idleBytes = without;
        return this;
    }

    public long unsentBytesMax() {
        return unsentBytesMax;
    }

    public int catchUpBytes(boolean isBusy) {
        return isBusy ? busyBytes : idleBytes;
    }
}
