package io.stele.client;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * Builds an atomic transaction: if all {@code when} conditions hold, it runs the {@code then} operations, else the
 * {@code otherwise} operations.
 */
public final class Txn {
    private final KvClient kv;
    private final List<Compare> compares = new ArrayList<>();
    private final List<Op> success = new ArrayList<>();
    private final List<Op> failure = new ArrayList<>();

    Txn(KvClient kv) {
        this.kv = kv;
    }

    /** Adds comparisons, which must all hold for the operations of {@link #then} to run. */
    public Txn when(Compare... conditions) {
        compares.addAll(List.of(conditions));
        return this;
    }

    /** Adds operations that run, in this order, if all comparisons hold. */
    public Txn then(Op... operations) {
        success.addAll(List.of(operations));
        return this;
    }

    /** Adds operations that run, in this order, if a comparison does not hold. */
    public Txn otherwise(Op... operations) {
        failure.addAll(List.of(operations));
        return this;
    }

    /** Sends the transaction, which is applied atomically. A comparison that does not hold is no error. */
    public CompletableFuture<TxnResult> commit() {
        return kv.commit(new Op.Txn(compares, success, failure));
    }
}
