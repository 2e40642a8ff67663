package io.stele.perf.load;

import java.util.List;
import org.HdrHistogram.Histogram;

/** Receives the figures of each second of a running phase. */
@FunctionalInterface
public interface PhaseListener {
    PhaseListener NONE = (phase, sample, completed, lanes) -> {};

    /**
     * A second has passed.
     *
     * @param phase     the phase under way.
     * @param sample    what the second was like.
     * @param completed operations done since the phase began.
     * @param lanes     the second's latencies by lane, with start and end stamps; valid during the call.
     */
    void onSecond(Phase phase, Sample sample, long completed, List<Histogram> lanes);

    /** The latencies of an interval in a lane beside the operations, with start and end stamps. */
    default void onBeside(String lane, Histogram interval) {}

    default PhaseListener and(PhaseListener other) {
        return (phase, sample, completed, lanes) -> {
            onSecond(phase, sample, completed, lanes);
            other.onSecond(phase, sample, completed, lanes);
        };
    }
}
