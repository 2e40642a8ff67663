package io.stele.client;

import io.stele.client.internal.codec.OperationWriter;
import io.stele.client.internal.codec.ReplyReader;
import io.stele.client.internal.kv.KvCalls;
import io.stele.client.internal.request.Call;
import io.stele.client.internal.request.ClientCore;
import java.time.Duration;
import java.util.Arrays;
import java.util.Collection;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;

/** Reads, writes and transactions. Futures fail with a {@link SteleException}. */
public final class KvClient {
    final KvCalls calls;

    KvClient(KvCalls calls) {
        this.calls = calls;
    }

    /** Returns a client whose results carry {@link Header#timings}. */
    public KvClient timed() {
        return new KvClient(calls.timed());
    }

    /**
     * Returns a client whose calls have this timeout instead of {@link ClientContext#requestTimeout}. It includes
     * retries and the wait under back pressure. For a long result it applies to each chunk. The returned client shares
     * this one's connections, and is cheap enough to create for one call.
     *
     * <p>After the timeout, the status says what the call was waiting for: {@code DEADLINE_EXCEEDED} for its reply or
     * for other updates of the key, {@code UNAVAILABLE} for a connection, a leader or a deduplication session, and
     * {@code RESOURCE_EXHAUSTED} for capacity.
     *
     * @throws IllegalArgumentException unless the timeout is positive
     */
    public KvClient withTimeout(Duration timeout) {
        return new KvClient(calls.with(calls.callOptions.withTimeout(timeout)));
    }

    /** Returns a client for values of one type, with atomic updates. */
    public <T> TypedKv<T> typed(Codec<T> codec) {
        return new TypedKv<>(this, Objects.requireNonNull(codec));
    }

    /** Returns the counter that is stored under this key. */
    public Counter counter(String key) {
        return new Counter(this, Bytes.of(key));
    }

    /** What the enclosing namespaces together put before each key. */
    Bytes prefix() {
        return calls.prefix();
    }

    /** The indexes of the same key space. */
    IndexClient index() {
        return new IndexClient(calls.client, prefix(), calls.callOptions);
    }

    /** Stores the text as UTF-8 without a lease. The future completes when the write is durable. */
    public CompletableFuture<PutResult> put(String key, String value) {
        return put(Bytes.of(key), Bytes.of(value), PutOptions.DEFAULT);
    }

    /** Like {@link #put(Bytes, Bytes)}, for a UTF-8 key. */
    public CompletableFuture<PutResult> put(String key, Bytes value) {
        return put(Bytes.of(key), value);
    }

    /** Stores the value without a lease. The future completes when the write is durable. */
    public CompletableFuture<PutResult> put(Bytes key, Bytes value) {
        return put(key, value, PutOptions.DEFAULT);
    }

    /** Like {@link #put(Bytes, Bytes, PutOptions)}, for a UTF-8 key and value. */
    public CompletableFuture<PutResult> put(String key, String value, PutOptions options) {
        return put(Bytes.of(key), Bytes.of(value), options);
    }

    /** Like {@link #put(Bytes, Bytes, PutOptions)}, for a UTF-8 key. */
    public CompletableFuture<PutResult> put(String key, Bytes value, PutOptions options) {
        return put(Bytes.of(key), value, options);
    }

    /** Stores the value, for example with a lease. The future completes when the write is durable. */
    public CompletableFuture<PutResult> put(Bytes key, Bytes value, PutOptions options) {
        return calls.put(key, value, OperationWriter::deferValue, options, UnaryOperator.identity());
    }

    /** Reads one UTF-8 key linearizably. The result has no pair if the key does not exist. */
    public CompletableFuture<GetResult> get(String key) {
        return get(Bytes.of(key), GetOptions.DEFAULT);
    }

    /** Reads one key linearizably. The result has no pair if the key does not exist. */
    public CompletableFuture<GetResult> get(Bytes key) {
        return get(key, GetOptions.DEFAULT);
    }

