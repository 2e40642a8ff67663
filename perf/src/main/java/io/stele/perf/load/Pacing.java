package io.stele.perf.load;

import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;
import java.util.function.LongFunction;
import org.HdrHistogram.ConcurrentHistogram;

/** Bounded waits, work beside a load, and puts on servers that the benchmark has started. */
public final class Pacing {
    public static final int PACED_IN_FLIGHT_MAX = 100_000;
    public static final long REPLY_SECONDS_MAX = 120;

    private Pacing() {}

    /** A histogram for times from a microsecond to an hour, which any thread may record. */
    public static ConcurrentHistogram latencies() {
        return new ConcurrentHistogram(1_000, TimeUnit.HOURS.toNanos(1), 3);
    }

    /** Starts the work on a thread of its own. Cancelling the result interrupts it. */
    public static <T> Future<T> start(Callable<T> work) {
        FutureTask<T> task = new FutureTask<>(work);
        Thread thread = new Thread(task, "bench-beside");
        thread.setDaemon(true);
        thread.start();
        return task;
    }

    /** The same for work without a result. */
    public static Future<?> beside(Supervisor.Work work) {
        return start(() -> {
            work.run();
            return null;
        });
    }

    /** Waits for work that has its own limits, and puts the complaint before its failure. */
    public static <T> T join(Future<T> work, String complaint) throws InterruptedException {
        try {
            return work.get();
        } catch (ExecutionException e) {
            throw new BenchException(complaint + ": " + Reason.of(e), e);
        }
    }

    /** Like {@link CompletableFuture#join}, but an interrupt or a silent server ends the wait. */
    public static <T> T await(Future<T> reply) throws InterruptedException {
        return await(reply, 1);
    }

    /** The same for a task that sends so many requests in turn. */
    public static <T> T await(Future<T> task, int requests) throws InterruptedException {
        try {
            return task.get(requests * REPLY_SECONDS_MAX, TimeUnit.SECONDS);
        } catch (ExecutionException e) {
            throw new CompletionException(e.getCause());
        } catch (TimeoutException e) {
            throw new BenchException("a request had no reply for " + REPLY_SECONDS_MAX + " s", e);
        }
    }

    /** Waits until the condition holds, or for so long. */
    public static void await(long timeoutNs, BooleanSupplier condition) throws InterruptedException {
        long beginNs = System.nanoTime();
        while (!condition.getAsBoolean() && System.nanoTime() - beginNs < timeoutNs) {
            Thread.sleep(1);
        }
    }

    /** Sends numbered puts. Throws if one fails. */
    public static PhaseResult puts(Schedule schedule, LongFunction<CompletableFuture<?>> put)
            throws InterruptedException {
        return new Supervisor()
                .offer(schedule, new Supervisor.Load(0, "a put failed", (number, dueNs) -> put.apply(number)));
    }
}
