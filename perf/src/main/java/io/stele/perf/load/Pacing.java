package io.stele.perf.load;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongFunction;

/** How load is issued: at set times, or with a bound on the requests in flight. */
public final class Pacing {
    private Pacing() {}

    /** Sleeps and never spins, because the servers may need this core. */
    public static void waitUntil(long dueNs) {
        for (long leftNs = dueNs - System.nanoTime(); leftNs > 0; leftNs = dueNs - System.nanoTime()) {
            LockSupport.parkNanos(leftNs);
        }
    }

    /** Starts numbered puts until {@code put} returns null, and waits for them. Throws if one fails. */
    public static void pipeline(int inFlight, LongFunction<CompletableFuture<?>> put) throws InterruptedException {
        Semaphore slots = new Semaphore(inFlight);
        AtomicReference<Throwable> error = new AtomicReference<>();
        for (long number = 0; error.get() == null; number++) {
            slots.acquire();
            CompletableFuture<?> started = put.apply(number);
            if (started == null) {
                slots.release();
                break;
            }
            var unused = started.whenComplete((result, failure) -> {
                error.compareAndSet(null, failure);
                slots.release();
            });
        }
        slots.acquire(inFlight);
        if (error.get() != null) {
            throw new BenchException("a put failed: " + Reason.of(error.get()), error.get());
        }
    }
}
