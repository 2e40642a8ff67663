package io.stele.client.recipes;

import io.stele.client.ClientView;
import io.stele.client.Outcome;
import io.stele.client.SteleException;
import io.stele.client.SteleException.Reason;
import io.stele.protocol.codec.ErrorCode;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.jspecify.annotations.Nullable;

/** Classifies the failures of the futures that recipes compose. */
final class Failures {
    private Failures() {}

    static Throwable cause(Throwable failure) {
        return failure instanceof CompletionException && failure.getCause() != null ? failure.getCause() : failure;
    }

    static boolean isLeaseGone(Throwable failure) {
        return cause(failure) instanceof SteleException e && e.code() == ErrorCode.NOT_FOUND;
    }

    /** Completes the future with the value, or with the failure if there is one. */
    static <T> void settle(CompletableFuture<T> future, @Nullable T value, @Nullable Throwable failure) {
        if (failure == null) {
            future.complete(value);
        } else {
            future.completeExceptionally(cause(failure));
        }
    }

    static String message(Throwable failure) {
        return String.valueOf(cause(failure).getMessage());
    }

    /** Whether a request failed because the cluster was unreachable, without a leader or overloaded. */
    static boolean isUnavailable(Throwable failure) {
        return cause(failure) instanceof SteleException e
                && (e.code() == ErrorCode.UNAVAILABLE
                        || e.code() == ErrorCode.DEADLINE_EXCEEDED
                        || e.code() == ErrorCode.ABORTED
                        || e.reason().isOverload());
    }

    /** Whether the request was refused for its length or its number of operations. */
    static boolean isTooLarge(Throwable failure) {
        return cause(failure) instanceof SteleException e
                && isNotApplied(e)
                && (e.reason() == Reason.REQUEST_TOO_LARGE || e.reason() == Reason.TOO_MANY_OPERATIONS);
    }

    /** Whether the request has had no effect, and never will. Only then may a write without a guard be sent again. */
    static boolean isNotApplied(Throwable failure) {
        return cause(failure) instanceof SteleException e && e.outcome() == Outcome.NOT_APPLIED;
    }

    /** Whether a write has run, but its result is lost. The keys show its effect, and no copy of it can follow. */
    static boolean isResultLost(Throwable failure) {
        return cause(failure) instanceof SteleException e && e.reason() == Reason.RESULT_LOST;
    }

    /** Precedes each request that acquires something: see {@link Internals#beforeClose}. */
    static void requireOpen(ClientView client) {
        if (client.isClosed()) {
            throw clientClosed();
        }
    }

    static SteleException clientClosed() {
        return new SteleException(ErrorCode.CANCELLED, Outcome.NOT_APPLIED, "the client was closed");
    }
}
