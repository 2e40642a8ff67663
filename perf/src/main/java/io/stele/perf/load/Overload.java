package io.stele.perf.load;

/**
 * What an open loop achieved that the cluster did not keep up with.
 *
 * @param timeoutNs how long after it was due an operation is still of use
 * @param useful the operations that succeeded within that time
 * @param recoveryNs from the end of the load until each kind of operation had succeeded in time again, or until the
 *     generator gave up
 */
public record Overload(long timeoutNs, long useful, long recoveryNs, boolean hasRecovered) {
    /** The sum of two generators or rounds, with the slower recovery. */
    Overload plus(Overload other) {
        return new Overload(
                Math.max(timeoutNs, other.timeoutNs),
                useful + other.useful,
                Math.max(recoveryNs, other.recoveryNs),
                hasRecovered && other.hasRecovered);
    }
}
