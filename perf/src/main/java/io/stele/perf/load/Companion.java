package io.stele.perf.load;

import java.util.List;

/** A part of a workload that runs beside its operations, and checks what it sees. */
public interface Companion extends AutoCloseable {
    List<BesideLane> lanes();

    /** A measurement begins, perhaps beside those of other generators. */
    void begin(boolean hasOthers);

    /** The measurement has run for so long. */
    default void onSecond(double seconds) {}

    /** The measured load is over. Later operations only probe the cluster. */
    default void end() {}

    /** Waits for what is still under way, and adds what has gone wrong since the measurement began. */
    PhaseResult addTo(PhaseResult result);

    @Override
    void close();
}
