package io.stele.perf.dev.crash;

import java.time.Duration;

/**
 * A run in which a member is down until it needs a snapshot.
 *
 * @param stateBytes of values in the store when the member restarts
 * @param missedBytes the part of them that is put while it is down
 * @param putsPerSecond during the measured phases
 * @param phase the length of each measurement before the restart
 */
public record RejoinPlan(
        int members, long stateBytes, long missedBytes, int valueLength, int putsPerSecond, Duration phase) {
    /** The final number of values. */
    long values() {
        return stateBytes / valueLength;
    }

    /** The number of values when the member is killed. */
    long valuesBefore() {
        return Math.max(0, stateBytes - missedBytes) / valueLength;
    }
}
