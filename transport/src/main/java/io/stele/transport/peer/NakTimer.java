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

    /** Aeron calls this whenever it has prepared a NAK, and sends that NAK in its next duty cycle. */
    @Override
    public long retryDelayNs() {
        hasNak = true;
        return REPEAT_NS;
    }

    /** Call after a duty cycle. Returns the time from its start until the next cycle is due for a NAK. */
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
