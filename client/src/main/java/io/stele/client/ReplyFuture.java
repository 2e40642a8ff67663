package io.stele.client;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;

/**
 * A future whose dependent stages do not run on the network thread that produces its outcome.
 *
 * <p>The network thread stores the outcome, and an executor completes the future. If a thread is blocked in {@code get}
 * or {@code join} and no stage is attached, that thread completes it instead: blocking calls pay for no extra thread
 * switch, and return even when the executor is stuck.
 */
final class ReplyFuture<T> extends CompletableFuture<T> implements Runnable {
    private final BooleanSupplier inProducerThread;
    private T value;
    private Throwable failure;

    /** Publishes {@link #value} and {@link #failure}. */
    private volatile boolean hasOutcome;

    /** Wakes a blocked caller. If the network thread is the one to complete it, the caller completes this future. */
    private volatile CompletableFuture<Void> waiter;

    ReplyFuture(BooleanSupplier inProducerThread) {
        this.inProducerThread = inProducerThread;
    }

    /** Stores the outcome and has the future completed. Returns false if there already was an outcome. */
    boolean settle(T result, Throwable cause, Executor executor) {
        synchronized (this) {
            if (hasOutcome) {
                return false;
            }
            value = result;
            failure = cause;
            hasOutcome = true;
        }
        CompletableFuture<Void> blocked = waiter;
        if (blocked == null || !blocked.complete(null)) {
            executor.execute(this);
        }
        return true;
    }

    boolean isSettled() {
        return hasOutcome || isDone();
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
            run();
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
            throw new IllegalStateException(
                    "cannot wait for this result on " + Thread.currentThread().getName()
                            + ", the thread that has to receive it; use thenCompose, or wait on another thread");
        }
        if (getNumberOfDependents() > 0) {
            return null;
        }
        CompletableFuture<Void> signal = new CompletableFuture<>();
        var unused = handle((result, cause) -> signal.complete(null));
        waiter = signal;
        if (hasOutcome) {
            signal.complete(null);
        }
        return signal;
    }

    private void endWait(CompletableFuture<Void> signal) {
        signal.complete(null); // after a timeout or interrupt, a later outcome goes to the executor
        run();
    }
}
