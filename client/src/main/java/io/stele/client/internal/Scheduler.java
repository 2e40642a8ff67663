package io.stele.client.internal;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * The clock, the randomness and the background threads of a client. Recipes use no others, so a simulation can run them
 * from a seed in virtual time. Tasks run concurrently and in any order, and a task that blocks delays no other.
 */
public interface Scheduler extends Executor {
    /** Like {@link System#nanoTime}. */
    long nanoTime();

    /** Returns a number from {@code origin} up to, but without, {@code bound}. Not for secrets. */
    long random(long origin, long bound);

    /** Runs the task after a delay. Running the result cancels it. */
    Runnable schedule(Runnable task, long delayNs);

    /** Blocks the calling thread for at most this time. */
    void park(long durationNs);

    /** Blocks the calling thread until the future is complete, normally or not. */
    void await(CompletableFuture<?> future) throws InterruptedException;

    /** Blocks the calling thread like {@link CompletableFuture#join}. */
    default <T> T join(CompletableFuture<T> future) {
        return future.join();
    }

    /** Like {@link #await}, but an interrupt only stays set. */
    default void awaitUninterruptibly(CompletableFuture<?> future) {
        boolean wasInterrupted = false;
        while (!future.isDone()) {
            try {
                await(future);
            } catch (InterruptedException e) {
                wasInterrupted = true;
            }
        }
        if (wasInterrupted) {
            Thread.currentThread().interrupt();
        }
    }

    /** Runs the task after a delay. */
    default void after(long delayNs, Runnable task) {
        var unused = schedule(task, delayNs);
    }

    /** Runs the task after a delay, unless the result is complete by then. */
    default void unlessDone(CompletableFuture<?> result, long delayNs, Runnable task) {
        Runnable cancel = schedule(task, delayNs);
        var unused = result.whenComplete((value, failure) -> cancel.run());
    }

    /** Returns a future that completes after a delay. */
    default CompletableFuture<@Nullable Void> delay(long delayNs) {
        CompletableFuture<Void> passed = new CompletableFuture<>();
        unlessDone(passed, delayNs, () -> passed.complete(null));
        return passed;
    }

    /** Completes the future in the background, because its stages may block. */
    default <T> void complete(CompletableFuture<T> future, @Nullable T value) {
        execute(() -> future.complete(value));
    }

    /** Fails the future in the background, because its stages may block. */
    default void fail(CompletableFuture<?> future, Throwable cause) {
        execute(() -> future.completeExceptionally(cause));
    }
}
