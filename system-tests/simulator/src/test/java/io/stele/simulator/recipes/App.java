package io.stele.simulator.recipes;

import static io.stele.simulator.recipes.Events.MS;
import static io.stele.simulator.recipes.Events.SECOND;

import io.stele.client.SteleClient;
import io.stele.client.SteleException;
import io.stele.client.UnknownOutcomeException;
import io.stele.client.recipes.LeaderLatch;
import io.stele.client.recipes.LeaseSession;
import io.stele.client.recipes.RecipeException;
import io.stele.protocol.codec.ErrorCode;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import java.util.function.Supplier;

/** An application: several threads that use one client and share one session. */
final class App {
    /** How late a timed call may return: its grace period, or its minimum time, and the start of a thread. */
    private static final long GRACE_NS = 260 * MS;

    private static final long BOUND_MIN_NS = 1010 * MS;

    final Events events;
    final Store store;
    final SimProcess process;
    final SteleClient client;
    final Duration ttl;
    boolean isStopping;
    int threadCount;

    private CompletableFuture<LeaseSession> session;

    App(Events events, Store store, SimProcess process) {
        this.events = events;
        this.store = store;
        this.process = process;
        client = process.client;
        ttl = Duration.ofSeconds(events.oneIn(3) ? 2 : 6);
    }

    /** Starts a thread that repeats the step until the application stops. */
    void repeat(Supplier<CompletableFuture<?>> step) {
        threadCount++;
        next(step);
    }

    private void next(Supplier<CompletableFuture<?>> step) {
        process.after(events.duration(SECOND) + 20 * MS, () -> {
            if (isStopping) {
                threadCount--;
            } else {
                var unused = step.get().whenComplete((done, failure) -> {
                    checkFailure(failure);
                    events.check(
                            client.restoreCount() <= store.restoreCount,
                            "restore",
                            () -> process + " reports a restore that did not happen");
                    next(step);
                });
            }
        });
    }

    void checkFailure(Throwable failure) {
        Throwable cause = cause(failure);
        events.log(() -> process + " has ended a step: " + cause);
        events.check(
                cause == null
                        || (cause instanceof SteleException e && isAllowed(e))
                        || cause instanceof RecipeException
                        || cause instanceof CancellationException,
                "failure",
                () -> "a call failed with " + cause + " at " + cause.getStackTrace()[0]);
    }

    /** A call may fail if its client has closed, its cluster was restored, or a fault has made a request time out. */
    private boolean isAllowed(SteleException e) {
        long timeoutNs = client.requestTimeout().toNanos();
        boolean isTimeout = e.code() == ErrorCode.UNAVAILABLE
                || e.code() == ErrorCode.DEADLINE_EXCEEDED
                || e.getMessage().startsWith("too many requests in flight"); // it has timed out under back pressure
        return client.isClosed()
                || (store.restoreCount > 0 && (isTimeout || e.code() == ErrorCode.ABORTED))
                || (isTimeout && process.wasDisturbed(events.now() - timeoutNs / 2, events.now() - timeoutNs));
    }

    /** Whether this is the unknown outcome that the manual allows a write without a guard after a broken connection. */
    boolean isLostReply(Throwable failure) {
        return cause(failure) instanceof UnknownOutcomeException
                && !process.isExactlyOnce
                && process.wasDisturbed(
                        events.now(), events.now() - client.requestTimeout().toNanos());
    }

    /** For a call that may fail in that way. Its step then ends as if it had been cancelled. */
    <T> CompletableFuture<T> unguarded(CompletableFuture<T> call) {
        return call.exceptionallyCompose(failure ->
                CompletableFuture.failedFuture(isLostReply(failure) ? new CancellationException() : failure));
    }

    /** For a call that is documented to wait through outages. */
    <T> CompletableFuture<T> persistent(CompletableFuture<T> call) {
        var unused = call.whenComplete((done, failure) -> events.check(
                !(cause(failure) instanceof SteleException) || client.isClosed(),
                "failure",
                () -> "a call that waits through outages failed with " + failure));
        return call;
    }

