package io.stele.client.recipes;

import io.stele.client.Bytes;
import io.stele.client.ClientView;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Blocks any number of waiters until it is released. It has no lease, so it outlives the process that holds it. */
public final class Barrier {
    private final ClientView client;
    private final Bytes key;

    /** Supplies a future that completes when no call on this object so far can still write the key. */
    private final AtomicReference<Supplier<CompletableFuture<Void>>> settled =
            new AtomicReference<>(() -> CompletableFuture.completedFuture(null));

    /** Refers to the barrier that all clients with this key share, without raising it. */
    public Barrier(ClientView client, String key) {
        this.client = client;
        this.key = Bytes.of(key);
    }

    /**
     * Raises the barrier. Fails with {@link RecipeException.Reason#HELD} if it is already held. A call that fails or is
     * given up is undone.
     */
    public CompletableFuture<@Nullable Void> hold() {
        CompletableFuture<Void> earlier = new CompletableFuture<>();
        AtomicReference<CompletableFuture<Void>> last = new AtomicReference<>(earlier);
        Acquisition<Void> call = Acquisition.of(client, Acquisition.NO_RETRY, attempt -> raise(attempt, last));
        var unused = follow(() -> call.result.exceptionallyCompose(failure -> last.get()))
                .thenRun(() -> earlier.complete(null));
        return call.start();
    }

    /** Records how to wait for this call, and returns the wait for the previous one. */
    private CompletableFuture<Void> follow(Supplier<CompletableFuture<Void>> end) {
        return settled.getAndSet(end).get();
    }

    /** {@code last} holds the end of the latest claim, or of the earlier calls. */
    private CompletableFuture<Void> raise(Attempt attempt, AtomicReference<CompletableFuture<Void>> last) {
        Claim claim = Claim.start(ClaimRequest.permanent(
                client,
                key,
                () -> new RecipeException(RecipeException.Reason.HELD),
                Objects.requireNonNull(last.get())));
        last.set(claim.over);
        return attempt.own(claim).thenAccept(raised -> {});
    }

    /** Lowers the barrier, whichever client raised it. If the deletion fails, it is retried in the background. */
    public CompletableFuture<@Nullable Void> release() {
        CompletableFuture<Void> done = new CompletableFuture<>();
        CompletableFuture<Cleanup<Void>> deletion = follow(() -> done)
                .thenCompose(now -> client.kv().get(key))
                .thenApply(found -> found.first() == null
                        ? Cleanup.done(client, null)
                        : Cleanup.deletion(client, key, found.first().createRevision()));
        var unused = deletion.thenCompose(cleanup -> cleanup.over).whenComplete((over, failure) -> done.complete(null));
        return deletion.thenCompose(cleanup -> cleanup.first);
    }

    /** Completes when the barrier is not held. Cancel the future to stop waiting. */
    public CompletableFuture<@Nullable Void> await() {
        return Acquisition.ofNothing(client, this::awaitRelease).start();
    }

    private CompletableFuture<Void> awaitRelease(Attempt attempt) {
        return client.kv().get(key).thenCompose(found -> {
            long next = found.header().revision() + 1;
            return found.first() == null
                    ? CompletableFuture.completedFuture(null)
                    : attempt.await(() -> KeyEvents.deletion(client, key, next))
                            .thenCompose(woken -> awaitRelease(attempt));
        });
    }
}
