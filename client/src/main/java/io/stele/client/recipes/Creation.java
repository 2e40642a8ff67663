package io.stele.client.recipes;

import io.stele.client.Bytes;
import io.stele.client.ClientView;
import io.stele.client.Compare;
import io.stele.client.KeyValue;
import io.stele.client.Op;
import io.stele.client.PutOptions;
import io.stele.transport.codec.CompareResult;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** How a {@link Claim} creates its key on its own lease. Revoking that lease must undo or reject all of its writes. */
interface Creation {
    /**
     * The outcome of a creation.
     *
     * @param pair the key as it is in the store
     * @param isRepeated whether a further copy of the write may still arrive
     */
    record Created(KeyValue pair, boolean isRepeated) {}

    CompletableFuture<Created> create(long leaseId);

    /**
     * Writes a key unless it has changed.
     *
     * @param modRevision the key's, or 0 if it must not exist
     * @return the key as it is afterwards, whoever has written it; its pair is null if it does not exist
     */
    static CompletableFuture<Created> put(ClientView client, Bytes key, Bytes value, long leaseId, long modRevision) {
        Op get = Op.get(key); // etcd 3.7 may leave the lease out of a result that has only keys
        Op.Txn txn = new Op.Txn(
                List.of(Compare.modRevision(key, CompareResult.EQUAL, modRevision)),
                List.of(Op.put(key, value, PutOptions.DEFAULT.withLease(leaseId)), get),
                List.of(get));
        return FencedWrite.send(
                client,
                copy -> copy.kv()
                        .commit(txn)
                        .thenApply(result -> new Created(Claim.lastPair(result), copy.isRepeated())));
    }
}
