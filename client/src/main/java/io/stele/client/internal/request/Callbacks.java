package io.stele.client.internal.request;

import io.stele.client.ClusterState;
import io.stele.client.ConnectionState;
import io.stele.client.RequestListener;
import io.stele.client.SteleException;
import io.stele.client.internal.Initializer;
import io.stele.client.internal.Scheduler;
import io.stele.client.internal.dial.Connector;
import io.stele.client.internal.request.Request.Trait;
import io.stele.client.internal.settings.ClientSettings;
import io.stele.protocol.codec.ErrorCode;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Delivers a client's results and notifications to application code, on the threads its settings ask for. */
public final class Callbacks implements Executor {
    /** How long the notification of a lost lease or a closed client waits behind a blocked callback. */
    private static final long URGENT_NS = TimeUnit.SECONDS.toNanos(1);

    private static final long POLL_NS = TimeUnit.MICROSECONDS.toNanos(200);

    private final Executor threads;
    private final CallbackQueue queue;
    private final SerialExecutor stateChanges;
    private final Scheduler scheduler;

    /** Whether the threads are the {@link CallbackThreads}, which the queue may park. */
    private final boolean hasOwnThreads;

    private final @Nullable Executor executor;
    private final boolean isDirect;
    private final long timeoutNs;
    private final List<Consumer<ConnectionState>> connectionListeners;
    private final List<Consumer<ClusterState>> clusterListeners;
    private final List<RequestListener> requestListeners;
    private final AtomicBoolean hasDroppedReport = new AtomicBoolean();

    /** The calls of request listeners that have not run yet. */
    private ClientMemory.Account reports;

    private ConnectionState state = ConnectionState.DISCONNECTED;
    private ClusterState clusterState = ClusterState.DISCONNECTED;

    public Callbacks(ClientSettings settings) {
        scheduler = settings.scheduler;
        hasOwnThreads = settings.threads == null;
        threads = hasOwnThreads ? CallbackThreads.forNewClient() : Objects.requireNonNull(settings.threads);
        queue = new CallbackQueue(threads);
        stateChanges = new SerialExecutor(task -> threads.execute(() -> forward(task)));
        executor = settings.callbackExecutor;
        isDirect = settings.directCallbacks;
        timeoutNs = settings.requestTimeoutNs;
        connectionListeners = List.copyOf(settings.connectionListeners);
        clusterListeners = List.copyOf(settings.clusterListeners);
        requestListeners = List.copyOf(settings.requestListeners);
    }

    /** Call before the first request. */
    @Initializer
    void attach(Connector connector, Dispatcher dispatcher) {
        reports = dispatcher.budget.newAccount(this);
        queue.attach(connector);
    }

    /** Runs a listener in its turn. */
    @Override
    public void execute(Runnable task) {
        if (hasOwnThreads) {
            queue.execute(() -> forward(task), System.nanoTime() + timeoutNs);
        } else {
            threads.execute(task);
        }
    }

    /** Completes a future in its turn. After a batch of replies, the caller flushes the {@link #queue}. */
    public void complete(ReplyFuture<?> future) {
        if (isDirect) {
            future.run();
        } else if (!((mayRelease(future) || future.isAwaitedByCallback()) && future.wakeWaiter())) {
            enqueue(future);
        }
    }

    /** Even submitting to the application's executor may block or run the task, so no network thread does it. */
    private void enqueue(ReplyFuture<?> future) {
        if (executor == null) {
            future.onQueued();
            queue.add(future);
        } else {
            queue.execute(() -> forward(future), future.deadlineNs());
        }
    }

    private void forward(Runnable task) {
        if (executor == null) {
            task.run();
            return;
        }
        try {
            executor.execute(task);
        } catch (RejectedExecutionException e) {
            task.run(); // a future must complete even if the executor is full or shut down
        }
    }

    /**
     * Whether a thread that waits for this result may take it now. It waits for the callbacks of its own earlier
     * requests, and for request listeners that have fallen far behind, but not for the callbacks of other callers.
     */
    boolean mayRelease(ReplyFuture<?> future) {
        return executor != null || queue.mayRelease() || (future.isCallersOnlyResult() && !reports.isBacklogged(0));
    }

    /** Runs a stream's handler on the calling thread, but not at the same time as other callbacks. */
    void runHandler(Runnable handler) {
        if (isDirect || executor != null) {
            handler.run();
        } else {
            queue.runInTurn(handler, System.nanoTime() + timeoutNs);
        }
    }

    /** Keeps a blocked callback from delaying the queued ones for more than a second. */
    public void hurry() {
        if (!queue.isIdle()) {
            queue.execute(() -> {}, System.nanoTime() + URGENT_NS);
        }
    }

    public CallbackQueue queue() {
        return queue;
    }

    /** For application code that is not ordered with the callbacks. */
    public Executor threads() {
        return threads;
    }

    boolean inCallback() {
        return CallbackThreads.isCurrent() || queue.hasTurn();
    }

    /** Reads the state under the lock, so that concurrent changes are reported in order. */
    synchronized void onConnectionChange(Supplier<ConnectionState> current) {
        ConnectionState next = current.get();
        if (next != state) {
            state = next;
            connectionListeners.forEach(listener -> stateChanges.execute(() -> listener.accept(next)));
        }
    }

    synchronized void onClusterChange(Supplier<ClusterState> current) {
        ClusterState next = current.get();
        if (next != clusterState) {
            clusterState = next;
            clusterListeners.forEach(listener -> stateChanges.execute(() -> listener.accept(next)));
        }
    }

    /** Beyond their share of the memory, listeners miss requests, because no caller waits for them. */
    public void onFinished(Request request, @Nullable SteleException failure) {
        if (requestListeners.isEmpty() || request.is(Trait.UNREPORTED)) {
            return;
        }
        if (!reports.isWithinShare()) {
            if (!hasDroppedReport.getAndSet(true)) {
                System.getLogger(Callbacks.class.getName())
                        .log(
                                System.Logger.Level.WARNING,
                                "the request listeners of the Stele client are too far behind, and miss requests until"
                                        + " they catch up; a listener or a callback is blocked or slow");
            }
            return;
        }
        ErrorCode code = failure == null ? ErrorCode.OK : failure.code();
        long nowNs = scheduler.nanoTime();
        long durationNs = nowNs - request.deadline.startNs();
        String operation = request.body.operation();
        reports.charge(1, 0);
        queue.add(new CallbackQueue.Action(() -> report(operation, code, durationNs), nowNs + timeoutNs));
    }

    private void report(String operation, ErrorCode code, long durationNs) {
        reports.consume(0);
        for (RequestListener listener : requestListeners) {
            CallbackQueue.runLogged(() -> listener.onRequest(operation, code, durationNs));
        }
    }

    /** Waits until all callbacks and listeners have returned, or until the deadline. */
    public void awaitIdle(long deadlineNs) {
        while (!(queue.isIdle() && stateChanges.isIdle()) && deadlineNs - System.nanoTime() > 0) {
            LockSupport.parkNanos(POLL_NS);
        }
    }
}
