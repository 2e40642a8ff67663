package io.stele.perf.watch;

import io.stele.perf.load.Histograms;
import java.util.EnumMap;
import java.util.Map;
import java.util.stream.Stream;
import org.HdrHistogram.Histogram;

/** Put latencies, grouped by the state of the run when the response arrived. */
final class PutTimes {
    /** The state of the run. */
    enum State {
        CALM,
        /** No disturbance now, but catching-up watchers may still have an effect. */
        AFTERMATH,
        /** Some connections are not reading. */
        STALLED,
        /** A leader was killed a moment ago. */
        KILLED
    }

    private final Map<State, Histogram> latencies = new EnumMap<>(State.class);
    private boolean hasStalled;
    private boolean isStalled;
    private int killCount;

    PutTimes() {
        for (State state : State.values()) {
            latencies.put(state, Histograms.empty());
        }
    }

    synchronized void stalled(boolean value) {
        isStalled = value;
        hasStalled |= value;
    }

    synchronized void killed(boolean value) {
        killCount += value ? 1 : -1;
    }

    synchronized void record(long latencyNs) {
        latencies.get(state()).recordValue(latencyNs);
    }

    private State state() {
        if (killCount > 0) {
            return State.KILLED;
        }
        return isStalled ? State.STALLED : hasStalled ? State.AFTERMATH : State.CALM;
    }

    /** Returns a state's latencies so far and resets them. */
    synchronized Histogram begin(State state) {
        return latencies.put(state, Histograms.empty());
    }

    /** Returns the latencies of these states so far. */
    synchronized Histogram of(State... states) {
        return Histograms.sum(Stream.of(states).map(latencies::get).toList());
    }
}
