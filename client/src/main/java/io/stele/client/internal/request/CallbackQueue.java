package io.stele.client.internal.request;

import io.stele.client.internal.dial.Connector;
import java.util.ArrayDeque;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Runs a client's callbacks one at a time and in order, away from the network threads.
 *
 * <p>A watchdog keeps a callback that blocks from stopping the client. After {@link #STALL_TICKS} it lets threads that
 * wait in {@code get} or {@code join} take their results out of turn. It continues the queue on a new thread, beside
 * the blocked callback, in two cases only: a queued task has passed its deadline, or the callback has sent a request
 * and now waits for a future, which may depend on a task behind it.
 *
 * <p>The watchdog counts its own ticks, so a pause of the whole process is not taken for a blocked callback. Threads
 * end when idle; there is nothing to close.
 */
public final class CallbackQueue {
    private static final long TICK_NS = CallbackThreads.TICK_NS;
    private static final int STALL_TICKS = 10;

    /** The thread is given back as soon as the queue is quiet, because other clients can use it. */
    private static final long IDLE_NS = 2 * TICK_NS;

    private static final long WARNING_INTERVAL_NS = TimeUnit.SECONDS.toNanos(10);
    private static final int THREADS_MAX = 256;

    private static final System.Logger LOG = System.getLogger(CallbackQueue.class.getName());

    /** Application code, or the completion of a future that may run some. */
    interface Task extends Runnable {
        /** From this time on, the task does not wait for a blocked callback. */
        long deadlineNs();

        /** Wakes a thread that waits for this task's result and can take it without running a callback, if any. */
        default boolean wakeWaiter() {
            return false;
        }
    }

    record Action(Runnable code, long deadlineNs) implements Task {
        @Override
        public void run() {
            code.run();
        }
    }

    /** One thread's right to take tasks from the queue. */
    private final class Worker implements Runnable {
        volatile @Nullable Thread thread;

        /** The thread that runs application code: the worker's own, or one in {@link #runInTurn}. */
        volatile @Nullable Thread holder;

        volatile boolean mayAwaitQueue;
        boolean isParked;
        boolean isRunning;

        /** Whether tasks were queued behind the running one. They may all send requests. */
        boolean hasMore;

        @Override
        public void run() {
            thread = Thread.currentThread();
            holder = thread;
            for (Task task = next(this); task != null; task = next(this)) {
                if (hasMore && connector != null) {
                    connector.beginBatch();
                }
                try {
                    runLogged(task);
                    if (!hasMore) {
                        endBatch();
                    }
                } catch (OutOfMemoryError e) {
                    // Even the task's failure could not be logged. This thread has to stay for the tasks behind it.
                }
                Thread.interrupted(); // one callback's interrupt must not reach the next
            }
        }
    }

    private final Executor threads;
    private final Runnable flush = this::flush;
    private final BooleanSupplier tick = this::tick;
    private final ArrayDeque<Task> queue = new ArrayDeque<>();

    private long startedCount;
    private int replacedCount;
    private boolean isWatched;

    /** The {@link #startedCount} at the last tick, and for how many ticks no task has started. */
    private long seenCount;

    private int stillTicks;
    private long nextWarningNs = System.nanoTime();

    /** Null until the client has it. */
    private volatile @Nullable Connector connector;

    // Written under the lock:
    private volatile @Nullable Worker worker;
    private volatile boolean isBusy;
    private volatile boolean isLate;

    CallbackQueue(Executor threads) {
        this.threads = threads;
    }

    void attach(Connector clientsConnector) {
        connector = clientsConnector;
    }

    public static void runLogged(Runnable task) {
        try {
            task.run();
        } catch (RuntimeException | Error e) {
            LOG.log(System.Logger.Level.ERROR, "a listener of the Stele client threw an exception", e);
        }
    }

    /** Sends the requests of the callbacks that the calling thread has run. */
    void endBatch() {
        if (connector != null) {
            connector.endBatch();
        }
    }

    /** Queues a task. Call {@link #flush} after the last one of a batch. */
    synchronized void add(Task task) {
        queue.add(task);
        if (!isBusy) {
            isBusy = true;
        }
    }

    /** Drops a task that another thread runs. The worker still finds out that the queue is empty. */
    void remove(Task task) {
        flush();
        synchronized (this) {
            queue.removeLastOccurrence(task);
        }
    }

    public void execute(Runnable code, long deadlineNs) {
        add(new Action(code, deadlineNs));
        flush();
    }

    /** Starts running the queued tasks. */
    public void flush() {
        try {
            if (isBusy) {
                start();
            }
        } catch (OutOfMemoryError e) { // no thread could be started
            Objects.requireNonNull(connector).schedule(flush, TICK_NS);
        }
    }

    private void start() {
        Thread parked = null;
        synchronized (this) {
            if (queue.isEmpty()) {
                return;
            }
            if (worker == null) {
                startWorker();
            } else if (worker.isParked) {
                worker.isParked = false;
                parked = worker.thread;
            }
            if (!isWatched) {
                CallbackThreads.watch(tick);
                seenCount = -1;
                isWatched = true;
            }
        }
        LockSupport.unpark(parked);
    }

    /** Runs the code on the calling thread, after the queued tasks and before later ones. */
    void runInTurn(Runnable code, long deadlineNs) {
        Thread caller = Thread.currentThread();
        CompletableFuture<Void> granted = new CompletableFuture<>();
        CompletableFuture<Void> finished = new CompletableFuture<>();
        execute(() -> lend(caller, granted, finished), deadlineNs);
        granted.join();
        try {
            code.run();
        } finally {
            finished.complete(null);
        }
    }

    private void lend(Thread borrower, CompletableFuture<Void> granted, CompletableFuture<Void> finished) {
        Worker current = worker;
        Worker lender = hasTurn(current) ? current : null;
        if (lender != null) {
            lender.holder = borrower;
        }
        granted.complete(null);
        finished.join();
        if (lender != null) {
            lender.holder = lender.thread;
        }
    }

    /** Whether the calling thread is running the callback that the queue waits for. */
    boolean hasTurn() {
        return hasTurn(worker);
    }

    private static boolean hasTurn(@Nullable Worker current) {
        return current != null && Thread.currentThread().equals(current.holder);
    }

    /** If a callback is the caller, notes whether a future that it waits for from now on may depend on the queue. */
    void mayAwaitQueue(boolean value) {
        Worker current = worker;
        if (current != null && hasTurn(current) && current.mayAwaitQueue != value) {
            current.mayAwaitQueue = value;
        }
    }

    /** Whether a waiting thread may take its result now: all earlier callbacks have finished, or they are late. */
    boolean mayRelease() {
        return !isBusy || isLate;
    }

    /** Whether all tasks have finished. */
    synchronized boolean isIdle() {
        return !isBusy && replacedCount == 0;
    }

    private void startWorker() {
        Worker started = new Worker();
        threads.execute(started); // the worker takes the lock before it reads the field
        worker = started;
    }

    /** Returns null when the worker should end. */
    private @Nullable Task next(Worker self) {
        if (self.mayAwaitQueue) {
            self.mayAwaitQueue = false;
        }
        for (boolean hasParked = false; ; hasParked = true) {
            synchronized (this) {
                if (worker != self) {
                    replacedCount--;
                    return null;
                }
                self.isParked = queue.isEmpty();
                self.isRunning = !self.isParked;
                if (self.isRunning) {
                    startedCount++;
                    self.hasMore = queue.size() > 1;
                    return queue.poll();
                }
                isBusy = false;
                isLate = false;
                if (hasParked && !isWatched) {
                    worker = null;
                    return null;
                }
            }
            LockSupport.parkNanos(this, IDLE_NS);
        }
    }

    /** Returns false once the queue is quiet. The log may block, so another thread writes a warning. */
    private synchronized boolean tick() {
        stillTicks = startedCount == seenCount ? stillTicks + 1 : 0;
        seenCount = startedCount;
        isWatched = isBusy || stillTicks == 0;
        Thread overtaken = isBusy ? check(stillTicks, System.nanoTime()) : null;
        if (overtaken != null) {
            threads.execute(() -> warn(overtaken));
        }
        return isWatched;
    }

    /** Returns the thread of a blocked callback to warn about, or null. */
    private @Nullable Thread check(int ticks, long nowNs) {
        Thread holder = worker == null ? null : worker.holder;
        boolean isRunning = holder != null && Objects.requireNonNull(worker).isRunning;
        boolean isStalled = isRunning && ticks >= STALL_TICKS;
        isLate = isStalled || (!queue.isEmpty() && nowNs - queue.peek().deadlineNs() > 0);
        boolean isOverdue = false;
        if (isLate) {
            for (Task task : queue) {
                task.wakeWaiter();
                isOverdue |= isStalled && nowNs - task.deadlineNs() > 0;
            }
        }
        boolean awaitsQueue = isRunning && !queue.isEmpty() && awaitsQueue(Objects.requireNonNull(holder));
        if ((isOverdue || awaitsQueue) && replacedCount < THREADS_MAX) {
            startWorker();
            replacedCount++;
        }
        if (!isOverdue || nowNs - nextWarningNs < 0) {
            return null;
        }
        nextWarningNs = nowNs + WARNING_INTERVAL_NS;
        return holder;
    }

    /** A future parks a thread on an object of a known type. Reading it twice ties the flag to this wait. */
    private boolean awaitsQueue(Thread thread) {
        Object wait = LockSupport.getBlocker(thread);
        return (wait instanceof CompletableFuture.AsynchronousCompletionTask || wait instanceof ReplyFuture<?>)
                && Objects.requireNonNull(worker).mayAwaitQueue
                && wait.equals(LockSupport.getBlocker(thread));
    }

    private static void warn(Thread blocked) {
        Exception place = new Exception("the blocked callback, on thread " + blocked.getName());
        place.setStackTrace(blocked.getStackTrace());
        LOG.log(
                System.Logger.Level.WARNING,
                "a callback of the Stele client is blocked and later ones are overdue; they now run beside it, on up"
                        + " to " + THREADS_MAX + " threads; move blocking work to an executor",
                place);
    }
}
