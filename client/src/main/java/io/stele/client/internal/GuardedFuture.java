package io.stele.client.internal;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;

/**
 * A future that throws, instead of deadlocking, when the thread that has to complete it waits for it or for one of its
 * stages. Not part of the API.
 */
public final class GuardedFuture<T> extends CompletableFuture<T> {
    private final BooleanSupplier inProducerThread;

    public GuardedFuture(BooleanSupplier inProducerThread) {
        this.inProducerThread = inProducerThread;
    }

    /** The failure of a wait on the calling thread, which is the producer. */
    public static IllegalStateException selfWait() {
        return new IllegalStateException(
                "cannot wait for this result on " + Thread.currentThread().getName()
                        + ", the thread that has to receive it; use thenCompose, or wait on another thread");
    }

    @Override
    public <U> CompletableFuture<U> newIncompleteFuture() {
        return new GuardedFuture<>(inProducerThread);
    }

    @Override
    public T join() {
        check();
        return super.join();
    }

    @Override
    public T get() throws InterruptedException, ExecutionException {
        check();
        return super.get();
    }

    @Override
    public T get(long timeout, TimeUnit unit) throws InterruptedException, ExecutionException, TimeoutException {
        check();
        return super.get(timeout, unit);
    }

    private void check() {
        if (!isDone() && inProducerThread.getAsBoolean()) {
            throw selfWait();
        }
    }
}
