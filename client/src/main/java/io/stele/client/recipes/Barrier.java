package io.stele.client.recipes;

import io.stele.client.Bytes;
import io.stele.client.ClientView;
import io.stele.client.Compare;
import io.stele.client.Op;
import io.stele.transport.codec.CompareResult;
import java.util.concurrent.CompletableFuture;

/** Blocks any number of waiters until it is released. It has no lease, so it outlives the process that holds it. */
public final class Barrier {
    private final ClientView client;
    private final Bytes key;

    public Barrier(ClientView client, String key) {
        this.client = client;
        this.key = Bytes.of(key);
    }

    /** Raises the barrier. Fails with {@link RecipeException.Reason#HELD} if it is already held. */
    public CompletableFuture<Void> hold() {
        return client.kv()
                .txn()
                .when(Compare.createRevision(key, CompareResult.EQUAL, 0))
                .then(Op.put(key, Bytes.EMPTY))
                .commit()
                .thenAccept(result -> {
                    if (!result.succeeded()) {
                        throw new RecipeException(RecipeException.Reason.HELD);
                    }
                });
    }

    public CompletableFuture<Void> release() {
        return client.kv().delete(key).thenAccept(deleted -> {});
    }

    /** Completes when the barrier is not held. Cancel the future to stop waiting. */
    public CompletableFuture<Void> await() {
        CompletableFuture<Void> result = new CompletableFuture<>();
        await(result);
        return result;
    }

    private void await(CompletableFuture<Void> result) {
        var unused = client.kv()
                .get(key)
                .whenComplete((found, failure) -> {
                    if (failure != null) {
                        result.completeExceptionally(failure);
                    } else if (found.first() == null) {
                        result.complete(null);
                    } else {
                        awaitRelease(found.header().revision() + 1, result);
                    }
                })
                .exceptionally(
                        thrown -> { // the client may have been closed meanwhile
                            result.completeExceptionally(thrown);
                            return null;
                        });
    }

    private void awaitRelease(long revision, CompletableFuture<Void> result) {
        CompletableFuture<Void> released = WaitQueue.awaitDeletion(client, key, revision);
        var unusedEnd = result.whenComplete((done, failure) -> released.cancel(false)); // which also closes its watch
        var unused = released.whenComplete((done, failure) -> {
            if (failure == null) {
                await(result);
            } else {
                result.completeExceptionally(failure);
            }
        });
    }
}
