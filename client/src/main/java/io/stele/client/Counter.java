package io.stele.client;

import java.util.concurrent.CompletableFuture;

/**
 * A 64-bit number that many clients change atomically. It is stored in decimal digits, and a missing key counts as 0.
 * Changes have the guarantees of {@link TypedKv#update(Bytes, Object, java.util.function.UnaryOperator)}.
 * A client stores its concurrent additions in one write.
 */
public final class Counter {
    private final KvClient kv;
    private final Bytes key;

    Counter(KvClient kv, Bytes key) {
        this.kv = kv;
        this.key = key;
    }

    /** Reads the current count, which is 0 if the key does not exist. */
    public CompletableFuture<Long> get() {
        return kv.typed(Codec.LONG).get(key).thenApply(number -> number.orElse(0L));
    }

    /** Adds 1, and returns the new value. */
    public CompletableFuture<Long> increment() {
        return add(1);
    }

    /** Returns the new value. Fails with {@link ArithmeticException}, and changes nothing, if it would overflow. */
    public CompletableFuture<Long> add(long delta) {
        return kv.calls.add(key, delta);
    }
}
