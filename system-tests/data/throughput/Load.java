package throughput;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.io.PrintWriter;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.IntFunction;

/** Reads one load name per line, runs that load for a second, and prints its operations per second. */
final class Load {
    static final int KEY_COUNT = 1024;
    static final String VALUE = "v".repeat(256);
    private static final int IN_FLIGHT = 256;

    private Load() {}

    static void serve(IntFunction<CompletableFuture<?>> put, IntFunction<CompletableFuture<?>> get) throws Exception {
        BufferedReader in = new BufferedReader(new InputStreamReader(System.in, UTF_8));
        PrintWriter out = new PrintWriter(System.out, true, UTF_8);
        for (String load = in.readLine(); load != null; load = in.readLine()) {
            out.println(run(load.startsWith("put") ? put : get, load.endsWith("blocking")));
        }
    }

    private static long run(IntFunction<CompletableFuture<?>> operation, boolean isBlocking) throws Exception {
        Semaphore slots = new Semaphore(IN_FLIGHT);
        AtomicReference<Throwable> error = new AtomicReference<>();
        long startNs = System.nanoTime();
        int count = 0;
        for (; System.nanoTime() - startNs < 1_000_000_000L; count++) {
            if (isBlocking) {
                operation.apply(count % KEY_COUNT).get();
                continue;
            }
            slots.acquire();
            operation.apply(count % KEY_COUNT).whenComplete((result, failure) -> {
                if (failure != null) {
                    error.set(failure);
                }
                slots.release();
            });
        }
        slots.acquire(IN_FLIGHT);
        if (error.get() != null) {
            throw new IllegalStateException(error.get());
        }
        return count * 1_000_000_000L / (System.nanoTime() - startNs);
    }
}
