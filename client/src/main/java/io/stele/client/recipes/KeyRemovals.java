package io.stele.client.recipes;

import io.stele.client.Bytes;
import io.stele.client.ClientView;
import io.stele.client.Compare;
import io.stele.client.Op;
import io.stele.client.internal.OrderedWrites;
import io.stele.transport.codec.CompareResult;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Deletes a session's key from a {@link WaitQueue}, and retries in the background while the cluster is unavailable. The
 * session's next acquisition must wait for that: it would adopt the key, and then lose it unnoticed.
 */
final class KeyRemovals {
    private record Target(ClientView sessionClient, Bytes key) {}

    /** Static, because a {@link Mutex.Held} does not know its session. An entry lasts only as long as its removals. */
    private static final Map<Target, CompletableFuture<Void>> PENDING = new ConcurrentHashMap<>();

    private KeyRemovals() {}

    /** Completes when no removal that has begun can still delete the key. */
    static CompletableFuture<Void> finished(LeaseSession session, Bytes key) {
        return PENDING.getOrDefault(new Target(session.client(), key), CompletableFuture.completedFuture(null));
    }

    /** Gives up one acquisition, whose key is in the namespace of {@code client}. Returns the first try's result. */
    static CompletableFuture<Void> release(ClientView sessionClient, ClientView client, Bytes key, long revision) {
        long restoreCount = client.restoreCount();
        Cleanup<Void> removal = new Cleanup<>(
                client,
                () -> deleteIfCreated(client, key, revision),
                failure -> Failures.isUnavailable(failure) && restoreCount == client.restoreCount());
        return register(new Target(sessionClient, key), removal);
    }

    /** Deletes the key whatever its revision. Returns the first try's result. */
    static CompletableFuture<Void> delete(LeaseSession session, Bytes key) {
        return deleteAfter(CompletableFuture.completedFuture(null), session, key);
    }

    static CompletableFuture<Void> deleteAfter(CompletableFuture<?> start, LeaseSession session, Bytes key) {
        ClientView client = session.client();
        OrderedWrites tries = new OrderedWrites();
        Cleanup<Void> removal = new Cleanup<>(
                client,
                () -> start.thenCompose(now -> tries.next(() -> client.kv().delete(key)))
                        .thenAccept(result -> {}),
                failure -> Failures.isUnavailable(failure) && session.isLive());
        var unused = removal.over.thenRun(tries::end);
        return register(new Target(client, key), removal);
    }

    private static CompletableFuture<Void> register(Target target, Cleanup<Void> removal) {
        CompletableFuture<Void> all = PENDING.merge(target, removal.over, CompletableFuture::allOf);
        var unused = all.thenRun(() -> PENDING.remove(target, all));
        return removal.first;
    }

    /** Deletes the key only if it has this create revision, because a session uses the same key for each attempt. */
    static CompletableFuture<Void> deleteIfCreated(ClientView client, Bytes key, long revision) {
        return client.kv()
                .txn()
                .when(Compare.createRevision(key, CompareResult.EQUAL, revision))
                .then(Op.delete(key))
                .commit()
                .thenAccept(result -> {});
    }
}
