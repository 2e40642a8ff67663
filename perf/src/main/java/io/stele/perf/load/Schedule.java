package io.stele.perf.load;

import java.util.concurrent.Future;
import java.util.function.BooleanSupplier;

/**
 * When a load starts its requests. It ends at the first of its limits.
 *
 * @param slots the limit of concurrent requests
 * @param rate requests started per second in an open loop, or 0 for a closed loop
 * @param isOver any thread may ask it
 */
public record Schedule(int slots, double rate, long total, long durationNs, BooleanSupplier isOver) {
    static final long UNLIMITED = Long.MAX_VALUE;

    public static Schedule closed(int slots, long total) {
        return paced(slots, 0, total);
    }

    /** Sends every request, however late. */
    public static Schedule paced(int slots, double rate, long total) {
        return new Schedule(slots, rate, total, UNLIMITED, () -> false);
    }

    public static Schedule until(int slots, double rate, BooleanSupplier isOver) {
        return new Schedule(slots, rate, UNLIMITED, UNLIMITED, isOver);
    }

    Schedule orUntil(Future<?> end) {
        return new Schedule(slots, rate, total, durationNs, () -> end.isDone() || isOver.getAsBoolean());
    }

    boolean openLoop() {
        return rate > 0;
    }
}
