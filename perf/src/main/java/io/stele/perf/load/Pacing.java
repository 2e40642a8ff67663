package io.stele.perf.load;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongFunction;
import org.HdrHistogram.ConcurrentHistogram;
import org.HdrHistogram.Histogram;

/** How load is issued: at set times, or with a bound on the requests in flight. */
public final class Pacing {
    public static final int PACED_IN_FLIGHT_MAX = 100_000;
    public static final long REPLY_SECONDS_MAX = 120;

    private Pacing() {}

    /** A histogram for times from a microsecond to an hour, which any thread may record. */
    public static ConcurrentHistogram latencies() {
        return new ConcurrentHistogram(1_000, TimeUnit.HOURS.toNanos(1), 3);
    }

    /** Sleeps and never spins, because the servers may need this core. */
    public static void waitUntil(long dueNs) {
        for (long leftNs = dueNs - System.nanoTime(); leftNs > 0; leftNs = dueNs - System.nanoTime()) {
            LockSupport.parkNanos(leftNs);
        }
    }

    /** Waits for requests in flight to end, but not for ever. */
    public static void acquire(Semaphore slots, int count) throws InterruptedException {
        if (!slots.tryAcquire(count, REPLY_SECONDS_MAX, TimeUnit.SECONDS)) {
            throw new BenchException("requests had no reply for " + REPLY_SECONDS_MAX + " s");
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

    /** Starts numbered puts until {@code put} returns null, and waits for them. Throws if one fails. */
    public static void pipeline(int inFlight, LongFunction<CompletableFuture<?>> put) throws InterruptedException {
        Semaphore slots = new Semaphore(inFlight);
        AtomicReference<Throwable> error = new AtomicReference<>();
        for (long number = 0; error.get() == null; number++) {
            acquire(slots, 1);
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
        acquire(slots, inFlight);
        if (error.get() != null) {
            throw new BenchException("a put failed: " + Reason.of(error.get()), error.get());
        }
    }

    /** Puts at a fixed rate until {@code over} completes. Latency counts from when a put was due. */
    public static Histogram paced(int putsPerSecond, Future<?> over, LongFunction<CompletableFuture<?>> put)
            throws InterruptedException {
        Histogram times = latencies();
        paced(putsPerSecond, over, times, put);
        return times.copy();
    }

    /** The same into the caller's histogram, which outlasts an interrupt. */
    public static void paced(int putsPerSecond, Future<?> over, Histogram times, LongFunction<CompletableFuture<?>> put)
            throws InterruptedException {
        long beginNs = System.nanoTime();
        pipeline(PACED_IN_FLIGHT_MAX, number -> {
            long dueNs = beginNs + number * (TimeUnit.SECONDS.toNanos(1) / putsPerSecond);
            if (over.isDone()) {
                return null;
            }
            waitUntil(dueNs);
            return put.apply(number).thenRun(() -> times.recordValue(System.nanoTime() - dueNs));
        });
    }
}
