package io.stele.node.state;

import io.stele.storage.page.PageStore;
import io.stele.storage.page.Scrubber;
import java.util.concurrent.TimeUnit;

/**
 * Schedules the passes of the scrub, which finds damage in pages and values that no request reads.
 *
 * <p>The scrub starts after 10 s, reads at most 128 KiB every 25 ms, and rests between passes for nine times as long as
 * a pass took, from 10 s to an hour.
 */
final class BackgroundScrub {
    private static final int STEP_BYTES = 128 * 1024;
    private static final long PASS_PAUSE_NS_MIN = TimeUnit.SECONDS.toNanos(10);
    private static final long PASS_PAUSE_NS_MAX = TimeUnit.HOURS.toNanos(1);
    private static final int PASS_PAUSE_FACTOR = 9;

    private Scrubber scrubber;
    private long passBeginNs;
    private long verifiedBytes;
    private long passCount;

    void restart(PageStore store, long nowNs) {
        scrubber = new Scrubber(store);
        passBeginNs = nowNs + PASS_PAUSE_NS_MIN;
    }

    boolean isInPass(long nowNs) {
        return nowNs - passBeginNs >= 0;
    }

    /** False if the step has to wait for the disk, and will be repeated. */
    boolean step(long nowNs) {
        boolean isPassComplete = scrubber.step(STEP_BYTES);
        verifiedBytes += scrubber.stepBytes();
        if (isPassComplete) {
            passCount++;
            long pauseNs = PASS_PAUSE_FACTOR * (nowNs - passBeginNs);
            passBeginNs = nowNs + Math.max(PASS_PAUSE_NS_MIN, Math.min(PASS_PAUSE_NS_MAX, pauseNs));
        }
        return !scrubber.isWaiting();
    }

    long verifiedBytes() {
        return verifiedBytes;
    }

    long passCount() {
        return passCount;
    }
}
