package io.stele.perf.labels;

import io.stele.perf.load.BenchException;
import io.stele.perf.load.Reason;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.IntFunction;

/** Writes a run of numbered objects with a fixed number of requests in flight. */
final class PipelinedPuts {
    static final int IN_FLIGHT = 256;

    private PipelinedPuts() {}

    /** Returns the puts per second. */
    static double run(int from, int count, IntFunction<CompletableFuture<?>> put) throws InterruptedException {
        Semaphore slots = new Semaphore(IN_FLIGHT);
        AtomicReference<Throwable> error = new AtomicReference<>();
        long startNs = System.nanoTime();
        for (int object = from; object < from + count && error.get() == null; object++) {
            slots.acquire();
            var unused = put.apply(object).whenComplete((result, failure) -> {
                if (failure != null) {
                    error.set(failure);
                }
                slots.release();
            });
        }
        slots.acquire(IN_FLIGHT);
        if (error.get() != null) {
            throw new BenchException("a put failed: " + Reason.of(error.get()), error.get());
        }
        return count * 1e9 / (System.nanoTime() - startNs);
    }
}
