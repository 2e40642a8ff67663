package io.stele.perf.dev.crash;

import java.util.concurrent.TimeUnit;
import org.HdrHistogram.Histogram;

/**
 * The measurements of a rejoin.
 *
 * @param putsWhole put latencies with all members up
 * @param putsWithout with one member down
 * @param putsStarting from its restart until it served
 * @param putsReceiving from then until it had caught up
 * @param stateBytes of the restarted member's page file
 * @param isBySnapshot whether it caught up by snapshot instead of from the log
 * @param isEqual whether all members end with the same keys and history
 */
public record RejoinResult(
        Histogram putsWhole,
        Histogram putsWithout,
        Histogram putsStarting,
        Histogram putsReceiving,
        Rejoined rejoined,
        long stateBytes,
        boolean isBySnapshot,
        boolean isEqual) {
    private static final double P99 = 99;

    /**
     * The time and memory of catching up.
     *
     * @param startNs until the process served
     * @param ns until the member had caught up
     * @param leaderBytes the leader's peak held memory
     * @param memberBytes the restarted member's peak held memory
     */
    public record Rejoined(long startNs, long ns, long leaderBytes, long memberBytes) {}

    /** Put latencies from the restart until the member had caught up. */
    public Histogram putsBeside() {
        Histogram all = putsStarting.copy();
        all.add(putsReceiving);
        return all;
    }

    /** The ratio of p99 during the rejoin to p99 with all members up. */
    public double p99Ratio() {
        return (double) putsBeside().getValueAtPercentile(P99) / Math.max(1, putsWhole.getValueAtPercentile(P99));
    }

    /** The snapshot's bytes per second, without the start of the process. */
    public double bytesPerSecond() {
        return (double) stateBytes / Math.max(1, rejoined.ns - rejoined.startNs) * TimeUnit.SECONDS.toNanos(1);
    }
}
