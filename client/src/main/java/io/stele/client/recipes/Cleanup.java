package io.stele.client.recipes;

import io.stele.client.ClientView;
import io.stele.client.internal.Background;
import io.stele.client.internal.Unblocked;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.function.Supplier;

/** Repeats a request that gives something up, in the background, until it succeeds. A closing client waits for it. */
final class Cleanup<T> {
    private static final long RETRY_NS = TimeUnit.MILLISECONDS.toNanos(300);

    /** The result of the first request. */
    final CompletableFuture<T> first;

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
        first = send(request).copy(); // cancelling a request could keep it from being sent
        client.beforeClose(() -> {}, over);
    }

    private CompletableFuture<T> send(Supplier<CompletableFuture<T>> request) {
        CompletableFuture<T> sent = Unblocked.call(request);
        var unused = sent.whenComplete((result, failure) -> {
            if (failure == null || !mayRetry.test(failure) || client.isClosed()) {
                over.complete(null);
            } else {
                Background.after(RETRY_NS, this::sendAgain);
            }
        });
        return sent;
    }

    private void sendAgain() {
        var unused = send(retry);
    }
}
