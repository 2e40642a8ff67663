package io.stele.client;

import io.stele.client.internal.GuardedFuture;
import io.stele.client.internal.Signal;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;

/**
 * A future whose dependent stages do not run on the network thread that produces its outcome.
 *
 * <p>The network thread stores the outcome, and the {@link CallbackQueue} completes the future. If a thread is blocked
 * in {@code get} or {@code join} and no stage is attached, that thread completes it instead: blocking calls pay for no
 * extra thread switch, and return even while a callback is blocked or is itself the caller.
 */
class ReplyFuture<T> extends CompletableFuture<T> implements CallbackQueue.Task {
    private final BooleanSupplier inProducerThread;

    private final Callbacks callbacks;

    /** Whether the outcome comes only after a stream handler has had its turn in the queue. */
    private final boolean followsHandler;

    private long deadlineNs;
    private int replyLength;
    private T value;
    private Throwable failure;

    /** Publishes {@link #value} and {@link #failure}. */
    private volatile boolean hasOutcome;

    /** Wakes a blocked caller, which then completes this future. */
    private volatile CompletableFuture<Void> waiter;

    /** Whether the blocked caller is the callback that the queue waits for. */
    private volatile boolean waiterHasTurn;

    ReplyFuture(BooleanSupplier inProducerThread, Callbacks callbacks, boolean followsHandler) {
        this.inProducerThread = inProducerThread;
        this.callbacks = callbacks;
        this.followsHandler = followsHandler;
    }

    /** Stores the outcome without completing the future. Call it once. */
    void settle(T result, Throwable cause, long requestDeadlineNs) {
        value = result;
        failure = cause;
        deadlineNs = requestDeadlineNs;
        hasOutcome = true;
    }

    void addLength(int length) {
        replyLength = (int) Math.min(Integer.MAX_VALUE, (long) replyLength + length);
    }

    @Override
    public int length() {
        return replyLength;
    }

    @Override
    public long deadlineNs() {
        return deadlineNs;
    }

    boolean isAwaitedByCallback() {
        return waiterHasTurn;
    }

    @Override
    public boolean wakeWaiter() {
        CompletableFuture<Void> blocked = waiter;
        return blocked != null && blocked.complete(null);
    }

    /** Completes the future on the calling thread if its outcome is known. */
    @Override
    public void run() {
        if (!hasOutcome) {
            return;
        }
        if (failure == null) {
            complete(value);
        } else {
            completeExceptionally(failure);
        }
    }

    @Override
    public T join() {
        CompletableFuture<Void> signal = beginWait();
        if (signal != null) {
            signal.join();
            endWait(signal);
        }
        return super.join();
    }

    @Override
    public T get() throws InterruptedException, ExecutionException {
        CompletableFuture<Void> signal = beginWait();
        if (signal != null) {
            try {
                signal.get();
            } finally {
                endWait(signal);
            }
        }
        return super.get();
    }

    @Override
    public T get(long timeout, TimeUnit unit) throws InterruptedException, ExecutionException, TimeoutException {
        CompletableFuture<Void> signal = beginWait();
        if (signal != null) {
            try {
                signal.get(timeout, unit);
            } finally {
                endWait(signal);
            }
        }
        return super.get(timeout, unit);
    }

    /** Returns the signal to wait for, or null to wait like any other future. */
    private CompletableFuture<Void> beginWait() {
        if (isDone()) {
            return null;
        }
        if (inProducerThread.getAsBoolean()) {
            throw GuardedFuture.selfWait();
        }
        callbacks.queue().endBatch();
        boolean hasStages = getNumberOfDependents() > 0;
        callbacks.queue().mayAwaitQueue(hasStages || followsHandler);
        if (hasStages) {
            return null;
        }
        CompletableFuture<Void> signal = new Signal<>();
        var unused = handle((result, cause) -> signal.complete(null));
        waiterHasTurn = callbacks.queue().hasTurn();
        waiter = signal;
        if (hasOutcome && (waiterHasTurn || callbacks.mayRelease())) {
            signal.complete(null);
        }
        return signal;
    }

    private void endWait(CompletableFuture<Void> signal) {
        callbacks.queue().mayAwaitQueue(true);
        if (!signal.complete(null)) { // otherwise the wait has timed out, and the queue completes this future
            run();
        }
    }
}
