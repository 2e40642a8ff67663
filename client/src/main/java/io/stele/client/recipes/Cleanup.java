package io.stele.client.recipes;

import io.stele.client.Bytes;
import io.stele.client.ClientView;
import io.stele.client.Compare;
import io.stele.client.Op;
import io.stele.client.internal.Unblocked;
import io.stele.protocol.codec.CompareResult;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Repeats a request that gives something up, in the background, until it succeeds. A closing client waits for it. */
final class Cleanup<T> {
    private static final long RETRY_NS = TimeUnit.MILLISECONDS.toNanos(300);

    /** The result of the first request. If that is also the last, {@link #over} completes before it. */
    final CompletableFuture<T> first = new CompletableFuture<>();

    /** Completes when no further request will be sent. */
    final CompletableFuture<Void> over = new CompletableFuture<>();

    private final ClientView client;
    private final Supplier<CompletableFuture<T>> retry;
    private final Predicate<Throwable> mayRetry;

    Cleanup(ClientView client, Supplier<CompletableFuture<T>> request, Predicate<Throwable> mayRetry) {
        this(client, request, request, mayRetry);
    }

    Cleanup(
            ClientView client,
            Supplier<CompletableFuture<T>> request,
            Supplier<CompletableFuture<T>> retry,
            Predicate<Throwable> mayRetry) {
        this.client = client;
        this.retry = retry;
        this.mayRetry = mayRetry;
        Internals.beforeClose(client, () -> {}, over);
        send(request);
    }

    /** A cleanup that has nothing to do. */
    static <T> Cleanup<T> done(ClientView client, @Nullable T result) {
        return new Cleanup<>(client, () -> CompletableFuture.completedFuture(result), failure -> false);
    }

    /** Deletes a key that no claim of this process owns, unless it has been created anew. */
    static Cleanup<Void> deletion(ClientView client, Bytes key, long revision) {
        long restoreCount = client.restoreCount();
        return new Cleanup<>(
                client,
                () -> deleteIfCreated(client, key, revision),
                failure -> Failures.isUnavailable(failure) && restoreCount == client.restoreCount());
    }

    static CompletableFuture<Void> deleteIfCreated(ClientView client, Bytes key, long revision) {
        List<Compare> isSame = List.of(Compare.createRevision(key, CompareResult.EQUAL, revision));
        return GuardedWrite.commit(client, new Op.Txn(isSame, List.of(Op.delete(key)), List.of()))
                .thenAccept(result -> {});
    }

    private void send(Supplier<CompletableFuture<T>> request) {
        var unused = Unblocked.call(request).whenComplete((result, failure) -> {
            if (failure == null || !mayRetry.test(failure) || client.isClosed()) {
                over.complete(null);
            } else {
                Internals.scheduler(client).after(RETRY_NS, () -> send(retry));
            }
            Failures.settle(first, result, failure);
        });
    }
}
