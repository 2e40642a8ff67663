package io.stele.perf.versus;

import java.time.Duration;
import java.util.Set;

/**
 * The rows and the scale of the everyday suite.
 *
 * @param rows         the rows to measure.
 * @param rounds       measurements per row and server.
 * @param duration     length of one round of a saturating load.
 * @param warmUp       unmeasured load on each server of the warm rows.
 * @param clientWarmUp unmeasured load on a throwaway server, so that the rows of cold servers have a warm client.
 * @param window       length of each half of the light load, and of the idle measurement.
 * @param keyCount     size of the key space, and the number of puts to a cluster that has just started.
 * @param leaseKeyCount keys of the revoked lease.
 */
public record EverydayPlan(
        Set<Row> rows,
        int rounds,
        Duration duration,
        Duration warmUp,
        Duration clientWarmUp,
        Duration window,
        long keyCount,
        long leaseKeyCount) {

    /** The parts of the suite, in the order in which they run. */
    public enum Row {
        FIRST_REQUEST,
        FIRST_PUTS,
        LIGHT_LOAD,
        GRPC_GETS,
        NATIVE_GETS,
        GRPC_PUTS,
        NATIVE_PUTS,
        PUTS_4K,
        PUTS_512K,
        IDLE,
        REVOKE
    }
}
