package io.stele.client.recipes;

import io.stele.client.Bytes;
import io.stele.client.ClientView;
import io.stele.client.Compare;
import io.stele.client.GetOptions;
import io.stele.client.KeyValue;
import io.stele.client.Op;
import io.stele.client.PutOptions;
import io.stele.protocol.codec.CompareResult;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** How a {@link Claim} creates its key on its own lease. Revoking that lease must undo or reject all of its writes. */
interface Creation {
    /**
     * The outcome of a creation.
     *
     * @param pair the key as it is in the store
     * @param isRepeated whether a further copy of the write may still arrive
     */
    record Created(@Nullable KeyValue pair, boolean isRepeated) {}

    CompletableFuture<Created> create(long leaseId);

    /**
     * Writes a key unless it has changed.
     *
     * @param modRevision the key's, or 0 if it must not exist
     * @return the key as it is afterwards, whoever has written it; its pair is null if it does not exist
     */
    static CompletableFuture<Created> put(ClientView client, Bytes key, Bytes value, long leaseId, long modRevision) {
        Op.Txn txn = new Op.Txn(
                List.of(Compare.modRevision(key, CompareResult.EQUAL, modRevision)),
                List.of(
                        Op.put(key, value, PutOptions.DEFAULT.withLease(leaseId)),
                        Op.get(key, GetOptions.DEFAULT.withKeysOnly())), // keeps the reply short enough to be stored
                List.of(Op.get(key)));
        return GuardedWrite.send(
                client,
                copy -> copy.kv().commit(txn).thenApply(result -> {
                    KeyValue pair = Claim.lastPair(result);
                    return new Created(
                            result.succeeded() ? with(Objects.requireNonNull(pair), value, leaseId) : pair,
                            copy.isRepeated());
                }),
                () -> client.kv().get(key).thenApply(found -> new Created(found.first(), true)));
    }

    /** etcd 3.7 may also leave the lease out of a result that has only keys. */
    private static KeyValue with(KeyValue pair, Bytes value, long leaseId) {
        return new KeyValue(pair.key(), value, pair.createRevision(), pair.modRevision(), pair.version(), leaseId);
    }
}
