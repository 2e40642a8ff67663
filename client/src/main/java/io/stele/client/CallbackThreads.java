package io.stele.client;

import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;

/**
 * Runs application code away from the network threads, so that it cannot delay replies, timeouts or keep-alives.
 *
 * <p>Normally one thread drains the queue in order, which costs one wake-up per batch. When a task has waited for a
 * whole check interval, the number of threads is doubled. Threads end when idle, so there is nothing to close.
 */
final class CallbackThreads implements Executor {
    private static final int THREADS_MAX = 256;
    private static final int BACKLOG_MAX = 16 * 1024;
    private static final long CHECK_INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(20);
    private static final long POLL_NS = TimeUnit.MICROSECONDS.toNanos(200);
    private static final System.Logger LOG = System.getLogger(CallbackThreads.class.getName());

    private final ConcurrentLinkedQueue<Runnable> queue = new ConcurrentLinkedQueue<>();
    private final AtomicLong submitted = new AtomicLong();
    private final AtomicLong started = new AtomicLong();
    private final AtomicInteger threadCount = new AtomicInteger();
    private final AtomicBoolean isDraining = new AtomicBoolean();
    private final AtomicBoolean isMonitoring = new AtomicBoolean();
    private final Executor pool =
            new ThreadPoolExecutor(0, Integer.MAX_VALUE, 1, TimeUnit.SECONDS, new SynchronousQueue<>(), Worker::new);

    private static final class Worker extends Thread {
        Worker(Runnable task) {
            super(task, "stele-callback");
            setDaemon(true);
        }
    }

    static boolean inCallbackThread() {
        return Thread.currentThread() instanceof Worker;
    }

    @Override
    public void execute(Runnable task) {
        submitted.incrementAndGet();
        queue.add(task);
        if (claim(isDraining)) {
            addThread();
        }
        if (claim(isMonitoring)) {
            pool.execute(this::monitor);
        }
    }

    /** Whether new requests should wait for the callbacks of earlier ones. */
    boolean isBacklogged() {
        return submitted.get() - started.get() > BACKLOG_MAX;
    }

    /** Waits until all tasks have finished, or until the deadline. */
    void awaitIdle(long deadlineNs) {
        while ((!queue.isEmpty() || threadCount.get() > 0) && deadlineNs - System.nanoTime() > 0) {
            LockSupport.parkNanos(POLL_NS);
        }
    }

    static void runLogged(Runnable task) {
        try {
            task.run();
        } catch (RuntimeException | Error e) {
            LOG.log(System.Logger.Level.ERROR, "a listener of the Stele client threw an exception", e);
        }
    }

    private static boolean claim(AtomicBoolean flag) {
        return !flag.get() && flag.compareAndSet(false, true);
    }

    private void addThread() {
        threadCount.incrementAndGet();
        pool.execute(this::drain);
    }

    private void drain() {
        do {
            for (Runnable task = queue.poll(); task != null; task = queue.poll()) {
                started.incrementAndGet();
                runLogged(task);
                Thread.interrupted(); // one callback's interrupt must not reach the next
            }
            isDraining.set(false);
        } while (!queue.isEmpty() && claim(isDraining));
        threadCount.decrementAndGet();
    }

    private void monitor() {
        boolean hasWarned = false;
        do {
            long due = submitted.get();
            LockSupport.parkNanos(CHECK_INTERVAL_NS);
            long overdue = due - started.get();
            int running = threadCount.get();
            for (long i = Math.min(overdue, Math.min(running, THREADS_MAX - running)); i > 0; i--) {
                addThread();
            }
            if (overdue > 0 && running >= THREADS_MAX && !hasWarned) {
                hasWarned = true;
                LOG.log(
                        System.Logger.Level.WARNING,
                        "all {0} callback threads are busy; further callbacks wait until one returns",
                        running);
            }
            isMonitoring.set(false);
        } while (!queue.isEmpty() && claim(isMonitoring));
    }
}
