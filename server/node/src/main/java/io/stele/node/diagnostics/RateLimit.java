package io.stele.node.diagnostics;

import java.util.concurrent.TimeUnit;

/** Lets one log line through per interval, and counts the others. */
final class RateLimit {
    private final long intervalNs;
    private long nextNs;
    private long suppressedCount;

    RateLimit(long intervalSeconds, long nowNs) {
        intervalNs = TimeUnit.SECONDS.toNanos(intervalSeconds);
        nextNs = nowNs;
    }

    boolean allows(long nowNs) {
        if (nowNs - nextNs < 0) {
            suppressedCount++;
            return false;
        }
        nextNs = nowNs + intervalNs;
        return true;
    }

    /** The end of an allowed line: how many were left out since the previous one. */
    String suppressed() {
        long count = suppressedCount;
        suppressedCount = 0;
        return count == 0 ? "" : " (" + count + " more since the previous line)";
    }
}
