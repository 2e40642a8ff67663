package io.stele.server.platform;

import java.util.concurrent.TimeUnit;

/**
 * Decides from the bytes that the process has read from disks whether its page cache is cold. A trickle of reads, as
 * of the file system's block bitmaps under a write load, does not count: prefetching would only cost system calls.
 */
final class DiskReadRate {
    static final long COLD_BYTES = 256 * 1024;
    static final long WINDOW_NS = TimeUnit.SECONDS.toNanos(1);

    private long windowBeginNs;
    private long bytesBeforeWindow;
    private long lastBytes;
    private long coldUntilNs;

    DiskReadRate(long nowNs) {
        windowBeginNs = nowNs;
        coldUntilNs = nowNs;
    }

    /** True for one window after {@link #COLD_BYTES} were read within a window. */
    boolean isCold(long totalBytes, long nowNs) {
        if (nowNs - windowBeginNs >= WINDOW_NS) {
            windowBeginNs = nowNs;
            bytesBeforeWindow = lastBytes;
        }
        lastBytes = totalBytes;
        if (totalBytes - bytesBeforeWindow >= COLD_BYTES) {
            windowBeginNs = nowNs;
            bytesBeforeWindow = totalBytes;
            coldUntilNs = nowNs + WINDOW_NS;
        }
        return nowNs - coldUntilNs < 0;
    }
}
