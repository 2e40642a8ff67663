package io.stele.perf.dev.fencing;

import io.stele.client.Bytes;
import io.stele.client.ClientContext;
import io.stele.client.Op;
import io.stele.client.SteleClient;
import io.stele.client.recipes.Mutex;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/** The two keys that each lock protects. Only one is written with a check of the lock. */
record FencedKeys(SteleClient client, String prefix) {
    /** Generous, because the run does not test speed. */
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    static SteleClient connect(String endpoints) {
        return SteleClient.connect(
                new ClientContext().endpoints(endpoints).followLeader(true).requestTimeout(TIMEOUT));
    }

    Bytes lock(int run) {
        return Bytes.of(prefix + "lock/" + run);
    }

    Bytes guarded(int run) {
        return Bytes.of(prefix + "guarded/" + run);
    }

    Bytes unguarded(int run) {
        return Bytes.of(prefix + "unguarded/" + run);
    }

    /** Writes in a transaction that checks the lock; returns false if the lock is lost. */
    CompletableFuture<Boolean> writeGuarded(int run, Mutex.Held held, Bytes content) {
        return client.kv()
                .txn()
                .when(held.isStillHeld())
                .then(Op.put(guarded(run), content))
                .commit()
                .thenApply(result -> result.succeeded());
    }

    /** Writes without checking the lock. */
    CompletableFuture<Boolean> writeUnguarded(int run, Bytes content) {
        return client.kv().put(unguarded(run), content).thenApply(put -> true);
    }
}
