package io.stele.client.recipes;

import io.stele.client.ClientView;
import io.stele.client.internal.Scheduler;
import io.stele.client.internal.Unblocked;
import io.stele.client.internal.WithdrawingFuture;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * One call that acquires something, as a series of {@link Attempt}s. What an attempt has acquired is either delivered
 * to the caller or given back, however the call ends: by a failure, a timeout, a cancellation or the client's closing.
 * A caller that stops waiting for the result cancels it: see {@link WithdrawingFuture}.
 *
 * <p>At the timeout the attempt stops waiting for other clients and withdraws. If the cluster does not answer within
 * the grace period, the result becomes empty anyway, and the withdrawal goes on in the background.
 */
final class Acquisition<R> {
    static final Duration FOREVER = Duration.ofNanos(Long.MAX_VALUE);

    /** For calls that fail when one of their requests does. */
    static final Predicate<Throwable> NO_RETRY = failure -> false;

    private static final long GRACE_NS = TimeUnit.MILLISECONDS.toNanos(250);

    /** The least time that the cluster gets, so that what is free is acquired even with a zero timeout. */
    private static final long BOUND_MIN_NS = TimeUnit.SECONDS.toNanos(1);

    private static final long RETRY_NS = TimeUnit.MILLISECONDS.toNanos(200);

    /** The requests of one attempt. */
    interface Steps<T> extends Function<Attempt, CompletableFuture<T>> {}

    final CompletableFuture<R> result;

    private final ClientView client;
    private final Scheduler scheduler;
    private final Steps<R> steps;
    private final Predicate<Throwable> mayRetry;

    /** The result of a call that has stopped waiting; null if such a call fails. */
    private final @Nullable R empty;

    /** Completes when the last attempt has sent its last request. */
    private final CompletableFuture<Void> over = new CompletableFuture<>();

    private volatile Attempt current;
    private volatile @Nullable Attempt offered;
    private volatile boolean isExpired;

    private Acquisition(
            ClientView client,
            Predicate<Throwable> mayRetry,
            Steps<R> steps,
            @Nullable R empty,
            CompletableFuture<R> result) {
        this.result = result;
        current = new Attempt(result);
        this.client = client;
        this.mayRetry = mayRetry;
        this.steps = steps;
        this.empty = empty;
        scheduler = Internals.scheduler(client);
    }

    /** A call that waits until it succeeds, fails or is cancelled. */
    static <T> Acquisition<T> of(ClientView client, Predicate<Throwable> mayRetry, Steps<T> steps) {
        return new Acquisition<>(client, mayRetry, steps, null, new WithdrawingFuture<>());
    }

    /** Like {@link #of}, for a call that fails when one of its requests does, and completes the given future. */
    static <T> Acquisition<T> into(WithdrawingFuture<T> result, ClientView client, Steps<T> steps) {
        return new Acquisition<>(client, NO_RETRY, steps, null, result);
    }

    /** A call that acquires nothing, and so goes on when a wait for its result times out. */
    static Acquisition<Void> ofNothing(ClientView client, Steps<Void> steps) {
        return new Acquisition<>(client, NO_RETRY, steps, null, new CompletableFuture<>());
    }

    /** A call whose result is empty once it has stopped waiting. */
    static <T> Acquisition<Optional<T>> optional(ClientView client, Predicate<Throwable> mayRetry, Steps<T> steps) {
        return optionalInto(new WithdrawingFuture<>(), client, mayRetry, steps);
    }

    /** Like {@link #optional}, and completes the given future. */
    static <T> Acquisition<Optional<T>> optionalInto(
            WithdrawingFuture<Optional<T>> result, ClientView client, Predicate<Throwable> mayRetry, Steps<T> steps) {
        return new Acquisition<>(
                client, mayRetry, attempt -> steps.apply(attempt).thenApply(Optional::of), Optional.empty(), result);
    }

    /** Fails the call when the session ends. */
    Acquisition<R> during(LeaseSession session) {
        session.failOnEnd(result);
        return this;
    }

    CompletableFuture<R> start(Duration timeout) {
        long timeoutNs = TimeUnit.NANOSECONDS.convert(timeout);
        if (timeoutNs <= Long.MAX_VALUE / 2) {
            scheduler.unlessDone(result, timeoutNs, this::stopWaiting);
            scheduler.unlessDone(result, Math.max(BOUND_MIN_NS, timeoutNs + GRACE_NS), this::giveUp);
        }
        return start();
    }

    CompletableFuture<R> start() {
        var unused = result.whenComplete((value, failure) -> {
            Attempt attempt = current;
            if (attempt != offered) {
                var unusedUndo = attempt.abandon();
            }
        });
        Internals.beforeClose(client, () -> result.completeExceptionally(Failures.clientClosed()), over);
        run();
        return result;
    }

    /** From now on the call takes only what is free. */
    void stopWaiting() {
        isExpired = true;
        current.stopWaiting();
    }

    /** Ends the call at once. */
    void giveUp() {
        current.lastChance.complete(null);
        if (empty == null) {
            result.completeExceptionally(new CompletionException(new CancellationException()));
        } else {
            result.complete(empty);
        }
    }

    private Attempt begin() {
        Attempt attempt = new Attempt(result);
        current = attempt;
        if (isExpired || result.isDone()) {
            attempt.stopWaiting();
        }
        return attempt;
    }

    private void run() {
        Attempt attempt = begin();
        if (result.isDone()) {
            over.complete(null);
            return;
        }
        CompletableFuture<R> sent = CompletableFuture.completedFuture(attempt).thenCompose(first -> {
            Failures.requireOpen(client);
            return Unblocked.call(() -> steps.apply(first));
        });
        CompletableFuture<R> outcome = sent.copy();
        var unusedLoss = attempt.broken.whenComplete((never, failure) -> {
            attempt.lastChance.complete(null);
            outcome.completeExceptionally(failure);
        });
        var unused = outcome.whenComplete((value, failure) -> {
            if (failure == null) {
                deliver(attempt, value);
            } else {
                withdraw(attempt, Failures.cause(failure));
            }
        });
    }

    private void deliver(Attempt attempt, R value) {
        offered = attempt;
        if (!result.complete(value)) {
            var unused = attempt.abandon();
        }
        over.complete(null);
    }

    /** The caller learns of the failure once the key is gone, or at once if the cluster is unavailable. */
    private void withdraw(Attempt attempt, Throwable cause) {
        CompletableFuture<Void> undone = attempt.abandon();
        if (Failures.isUnavailable(cause)) {
            onWithdrawn(cause);
        } else {
            var unused = undone.thenRun(() -> onWithdrawn(cause));
        }
    }

    private void onWithdrawn(Throwable cause) {
        if (client.isClosed()) {
            result.completeExceptionally(Failures.clientClosed());
        } else if (cause instanceof Claim.LostException) {
            scheduler.execute(this::run);
            return;
        } else if (mayRetry.test(cause)) {
            pause();
            return;
        } else if (cause instanceof CancellationException) {
            giveUp();
        } else {
            result.completeExceptionally(cause);
        }
        over.complete(null);
    }

    private void pause() {
        var unused = CompletableFuture.completedFuture(begin())
                .thenCompose(attempt -> attempt.await(() -> scheduler.delay(RETRY_NS)))
                .whenComplete((passed, stopped) -> {
                    if (stopped != null) {
                        giveUp();
                    }
                    run();
                });
    }
}
