package io.stele.perf.load;

import java.time.Duration;
import java.util.concurrent.TimeUnit;

/**
 * One stretch of load.
 *
 * @param slots the limit of concurrent operations, over all connections.
 * @param total operations after which it ends, or 0.
 * @param durationNs time after which it ends, or 0.
 * @param rate operations started per second in an open loop, or 0 for a closed loop.
 * @param sequential keys in ascending order rather than at random.
 * @param serializable reads need not be linearizable.
 * @param listLimit keys per list, or 0 for all.
 */
public record Phase(
        Mix mix,
        LoadKeys keys,
        int slots,
        long total,
        long durationNs,
        long rate,
        boolean sequential,
        boolean serializable,
        long listLimit,
        long seed) {
    /** The histogram of time from send to reply, kept next to the corrected one in an open loop. */
    public static final String SERVICE_LANE = "service";

    /** A request that fails counts with at least this latency, which is the Java client's default timeout. */
    public static final long TIMEOUT_NS = TimeUnit.SECONDS.toNanos(10);

    public Phase {
        if (total == 0 && durationNs == 0) {
            throw new IllegalArgumentException("a phase needs an end");
        }
    }

    public boolean openLoop() {
        return rate > 0;
    }

    /** The operations that it starts at most. {@link Long#MAX_VALUE} if that depends only on the server. */
    public long planned() {
        long due = openLoop() && durationNs > 0
                ? (long) Math.ceil((double) durationNs * (double) rate / 1e9)
                : Long.MAX_VALUE;
        return total > 0 ? Math.min(total, due) : due;
    }

    Schedule schedule() {
        return new Schedule(
                slots, (double) rate, planned(), durationNs == 0 ? Schedule.UNLIMITED : durationNs, () -> false);
    }

    /** A closed loop over random keys that ends after so long. */
    public static Phase timed(Operation operation, LoadKeys keys, int slots, Duration duration, long seed) {
        return new Phase(Mix.of(operation), keys, slots, 0, duration.toNanos(), 0, false, false, 0, seed);
    }

    /** Puts of random keys in an open loop. */
    public static Phase paced(LoadKeys keys, int slots, long rate, Duration duration, long seed) {
        return new Phase(Mix.of(Operation.PUT), keys, slots, 0, duration.toNanos(), rate, false, false, 0, seed);
    }

    /** Fills the key space: every key once, in order. */
    public static Phase load(LoadKeys keys, int slots, long seed) {
        return load(Operation.PUT, keys, slots, seed);
    }

    public static Phase load(Operation write, LoadKeys keys, int slots, long seed) {
        return new Phase(Mix.of(write), keys, slots, keys.keyCount(), 0, 0, true, false, 0, seed);
    }

    /** So many operations of another mix, all at once. */
    public Phase once(Mix other, int count) {
        return new Phase(other, keys, count, count, 0, 0, sequential, serializable, listLimit, seed);
    }

    /** The same load with another duration, as for a warm-up. */
    public Phase lasting(long newDurationNs) {
        return ending(0, newDurationNs);
    }

    /** The same load with another end, on other random keys. */
    public Phase ending(long newTotal, long newDurationNs) {
        return new Phase(
                mix, keys, slots, newTotal, newDurationNs, rate, sequential, serializable, listLimit, seed + 1);
    }
}
