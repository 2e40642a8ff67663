package io.stele.client.recipes;

import io.stele.client.ClientView;
import io.stele.client.KvClient;
import io.stele.client.LeaseClient;
import io.stele.client.Op;
import io.stele.client.Outcome;
import io.stele.client.SteleException;
import io.stele.client.TxnResult;
import io.stele.client.UnknownOutcomeException;
import io.stele.client.internal.Unblocked;
import io.stele.protocol.codec.ErrorCode;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Sends a write again when its connection breaks, until the request timeout. The client does that by itself only where
 * the server deduplicates writes. Here the caller must make sure that a second copy does no harm, whenever it arrives.
 * A write that is known to be applied is never sent again, even if its reply is lost.
 */
final class GuardedWrite<T> {
    private static final long PAUSE_MIN_NS = TimeUnit.MILLISECONDS.toNanos(2);
    private static final int DOUBLINGS_MAX = 6;

    /** One copy of the write. A repeated one may find the effect of an earlier copy. */
    record Copy(KvClient kv, LeaseClient lease, boolean isRepeated) {}

    private final ClientView client;
    private final Function<Copy, CompletableFuture<T>> write;
    private final long deadlineNs;
    private final long restoreCount;
    private int failureCount;

    private GuardedWrite(ClientView client, Function<Copy, CompletableFuture<T>> write) {
        this.client = client;
        this.write = write;
        deadlineNs =
                Internals.scheduler(client).nanoTime() + client.requestTimeout().toNanos();
        restoreCount = client.restoreCount();
    }

    static <T> CompletableFuture<T> send(ClientView client, Function<Copy, CompletableFuture<T>> write) {
        GuardedWrite<T> guarded = new GuardedWrite<>(client, write);
        return write.apply(new Copy(client.kv(), client.lease(), false)).exceptionallyCompose(guarded::repeat);
    }

    /** For a transaction whose result means the same after an earlier copy. */
    static CompletableFuture<TxnResult> commit(ClientView client, Op.Txn txn) {
        return send(client, copy -> copy.kv.commit(txn));
    }

    /**
     * For a write whose reply holds pairs, which a compaction can remove before a lost reply is repeated. {@code
     * readBack} then gets the result from the keys.
     */
    static <T> CompletableFuture<T> send(
            ClientView client, Function<Copy, CompletableFuture<T>> write, Supplier<CompletableFuture<T>> readBack) {
        long restoreCount = client.restoreCount();
        return send(client, write).exceptionallyCompose(failure -> {
            if (!Failures.isResultLost(failure)) {
                return CompletableFuture.failedFuture(failure);
            }
            return Unblocked.call(readBack).handle((result, unread) -> {
                if (unread != null) {
                    throw unknownAfter(unread, failure);
                }
                if (restoreCount != client.restoreCount()) {
                    throw replyLost();
                }
                return result;
            });
        });
    }

    /** A later request's failure says nothing about the write. Its reason tells an overload from a lasting refusal. */
    private static SteleException unknownAfter(Throwable later, Throwable earlier) {
        String text = Failures.message(later) + ", after: " + Failures.message(earlier);
        return Failures.cause(later) instanceof SteleException e
                ? SteleException.of(e.status(), e.reason(), Outcome.UNKNOWN, text)
                : new UnknownOutcomeException(ErrorCode.INTERNAL, text);
    }

    /** For a transaction that makes its own comparison fail for good. If a repeated one fails, the cause is unknown. */
    static CompletableFuture<TxnResult> commitOnce(ClientView client, Op.Txn txn) {
        return send(
                client,
                copy -> copy.kv.commit(txn).thenApply(result -> {
                    if (copy.isRepeated && !result.succeeded()) {
                        throw replyLost();
                    }
                    return result;
                }));
    }

    static UnknownOutcomeException replyLost() {
        return new UnknownOutcomeException(
                ErrorCode.ABORTED, "the reply to a write was lost, and the keys do not show whether it was applied");
    }

    private CompletableFuture<T> repeat(Throwable failure) {
        if (!(Failures.cause(failure) instanceof UnknownOutcomeException lost)
                || lost.code() != ErrorCode.UNAVAILABLE) {
            return CompletableFuture.failedFuture(failure);
        }
        long pauseNs = Internals.scheduler(client).random(0, PAUSE_MIN_NS << Math.min(failureCount++, DOUBLINGS_MAX));
        // The read waits for a new connection, which shows whether the cluster was restored.
        return Internals.scheduler(client)
                .delay(pauseNs)
                .thenCompose(passed -> Unblocked.call(
                        () -> client.lease().withTimeout(remaining(lost)).timeToLive(0, false)))
                .thenApply(connected -> remaining(lost))
                .exceptionallyCompose(unreachable -> CompletableFuture.failedFuture(lost))
                .thenCompose(timeout -> sendAgain(timeout, lost));
    }

    private Duration remaining(UnknownOutcomeException lost) {
        long remainingNs = deadlineNs - Internals.scheduler(client).nanoTime();
        if (remainingNs <= 0 || restoreCount != client.restoreCount()) {
            throw lost;
        }
        return Duration.ofNanos(remainingNs);
    }

    /** A refusal of this copy says nothing about the earlier one, unless their lease has gone. */
    private CompletableFuture<T> sendAgain(Duration timeout, UnknownOutcomeException lost) {
        Copy copy = new Copy(client.kv().withTimeout(timeout), client.lease().withTimeout(timeout), true);
        return Unblocked.call(() -> write.apply(copy))
                .exceptionallyCompose(failure -> Failures.isNotApplied(failure)
                                && !Failures.isLeaseGone(failure)
                                && !Failures.isResultLost(failure)
                        ? CompletableFuture.failedFuture(unknownAfter(failure, lost))
                        : repeat(failure));
    }
}