    static Throwable cause(Throwable failure) {
        return failure instanceof CompletionException ? cause(failure.getCause()) : failure;
    }

    /** The session if it is open and live, or null. */
    LeaseSession liveSession() {
        boolean isOpen = session != null && session.isDone() && !session.isCompletedExceptionally();
        return isOpen && session.join().isLive() ? session.join() : null;
    }

    /** Runs a step on the session, and opens a new one if the last has ended. */
    <T> CompletableFuture<T> onSession(Function<LeaseSession, CompletableFuture<T>> step) {
        if (session == null || (session.isDone() && liveSession() == null)) {
            closeSession();
            session = LeaseSession.open(client, ttl.toSeconds());
        }
        return session.thenCompose(open -> step.apply(open).whenComplete((done, failure) -> {
            boolean isExpired =
                    cause(failure) instanceof RecipeException e && e.reason() == RecipeException.Reason.SESSION_EXPIRED;
            events.check(
                    !isExpired
                            || !open.isLive()
                            || !store.isUp()
                            || !store.leases().contains(open.leaseId()),
                    "session",
                    () -> "a call reported the expiry of a live session");
        }));
    }

    void closeSession() {
        if (session != null && !session.cancel(false) && !session.isCompletedExceptionally()) {
            session.join().close();
        }
    }

    /** Gives up one call in four, at any point and in any of the ways that a future offers. */
    <T> CompletableFuture<T> impatient(CompletableFuture<T> call) {
        if (events.oneIn(4)) {
            long patienceNs = events.duration(200 * process.latencyNs);
            process.after(patienceNs, () -> {
                if (!call.isDone()) {
                    giveUp(call, (int) (patienceNs % 8));
                    var unused = call.thenRun(
                            () -> events.check(false, "abandoned", () -> "a call that was given up has succeeded"));
                }
            });
        }
        return call;
    }

    private void giveUp(CompletableFuture<?> call, int way) {
        CompletableFuture<?> awaited = way < 4 ? call : call.thenApply(Optional::ofNullable);
        try {
            switch (way % 4) {
                case 0 -> awaited.cancel(false);
                case 1 -> awaited.completeExceptionally(new CancellationException()); // as orTimeout does
                case 2 -> awaited.get(0, TimeUnit.NANOSECONDS);
                default -> {
                    Thread.currentThread().interrupt();
                    awaited.get();
                }
            }
        } catch (TimeoutException | InterruptedException | ExecutionException e) {
            events.log(() -> process + " has given up a call: " + e);
        }
    }

    /** For a listener to throw. The term must then be over. */
    RuntimeException listenerFailure(LeaderLatch.Term term) {
        events.after(
                0, () -> events.check(!term.isValid(), "listener", () -> "a term outlasts its listener's failure"));
        return new IllegalStateException("the listener has failed");
    }

    /** Makes a call with a timeout, and checks that it returns in time. */
    <T> CompletableFuture<Optional<T>> timed(Function<Duration, CompletableFuture<Optional<T>>> call) {
        long timeoutNs = events.duration(2 * SECOND);
        long startNs = events.now();
        CompletableFuture<Optional<T>> result = impatient(call.apply(Duration.ofNanos(timeoutNs)));
        events.after(
                Math.max(BOUND_MIN_NS, timeoutNs + GRACE_NS),
                () -> events.check(
                        result.isDone() || process.isDead || process.pausedNs > startNs,
                        "timeout",
                        () -> "a call with a timeout of " + timeoutNs / MS + " ms has not returned"));
        return result;
    }

    /** Goes on with what an optional result holds, if anything. */
    static <T> CompletableFuture<Void> ifPresent(
            CompletableFuture<Optional<T>> call, Function<T, CompletableFuture<Void>> use) {
        return call.thenCompose(result -> result.map(use).orElse(CompletableFuture.completedFuture(null)));
    }
}
