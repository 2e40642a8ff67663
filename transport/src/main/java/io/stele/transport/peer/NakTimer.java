package io.stele.transport.peer;

import io.aeron.driver.FeedbackDelayGenerator;
import java.util.concurrent.TimeUnit;

/** Tells Aeron when to report a stream's first gap, and gives the driver the deadlines for that. */
final class NakTimer implements FeedbackDelayGenerator {
    /** Half the time for which Aeron's sender ignores a repeated NAK. */
    static final long REPEAT_NS = TimeUnit.MILLISECONDS.toNanos(5);

    private boolean hasNak;
    private boolean awaitsRepeat;
    private long repeatNs;

    @Override
    public long generateDelayNs() {
        return 0;
    }

    /** Aeron asks whenever it has prepared a NAK, which its next duty cycle sends. */
    @Override
    public long retryDelayNs() {
        hasNak = true;
        return REPEAT_NS;
    }

    /** Follows a duty cycle. Returns the time from its start to the next one that a gap needs. */
    long endCycle(long cycleNs) {
        if (hasNak) {
            hasNak = false;
            awaitsRepeat = true;
            repeatNs = System.nanoTime() + REPEAT_NS; // not before Aeron's own deadline
            return 0;
        }
        awaitsRepeat &= repeatNs - cycleNs > 0;
        return awaitsRepeat ? repeatNs - cycleNs : Long.MAX_VALUE;
    }
}
