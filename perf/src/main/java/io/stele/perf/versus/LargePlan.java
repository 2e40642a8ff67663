package io.stele.perf.versus;

import java.time.Duration;
import java.util.Set;

/**
 * The rows and the scale of the large-store suite.
 *
 * @param rows        the rows to measure after the load, which always runs.
 * @param rounds      how often each server is loaded and measured.
 * @param members     size of each cluster.
 * @param keyCount    keys to load, in random order.
 * @param valueLength length of each value.
 * @param isNative    whether Stele is driven over its native protocol rather than gRPC.
 * @param duration    length of each timed load, and of the wait after the deletes.
 */
public record LargePlan(
        Set<Row> rows, int rounds, int members, long keyCount, int valueLength, boolean isNative, Duration duration) {

    /** The parts of the suite, in the order in which they run. */
    public enum Row {
        LOAD,
        RESTART,
        WARM_GETS,
        COLD_GETS,
        COLD_PUTS,
        DELETE
    }
}
