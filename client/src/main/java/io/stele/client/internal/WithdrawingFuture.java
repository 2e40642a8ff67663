package io.stele.client.internal;

import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * The result of a call that acquires something, or a stage of that result. Not part of the API.
 *
 * <p>A caller that stops waiting would never release what the call acquires later. So every way of giving up cancels
 * the call, unless that has completed: a {@code get} that times out or is interrupted, and the completion of a stage
 * from outside, as by {@code cancel} or {@code orTimeout}. The call's producer gives back what {@link #complete}
 * refuses.
 */
public final class WithdrawingFuture<T> extends CompletableFuture<T> {
    /** This future, or the one of which it is a stage. */
    private final WithdrawingFuture<?> call;

    private final Consumer<CompletableFuture<T>> beforeUntimedWait;
    private final Consumer<T> onReceived;

    /** Refuses the result while a stage that was given up runs its own stages. */
    private volatile boolean isGivenUp;

    public WithdrawingFuture() {
        this(future -> {}, result -> {});
    }

    /**
     * Both functions run on a thread that waits for this future itself.
     *
     * @param beforeUntimedWait may fail the call, which has not completed yet
     * @param onReceived gets the result before {@code join} or {@code get} returns it
     */
    public WithdrawingFuture(Consumer<CompletableFuture<T>> beforeUntimedWait, Consumer<T> onReceived) {
        call = this;
        this.beforeUntimedWait = beforeUntimedWait;
        this.onReceived = onReceived;
    }

    private WithdrawingFuture(WithdrawingFuture<?> call) {
        this.call = call;
        beforeUntimedWait = future -> {};
        onReceived = result -> {};
    }

    @Override
    public <U> CompletableFuture<U> newIncompleteFuture() {
        return new WithdrawingFuture<>(call);
    }

    /** Returns a plain future, since the purpose of a copy is that nothing done to it affects the original. */
    @Override
    public CompletableFuture<T> copy() {
        return CompletableFuture.completedFuture(null).thenCompose(now -> this);
    }

    @Override
    public T join() {
        checkUntimedWait();
        return received(super.join());
    }

    @Override
    public T get() throws InterruptedException, ExecutionException {
        checkUntimedWait();
        try {
            return received(super.get());
        } catch (InterruptedException e) {
            return afterInterrupt(e);
        }
    }

    @Override
    public T get(long timeout, TimeUnit unit) throws InterruptedException, ExecutionException, TimeoutException {
        try {
            return received(super.get(timeout, unit));
        } catch (InterruptedException e) {
            return afterInterrupt(e);
        } catch (TimeoutException e) {
            if (call.withdraw() || !isDone()) {
                throw e;
            }
            return super.get();
        }
    }

    private void checkUntimedWait() {
        if (!isDone()) {
            beforeUntimedWait.accept(this);
        }
    }

    private T received(T result) {
        onReceived.accept(result);
        return result;
    }

    /** A result that has arrived meanwhile is returned, and the interrupt stays set. */
    private T afterInterrupt(InterruptedException interrupt) throws InterruptedException, ExecutionException {
        if (call.withdraw() || !isDone()) {
            throw interrupt;
        }
        Thread.currentThread().interrupt();
        return super.get();
    }

    @Override
    public boolean complete(T value) {
        if (isGivenUp) {
            var unused = withdraw();
        }
        return end(() -> super.complete(value));
    }

    @Override
    public boolean completeExceptionally(Throwable cause) {
        return end(() -> super.completeExceptionally(cause));
    }

    @Override
    public boolean cancel(boolean mayInterrupt) {
        return end(() -> super.cancel(mayInterrupt));
    }

    /** A stage is completed before the call is cancelled, or it would fail with that cancellation instead. */
    private boolean end(BooleanSupplier completion) {
        if (equals(call) || isDone()) {
            return completion.getAsBoolean();
        }
        call.isGivenUp = true;
        try {
            return completion.getAsBoolean();
        } finally {
            var unused = call.withdraw();
        }
    }

    /** Returns false if the call had completed. */
    private boolean withdraw() {
        return super.completeExceptionally(new CancellationException(
                "the call was withdrawn, because a wait for it timed out, was interrupted or was cancelled"));
    }
}
