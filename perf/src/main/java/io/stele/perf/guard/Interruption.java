package io.stele.perf.guard;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * Turns SIGINT, SIGTERM and SIGHUP into an interrupt of the thread that opened it, and holds the JVM until it is
 * closed. The run can then save its result and remove its keys.
 */
public final class Interruption implements AutoCloseable {
    private static final long WAIT_MINUTES_MAX = 5;

    private final CompletableFuture<Void> closed = new CompletableFuture<>();
    private final Thread hook;

    public Interruption() {
        Thread runner = Thread.currentThread();
        hook = new Thread(
                () -> {
                    runner.interrupt();
                    closed.completeOnTimeout(null, WAIT_MINUTES_MAX, TimeUnit.MINUTES)
                            .join();
                },
                "bench-interruption");
        Runtime.getRuntime().addShutdownHook(hook);
    }

    @Override
    public void close() {
        try {
            Runtime.getRuntime().removeShutdownHook(hook);
        } catch (IllegalStateException e) {
            closed.complete(null); // the signal has come, and the hook is waiting
        }
    }
}
