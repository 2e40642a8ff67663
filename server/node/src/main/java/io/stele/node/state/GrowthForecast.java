package io.stele.node.state;

/**
 * How much the store is about to grow, so that its file is not shrunk only to grow again. Under churn it grows until
 * the next compaction frees old versions, so the forecast is the write rate times the time between compactions.
 */
final class GrowthForecast {
    /** The time between compactions, in windows, before one has been seen: 5 minutes, as in Kubernetes. */
    private static final long FIRST_CYCLE_WINDOWS = 60;

    /** However frequent compactions are, their space returns only after a {@linkplain SweepPace stretch} has ended. */
    private static final long CYCLE_WINDOWS_MIN = 3;

    /** The longest time between compactions that is assumed, in windows: an hour. */
    private static final long CYCLE_WINDOWS_MAX = 720;

    /** Covers the time that the sweep and the next checkpoint take, and variation of the rate. */
    private static final double MARGIN = 1.5;

    /** Until the first window has passed. */
    static final long UNKNOWN = 1L << 50;

    private final long windowNs;
    private long windowBeginNs;
    private long bytesBeforeWindow;
    private long lastWindowBytes = -1;
    private long compactRevision;
    private long compactedNs;
    private long cycleWindows = FIRST_CYCLE_WINDOWS;

    /** {@code windowNs}: the time over which the write rate is measured. */
    GrowthForecast(long windowNs, long compactRevision, long nowNs) {
        this.windowNs = windowNs;
        this.compactRevision = compactRevision;
        windowBeginNs = nowNs;
        compactedNs = nowNs;
    }

    /** Returns the bytes that are expected; 0 if nothing was written in the last one to two windows. */
    long update(long appendedBytes, long newCompactRevision, long nowNs) {
        if (newCompactRevision != compactRevision) {
            compactRevision = newCompactRevision;
            long windows = 1 + (nowNs - compactedNs) / windowNs;
            cycleWindows = Math.max(CYCLE_WINDOWS_MIN, Math.min(CYCLE_WINDOWS_MAX, windows));
            compactedNs = nowNs;
        }
        if (nowNs - windowBeginNs >= windowNs) {
            lastWindowBytes = appendedBytes - bytesBeforeWindow;
            bytesBeforeWindow = appendedBytes;
            windowBeginNs = nowNs;
        }
        long windowBytes = Math.max(lastWindowBytes, appendedBytes - bytesBeforeWindow);
        return lastWindowBytes < 0 ? UNKNOWN : (long) (MARGIN * (double) (windowBytes * cycleWindows));
    }
}
