package io.stele.client.internal.request;

import io.stele.client.internal.WithdrawingFuture;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/** A write that acquires something. As with a {@link WithdrawingFuture}, every way of giving up cancels it. */
public abstract class WithdrawingCall<T> extends Call<T> {
    /** Decides between the reply and a stage that is given up. */
    private final WithdrawingFuture<T> outcome = new WithdrawingFuture<>();

    protected WithdrawingCall(ClientCore client, byte[] frame) {
        super(client, frame, true);
        var unused = outcome.whenComplete((result, withdrawal) -> {
            if (withdrawal != null) {
                cancel(false);
            }
        });
    }

    @Override
    public final boolean complete(@Nullable T result) {
        return outcome.complete(Objects.requireNonNull(result)) && super.complete(result);
    }

    @Override
    public final <U> CompletableFuture<U> newIncompleteFuture() {
        return outcome.newIncompleteFuture();
    }

    /** Returns a plain future, so that nothing done to it affects the call. */
    @Override
    public final CompletableFuture<T> copy() {
        return CompletableFuture.completedFuture(null).thenCompose(now -> this);
    }

    @Override
    public final T get() throws InterruptedException, ExecutionException {
        try {
            return super.get();
        } catch (InterruptedException e) {
            return afterInterrupt(e);
        }
    }

    @Override
    public final T get(long timeout, TimeUnit unit) throws InterruptedException, ExecutionException, TimeoutException {
        try {
            return super.get(timeout, unit);
        } catch (InterruptedException e) {
            return afterInterrupt(e);
        } catch (TimeoutException e) {
            if (cancel(false)) {
                throw e;
            }
            return super.get();
        }
    }

    /** A result that has arrived meanwhile is returned, and the interrupt stays set. */
    private T afterInterrupt(InterruptedException interrupt) throws InterruptedException, ExecutionException {
        if (cancel(false)) {
            throw interrupt;
        }
        Thread.currentThread().interrupt();
        return super.get();
    }
}
