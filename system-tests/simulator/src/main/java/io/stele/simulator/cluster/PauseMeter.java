package io.stele.simulator.cluster;

import static io.stele.simulator.SimTime.MS_NS;

/** Adds up the pauses of one process. A gap of half an election timeout between duty cycles stops its lease clock. */
final class PauseMeter {
    private final long gapNsMax;
    private long lastCycleNs;
    private long pausedNs;

    PauseMeter(ClusterOptions options, long nowNs) {
        long halfTimeoutNs = options.electionMs * MS_NS / 2;
        gapNsMax = halfTimeoutNs + halfTimeoutNs * options.driftPpmMax / 1_000_000 + MS_NS;
        lastCycleNs = nowNs;
    }

    void onCycle(long nowNs) {
        pausedNs = pausedNs(nowNs);
        lastCycleNs = nowNs;
    }

    /** Includes a pause that has not ended. */
    long pausedNs(long nowNs) {
        long gapNs = nowNs - lastCycleNs;
        return pausedNs + (gapNs > gapNsMax ? gapNs : 0);
    }
}
