package io.stele.perf.labels;

import io.stele.perf.load.Pacing;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntFunction;

/** Writes a run of numbered objects with a fixed number of requests in flight. */
final class PipelinedPuts {
    static final int IN_FLIGHT = 256;

    private PipelinedPuts() {}

    /** Returns the puts per second. */
    static double run(int from, int count, IntFunction<CompletableFuture<?>> put) throws InterruptedException {
        long startNs = System.nanoTime();
        Pacing.pipeline(IN_FLIGHT, number -> number < count ? put.apply(from + (int) number) : null);
        return count * 1e9 / (System.nanoTime() - startNs);
    }
}