    /** Like {@link #get(Bytes, GetOptions)}, for a UTF-8 key. */
    public CompletableFuture<GetResult> get(String key, GetOptions options) {
        return get(Bytes.of(key), options);
    }

    /** Reads a key or a range into memory. For large ranges, see {@link #stream}. */
    public CompletableFuture<GetResult> get(Bytes key, GetOptions options) {
        return calls.get(key, options, UnaryOperator.identity());
    }

    /** Like {@link #page(Bytes, GetOptions)}, for a UTF-8 key. */
    public CompletableFuture<Page> page(String key, GetOptions options) {
        return page(Bytes.of(key), options);
    }

    /**
     * Reads the first page of a range, with or without a selector. The limit is the page size.
     *
     * @throws IllegalArgumentException unless the options have a limit and return pairs in ascending key order
     */
    public CompletableFuture<Page> page(Bytes key, GetOptions options) {
        return Page.first(this, key, options);
    }

    /** Reads the UTF-8 keys at one revision, and leaves out those that do not exist. */
    public CompletableFuture<GetAllResult> getAll(String... keys) {
        return getAll(Arrays.stream(keys).map(Bytes::of).toList());
    }

    /** Reads the keys at one revision, and leaves out those that do not exist. */
    public CompletableFuture<GetAllResult> getAll(Collection<Bytes> keys) {
        return getAll(keys, GetOptions.DEFAULT);
    }

    /**
     * Reads any number of keys at one revision. Up to 128 take one request, unless the server's limits are lower. The
     * timeout covers all requests.
     *
     * @throws IllegalArgumentException if the options have a range or a selector, or only count
     */
    public CompletableFuture<GetAllResult> getAll(Collection<Bytes> keys, GetOptions options) {
        return calls.getAll(keys, options, false);
    }

    /** Like {@link #stream(Bytes, GetOptions, KeyValueHandler)}, for a UTF-8 key. */
    public CompletableFuture<StreamResult> stream(String key, GetOptions options, KeyValueHandler handler) {
        return stream(Bytes.of(key), options, handler);
    }

    /**
     * Passes the pairs of a range to the handler as they arrive, all at one revision. The request is not retried after
     * the first pair. It uses a separate connection, so wait for writes that it should see.
     */
    public CompletableFuture<StreamResult> stream(Bytes key, GetOptions options, KeyValueHandler handler) {
        return calls.stream(key, options, handler);
    }

    /** Deletes one UTF-8 key. A key that does not exist is no error. */
    public CompletableFuture<DeleteResult> delete(String key) {
        return delete(Bytes.of(key), DeleteOptions.DEFAULT);
    }

    /** Deletes one key. A key that does not exist is no error. */
    public CompletableFuture<DeleteResult> delete(Bytes key) {
        return delete(key, DeleteOptions.DEFAULT);
    }

    /** Like {@link #delete(Bytes, DeleteOptions)}, for a UTF-8 key. */
    public CompletableFuture<DeleteResult> delete(String key, DeleteOptions options) {
        return delete(Bytes.of(key), options);
    }

    /** Deletes the key or the range that the options select, at one revision. */
    public CompletableFuture<DeleteResult> delete(Bytes key, DeleteOptions options) {
        return calls.delete(key, options, UnaryOperator.identity());
    }

    /** Starts building a transaction. */
    public Txn txn() {
        return new Txn(this);
    }

    /** Executes a transaction. */
    public CompletableFuture<TxnResult> commit(Op.Txn txn) {
        return calls.commit(txn, UnaryOperator.identity());
    }

    /** Discards the history before this revision. With {@code physical}, completes only when it has been removed. */
    public CompletableFuture<Header> compact(long revision, boolean physical) {
        ClientCore client = calls.client;
        byte[] request = client.writer().compact(revision, physical);
        return client.start(Call.of(client, request, true, ReplyReader::compact), calls.callOptions);
    }
}
