package io.stele.client;

import io.stele.client.internal.codec.TypedValues;
import io.stele.client.internal.kv.Update;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.UnaryOperator;

/**
 * Reads, writes and atomically updates values of one type. It has the namespace and the timeout of the {@link KvClient}
 * that it came from. Values are never null.
 */
public final class TypedKv<T> {
    private final KvClient kv;
    private final Codec<T> codec;

    TypedKv(KvClient kv, Codec<T> codec) {
        this.kv = kv;
        this.codec = codec;
    }

    /** Reads and decodes the value of a UTF-8 key. The result is empty if the key does not exist. */
    public CompletableFuture<Optional<T>> get(String key) {
        return get(Bytes.of(key));
    }

    /** Reads a value; empty if the key does not exist. */
    public CompletableFuture<Optional<T>> get(Bytes key) {
        return kv.get(key)
                .thenApply(result -> Optional.ofNullable(result.first()).map(this::decode));
    }

    /** Reads and decodes the UTF-8 keys at one revision, and leaves out those that do not exist. */
    public CompletableFuture<Map<String, T>> getAll(String... keys) {
        return kv.getAll(keys).thenApply(result -> decodeAll(result, Bytes::utf8));
    }

    /** Reads the values of many keys at one revision. The map lacks the keys that do not exist. */
    public CompletableFuture<Map<Bytes, T>> getAll(Collection<Bytes> keys) {
        return kv.getAll(keys).thenApply(result -> decodeAll(result, Function.identity()));
    }

    private <K> Map<K, T> decodeAll(GetAllResult result, Function<Bytes, K> keys) {
        Map<K, T> values = new LinkedHashMap<>();
        result.pairs().forEach((key, pair) -> values.put(keys.apply(key), decode(pair)));
        return Collections.unmodifiableMap(values);
    }

    /** Encodes the value, and stores it under a UTF-8 key without a lease. */
    public CompletableFuture<PutResult> put(String key, T value) {
        return put(Bytes.of(key), value, PutOptions.DEFAULT);
    }

    /** Like {@link #put(Bytes, Object, PutOptions)}, for a UTF-8 key. */
    public CompletableFuture<PutResult> put(String key, T value, PutOptions options) {
        return put(Bytes.of(key), value, options);
    }

    /** Encodes and stores the value. If the codec fails, the future fails with a {@link CodecException}. */
    public CompletableFuture<PutResult> put(Bytes key, T value, PutOptions options) {
        try {
            return kv.calls.put(
                    key,
                    value,
                    (writer, same) -> TypedValues.write(codec, key, same, writer),
                    options,
                    UnaryOperator.identity());
        } catch (CodecException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    /** Like {@link #update(Bytes, Object, UnaryOperator)}, for a UTF-8 key. */
    public CompletableFuture<T> update(String key, T initial, UnaryOperator<T> function) {
        return update(Bytes.of(key), initial, function);
    }

    /**
     * Atomically replaces a value with the function's result, and returns that result. The key keeps its lease, and a
     * value that has not changed is not written.
     *
     * <p>The function runs as a callback, and again whenever another client has changed the key first, so it must have
     * no side effects and must not modify {@code initial}. If it throws, the call fails with that exception.
     *
     * <p>The timeout covers all attempts. The update is applied at most once, also by a server that does not
     * deduplicate writes. After an {@link UnknownOutcomeException} or a cancellation it may have been applied, or may
     * still be. After any other failure it was not.
     *
     * @param initial what the function receives if the key does not exist
     */
    public CompletableFuture<T> update(Bytes key, T initial, UnaryOperator<T> function) {
        return kv.calls.update(key, pair -> {
            T next = function.apply(pair == null ? initial : decode(pair));
            return new Update.Change<>(TypedValues.encode(codec, key, next), next);
        });
    }

    /** Like {@link #compute(Bytes, UnaryOperator)}, for a UTF-8 key. */
    public CompletableFuture<Optional<T>> compute(String key, UnaryOperator<Optional<T>> function) {
        return compute(Bytes.of(key), function);
    }

    /**
     * Like {@link #update(Bytes, Object, UnaryOperator)}, but the function receives empty if the key does not exist,
     * and returns empty to delete it.
     */
    public CompletableFuture<Optional<T>> compute(Bytes key, UnaryOperator<Optional<T>> function) {
        return kv.calls.update(key, pair -> {
            Optional<T> next = function.apply(Optional.ofNullable(pair).map(this::decode));
            return new Update.Change<>(
                    next.map(value -> TypedValues.encode(codec, key, value)).orElse(null), next);
        });
    }

    /**
     * Decodes a pair from a range, a watch or a cache.
     *
     * @throws CodecException if the codec rejects the value
     */
    public T decode(KeyValue pair) {
        return TypedValues.decode(codec, pair);
    }
}
