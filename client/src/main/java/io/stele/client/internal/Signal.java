package io.stele.client.internal;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/**
 * A future to block on. Not part of the API.
 *
 * <p>A common pool thread that waits for an ordinary future runs other queued tasks meanwhile, and those would inherit
 * the reentrant locks of the waiting task. The JDK does that only for futures whose default executor is that pool.
 */
public final class Signal<T> extends CompletableFuture<T> {
    /** Returns a signal that completes like the future. */
    public static <T> Signal<T> of(CompletableFuture<T> future) {
        Signal<T> signal = new Signal<>();
        var unused = future.handle(
                (value, failure) -> failure == null ? signal.complete(value) : signal.completeExceptionally(failure));
        return signal;
    }

    @Override
    public Executor defaultExecutor() {
        return Background.EXECUTOR;
    }
}
