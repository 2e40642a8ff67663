package io.stele.simulator.cluster;

import io.stele.simulator.SimTime;
import org.agrona.concurrent.NanoClock;

/**
 * A member's monotonic clock, with a random origin in each process and some drift. Time normally stands still within a
 * duty cycle. In a slow cycle, it advances at each reading.
 */
final class MemberClock implements NanoClock {
    private static final long MILLION = 1_000_000L;

    private final SimTime time;
    private final long beginNs;
    private final long shownAtBeginNs;
    private final long driftPpm;

    private long readingNs;
    private long leftNs;
    private boolean isFirst;

    MemberClock(SimTime time, long shownAtBeginNs, long driftPpm) {
        this.time = time;
        this.shownAtBeginNs = shownAtBeginNs;
        this.driftPpm = driftPpm;
        beginNs = time.nanoTime();
    }

    /** Makes each reading after the next one advance the time, up to a limit. */
    void pass(long newReadingNs, long atMostNs) {
        readingNs = newReadingNs;
        leftNs = atMostNs;
        isFirst = true;
    }

    /** The true time at which the next reading returns. */
    long nextReadingNs() {
        return time.nanoTime() + (leftNs > 0 && !isFirst ? readingNs : 0);
    }

    @Override
    public long nanoTime() {
        if (leftNs > 0 && !isFirst) {
            time.advanceTo(time.nanoTime() + readingNs);
            leftNs -= readingNs;
        }
        isFirst = false;
        long elapsedNs = time.nanoTime() - beginNs;
        return shownAtBeginNs + elapsedNs + elapsedNs / MILLION * driftPpm;
    }
}
