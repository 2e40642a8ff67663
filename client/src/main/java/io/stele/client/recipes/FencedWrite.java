package io.stele.client.recipes;

import io.stele.client.ClientView;
import io.stele.client.KvClient;
import io.stele.client.LeaseClient;
import io.stele.client.Op;
import io.stele.client.SteleException;
import io.stele.client.TxnResult;
import io.stele.client.UnknownOutcomeException;
import io.stele.client.internal.Unblocked;
import io.stele.transport.codec.ErrorCode;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/**
 * Sends a write again when its connection breaks, until the request timeout. The client does that by itself only where
 * the server deduplicates writes. Here the caller must make sure that a second copy does no harm, whenever it arrives.
 */
final class FencedWrite<T> {
    private static final long PAUSE_MIN_NS = TimeUnit.MILLISECONDS.toNanos(2);
    private static final int DOUBLINGS_MAX = 6;

    /** One copy of the write. A repeated one may find the effect of an earlier copy. */
    record Copy(KvClient kv, LeaseClient lease, boolean isRepeated) {}

    private final ClientView client;
    private final Function<Copy, CompletableFuture<T>> write;
    private final long deadlineNs;
    private final long restoreCount;
    private int failureCount;

    private FencedWrite(ClientView client, Function<Copy, CompletableFuture<T>> write) {
        this.client = client;
        this.write = write;
        deadlineNs =
                Internals.scheduler(client).nanoTime() + client.requestTimeout().toNanos();
        restoreCount = client.restoreCount();
    }

    static <T> CompletableFuture<T> send(ClientView client, Function<Copy, CompletableFuture<T>> write) {
        FencedWrite<T> fenced = new FencedWrite<>(client, write);
        return write.apply(new Copy(client.kv(), client.lease(), false)).exceptionallyCompose(fenced::repeat);
    }

    /** For a transaction whose result means the same after an earlier copy. */
    static CompletableFuture<TxnResult> commit(ClientView client, Op.Txn txn) {
        return send(client, copy -> copy.kv.commit(txn));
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
                .exceptionallyCompose(failure -> Failures.cause(failure) instanceof SteleException e
                                && !e.isOutcomeUnknown()
                                && !Failures.isLeaseGone(e)
                        ? CompletableFuture.failedFuture(
                                new UnknownOutcomeException(e.code(), e.getMessage() + ", after: " + lost.getMessage()))
                        : repeat(failure));
    }
}
