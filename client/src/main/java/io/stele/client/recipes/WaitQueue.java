package io.stele.client.recipes;

import io.stele.client.Bytes;
import io.stele.client.ClientView;
import io.stele.client.GetOptions;
import io.stele.client.GetResult;
import io.stele.client.KeyValue;
import io.stele.client.Op;
import io.stele.client.WatchOptions;
import io.stele.protocol.codec.SortOrder;
import io.stele.protocol.codec.SortTarget;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * The order of the contenders for a lock or an election, as in etcd: each has a key under a prefix, and the oldest keys
 * hold. A waiter cannot hold before one of its {@code permits} nearest predecessors has gone, and waits only for
 * those. So a release wakes at most that many waiters.
 *
 * @param permits how many of the oldest keys hold at once
 * @param ignored a key of the same holder that is no obstacle, or null
 */
record WaitQueue(
        ClientView client,
        Bytes prefix,
        int permits,
        @Nullable Bytes ignored) {
    /** A waiter with more predecessors to watch picks their events from one watch on the prefix. */
    private static final int WATCHES_MAX = 4;

    /** The youngest keys ahead of a contender, as of a revision. */
    record Ahead(List<KeyValue> keys, long revision) {}

    WaitQueue(ClientView client, Bytes prefix) {
        this(client, prefix, 1, null);
    }

    /** This queue, for the holder of a key that is in it. */
    WaitQueue ignoring(Bytes key) {
        return new WaitQueue(client, prefix, permits, key);
    }

    /** The start of a contender's key: the prefix and a lease ID in hexadecimal. */
    static Bytes keyOf(Bytes prefix, long leaseId) {
        return prefix.plus(Long.toHexString(leaseId));
    }

    /** The oldest key, or null if the queue is empty. */
    CompletableFuture<@Nullable KeyValue> first() {
        GetOptions options = GetOptions.DEFAULT
                .withPrefix()
                .withSort(SortTarget.CREATE, SortOrder.ASCEND)
                .withLimit(1);
        return client.kv().get(prefix, options).thenApply(GetResult::first);
    }

    /** Completes when the claim's key is placed, and fewer than {@code permits} keys are older. */
    CompletableFuture<Claim> acquire(Attempt attempt, Claim claim) {
        return attempt.own(claim)
                .thenCompose(placed -> awaitTurn(attempt, claim))
                .thenApply(turn -> claim);
    }

    CompletableFuture<Void> awaitTurn(Attempt attempt, Claim claim) {
        return ahead(claim).thenCompose(ahead -> {
            if (ahead.keys.size() < permits) {
                return CompletableFuture.completedFuture(null);
            }
            return attempt.await(() -> departure(ahead)).thenCompose(woken -> awaitTurn(attempt, claim));
        });
    }

    private CompletableFuture<?> departure(Ahead ahead) {
        WatchOptions deletions =
                WatchOptions.DEFAULT.withStartRevision(ahead.revision + 1).withoutPuts();
        List<Bytes> nearest =
                ahead.keys.stream().limit(permits).map(KeyValue::key).toList();
        return permits <= WATCHES_MAX
                ? KeyEvents.any(nearest.stream()
                        .map(key -> KeyEvents.first(client, key, deletions))
                        .toList())
                : KeyEvents.first(
                        client,
                        prefix,
                        deletions.withPrefix(),
                        event -> nearest.contains(event.pair().key()));
    }

    /** Reads the queue and the claim's key at one revision, so a claim whose key has gone never gets its turn. */
    CompletableFuture<Ahead> ahead(Claim claim) {
        GetOptions older = GetOptions.DEFAULT
                .withPrefix()
                .withSort(SortTarget.CREATE, SortOrder.DESCEND)
                .withCreateRevisions(0, claim.revision() - 1)
                .withLimit(permits + (ignored == null ? 0L : 1L))
                .withKeysOnly();
        return client.kv()
                .txn()
                .when(claim.isOwned())
                .then(Op.get(prefix, older))
                .commit()
                .thenApply(result -> {
                    if (!result.succeeded()) {
                        throw claim.onKeyGone();
                    }
                    List<KeyValue> keys = result.get(0).pairs().stream()
                            .filter(pair -> !pair.key().equals(ignored))
                            .toList();
                    return new Ahead(keys, result.header().revision());
                });
    }
}
