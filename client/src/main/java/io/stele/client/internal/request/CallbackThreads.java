package io.stele.client.internal.request;

import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;

/**
 * The threads that run the callbacks of all clients in this JVM, and their one watchdog. A light client needs a thread
 * only for a moment now and then. With threads of their own, thousands of such clients would spend their host on
 * starting them, and on their watchdogs' ticks. Threads start on demand, and end when they are idle.
 */
final class CallbackThreads {
    static final long TICK_NS = TimeUnit.MILLISECONDS.toNanos(10);

    private static final Executor POOL = new ThreadPoolExecutor(
            0, Integer.MAX_VALUE, 1, TimeUnit.SECONDS, new SynchronousQueue<>(), CallbackThread::new);

    private static final ConcurrentLinkedQueue<BooleanSupplier> WATCHED = new ConcurrentLinkedQueue<>();

    /** Guarded by the lock of {@link #WATCHED}. */
    private static boolean hasWatchdog;

    private static final class CallbackThread extends Thread {
        CallbackThread(Runnable task) {
            super(null, task, "stele-callback", 0, false);
            setDaemon(true);
        }
    }

    private CallbackThreads() {}

    /** Returns an executor whose tasks have the calling thread's context class loader. */
    static Executor forNewClient() {
        ClassLoader loader = Thread.currentThread().getContextClassLoader();
        return task -> POOL.execute(() -> {
            Thread.currentThread().setContextClassLoader(loader);
            task.run();
        });
    }

    static boolean isCurrent() {
        return Thread.currentThread() instanceof CallbackThread;
    }

    /** Calls the check at each tick, until it returns false. It must not block. */
    static void watch(BooleanSupplier check) {
        synchronized (WATCHED) {
            if (!hasWatchdog) {
                POOL.execute(CallbackThreads::runWatchdog);
                hasWatchdog = true;
            }
            WATCHED.add(check);
        }
    }

    private static void runWatchdog() {
        while (isAnyWatched()) {
            LockSupport.parkNanos(TICK_NS);
            try {
                WATCHED.removeIf(check -> !check.getAsBoolean());
            } catch (OutOfMemoryError e) {
                // No other watchdog would start, so this one tries again at the next tick.
            }
        }
    }

    private static boolean isAnyWatched() {
        synchronized (WATCHED) {
            hasWatchdog = !WATCHED.isEmpty();
            return hasWatchdog;
        }
    }
}
