package io.stele.server.node.state;

import io.stele.storage.page.PageStore;
import io.stele.storage.page.Scrubber;
import java.util.concurrent.TimeUnit;
import org.agrona.concurrent.NanoClock;

/**
 * Paces the scrub, which finds damage in pages that no request reads. It runs in duty cycles that happen anyway and
 * reports no work, so it never keeps the node's thread awake.
 */
final class BackgroundScrub {
    private static final int STEP_BYTES = 128 * 1024;
    private static final long STEP_PAUSE_NS_MIN = TimeUnit.MILLISECONDS.toNanos(25);
    private static final long PASS_PAUSE_NS_MIN = TimeUnit.SECONDS.toNanos(10);
    private static final long PASS_PAUSE_NS_MAX = TimeUnit.HOURS.toNanos(1);

    /** Steps that wait for the disk take 1 % of the thread's time. */
    private static final int STEP_PAUSE_FACTOR = 99;

    /** A process stall during a step must not suspend the scrub for hours. */
    private static final long STEP_PAUSE_NS_MAX = TimeUnit.SECONDS.toNanos(10);

    private static final int PASS_PAUSE_FACTOR = 9;

    private final NanoClock clock;
    private Scrubber scrubber;
    private long passBeginNs;
    private long nextStepNs;
    private long verifiedBytes;
    private long passCount;

    BackgroundScrub(NanoClock clock) {
        this.clock = clock;
    }

    void restart(PageStore store) {
        scrubber = new Scrubber(store);
        schedulePass(clock.nanoTime() + PASS_PAUSE_NS_MIN);
    }

    void poll(long nowNs) {
        if (nowNs - nextStepNs < 0) {
            return;
        }
        long beginNs = clock.nanoTime();
        boolean isPassComplete = scrubber.step(STEP_BYTES);
        long endNs = clock.nanoTime();
        verifiedBytes += scrubber.stepBytes();
        if (isPassComplete) {
            passCount++;
            schedulePass(
                    endNs + clamp(PASS_PAUSE_FACTOR * (endNs - passBeginNs), PASS_PAUSE_NS_MIN, PASS_PAUSE_NS_MAX));
        } else {
            nextStepNs = endNs + clamp(STEP_PAUSE_FACTOR * (endNs - beginNs), STEP_PAUSE_NS_MIN, STEP_PAUSE_NS_MAX);
        }
    }

    long verifiedBytes() {
        return verifiedBytes;
    }

    long passCount() {
        return passCount;
    }

    private void schedulePass(long beginNs) {
        passBeginNs = beginNs;
        nextStepNs = beginNs;
    }

    private static long clamp(long value, long min, long max) {
        return Math.max(min, Math.min(max, value));
    }
}
