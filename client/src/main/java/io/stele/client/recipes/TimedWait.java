package io.stele.client.recipes;

import io.stele.client.ClientView;
import io.stele.client.internal.Background;
import io.stele.client.internal.Unblocked;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * Bounds a whole call of a recipe, whether it waits for other clients or for the cluster. At the timeout the attempt
 * stops waiting and withdraws. If the cluster does not answer within the grace period, the result becomes empty anyway
 * and the attempt cleans up in the background.
 */
final class TimedWait<T> {
    static final Duration FOREVER = Duration.ofNanos(Long.MAX_VALUE);

    private static final long GRACE_NS = TimeUnit.MILLISECONDS.toNanos(250);

    /** The least time that the cluster gets, so that what is free is acquired even with a zero timeout. */
    private static final long BOUND_MIN_NS = TimeUnit.SECONDS.toNanos(1);

    private static final long RETRY_NS = TimeUnit.MILLISECONDS.toNanos(200);

    /** An attempt completes this with what it has acquired, and must give that back if it comes too late. */
    final CompletableFuture<Optional<T>> result = new CompletableFuture<>();

    private final ClientView client;
    private final Function<TimedWait<T>, CompletableFuture<?>> attempt;
    private final Predicate<Throwable> mayRetry;
    private final CompletableFuture<Void> over = new CompletableFuture<>();
    private volatile Runnable stopWaiting = () -> {};
    private volatile boolean isExpired;

    /** @param attempt completes once it has succeeded or cleaned up; a cancellation means that it stopped waiting */
    TimedWait(ClientView client, Function<TimedWait<T>, CompletableFuture<?>> attempt, Predicate<Throwable> mayRetry) {
        this.client = client;
        this.attempt = attempt;
        this.mayRetry = mayRetry;
    }

    CompletableFuture<Optional<T>> start(Duration timeout) {
        long timeoutNs = TimeUnit.NANOSECONDS.convert(timeout);
        var unused = result.whenComplete((value, failure) -> expire());
        client.beforeClose(() -> result.completeExceptionally(Failures.clientClosed()), over);
        if (timeoutNs > Long.MAX_VALUE / 2) {
            run();
            return result;
        }
        Background.unlessDone(result, timeoutNs, this::expire);
        Background.unlessDone(
                result, Math.max(BOUND_MIN_NS, timeoutNs + GRACE_NS), () -> result.complete(Optional.empty()));
        return Unblocked.call(() -> {
            run();
            return result;
        });
    }

    /** Sets how the current attempt is told to stop waiting. */
    void onExpiry(Runnable action) {
        stopWaiting = action;
        if (isExpired) {
            action.run();
        }
    }

    void expire() {
        isExpired = true;
        stopWaiting.run();
    }

    private void run() {
        if (result.isDone()) {
            over.complete(null);
            return;
        }
        var unused = attempt.apply(this).whenComplete((done, failure) -> {
            if (failure != null && client.isClosed()) {
                result.completeExceptionally(Failures.clientClosed());
            } else if (failure != null && !Failures.isCancellation(failure) && !mayRetry.test(failure)) {
                result.completeExceptionally(Failures.cause(failure));
            } else if (failure != null && !isExpired) {
                Background.after(RETRY_NS, this::run);
                return;
            }
            result.complete(Optional.empty());
            over.complete(null);
        });
    }
}
