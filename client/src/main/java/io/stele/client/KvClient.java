package io.stele.client;

import io.stele.client.Request.Trait;
import io.stele.protocol.MessageSequence;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** Reads, writes and transactions. Futures fail with a {@link SteleException}. */
public sealed class KvClient permits NamespacedKv {
    private final SteleClient client;
    private final CallOptions callOptions;
    private final boolean timed;

    KvClient(SteleClient client) {
        this(client, false, CallOptions.DEFAULT);
    }

    private KvClient(SteleClient client, boolean timed, CallOptions callOptions) {
        this.client = client;
        this.timed = timed;
        this.callOptions = callOptions;
    }

    /** Returns a client whose results carry {@link Header#timings}. */
    public KvClient timed() {
        return new KvClient(client, true, callOptions);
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
        return with(callOptions.withTimeout(timeout));
    }

    /** Returns a client for values of one type, with atomic updates. */
    public <T> TypedKv<T> typed(Codec<T> codec) {
        return new TypedKv<>(this, Objects.requireNonNull(codec));
    }

    /** Returns the counter that is stored under this key. */
    public Counter counter(String key) {
        return new Counter(this, Bytes.of(key));
    }

    KvClient with(CallOptions options) {
        return new KvClient(client, timed, options);
    }

    /** The key with the prefixes of all namespaces. */
    Bytes storedKey(Bytes key) {
        return key;
    }

    /** What the enclosing namespaces together put before each key. */
    Bytes prefix() {
        return Bytes.EMPTY;
    }

    <R> CompletableFuture<R> update(Bytes key, Function<@Nullable KeyValue, Update.Change<R>> function) {
        return new Update<>(client, this, client.resolve(callOptions), key, function).start();
    }

    CompletableFuture<Long> add(Bytes key, long delta) {
        return Additions.add(client, this, client.resolve(callOptions), key, delta);
    }

    /** The indexes of the same key space. */
    IndexClient index() {
        return new IndexClient(client, Bytes.EMPTY, callOptions);
    }

    private <R> CompletableFuture<R> start(Call<R> call) {
        Request request = call.request();
        request.body.seal();
        if (timed) {
            request.body.askForTimings();
        }
        return request.client.start(call, callOptions);
    }

    /** Creates a view that shares the other's connections. */
    KvClient(KvClient other) {
        this(other.client, other.timed, other.callOptions);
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
        return put(key, value, OperationWriter::deferValue, options, UnaryOperator.identity());
    }

    /** A namespace translates results as they are decoded: a stage would have to wait for other callbacks. */
    <V> CompletableFuture<PutResult> put(
            Bytes key,
            V value,
            BiConsumer<OperationWriter, V> encoder,
            PutOptions options,
            UnaryOperator<PutResult> translation) {
        Request request = client.requests.take();
        request.body.writer().beginPut(key, options);
        encoder.accept(request.body.writer(), value);
        Call<PutResult> call = new Call<>(request) {
            @Override
            PutResult decode(ReplyReader reader, MessageSequence reply) {
                return translation.apply(reader.put(reply));
            }
        };
        return start(call);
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
        return get(key, options, UnaryOperator.identity());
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

    <R> CompletableFuture<R> get(Bytes key, GetOptions options, Function<GetResult, R> translation) {
        Request request = client.requests.take();
        request.body.writer().get(key, options);
        Call<R> call = new Call<>(request) {
            private @Nullable List<KeyValue> pairs;

            @Override
            void chunk(ReplyReader reader, MessageSequence reply) {
                if (pairs == null) {
                    pairs = new ArrayList<>();
                }
                reader.chunk(reply, pairs);
            }

            @Override
            public boolean restart() {
                pairs = null;
                return true;
            }

            @Override
            R decode(ReplyReader reader, MessageSequence reply) {
                return translation.apply(reader.get(reply, pairs));
            }
        };
        return start(call);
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
        return getAll(keys, options, false);
    }

    CompletableFuture<GetAllResult> getAll(Collection<Bytes> keys, GetOptions options, boolean isBlocking) {
        return new GetAll(client, this, client.resolve(callOptions), List.copyOf(keys), options, isBlocking).start();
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
        Request request = client.streams().requests.take();
        request.mark(Trait.STREAMED);
        request.body.writer().get(key, options);
        Call<StreamResult> call = new Call<>(request) {
            private boolean isStarted;

            @Override
            void chunk(ReplyReader reader, MessageSequence reply) {
                isStarted = true;
                reader.stream(reply, handler);
            }

            @Override
            public boolean restart() {
                return !isStarted;
            }

            @Override
            StreamResult decode(ReplyReader reader, MessageSequence reply) {
                return reader.stream(reply, handler);
            }
        };
        return start(call);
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
        return delete(key, options, UnaryOperator.identity());
    }

    CompletableFuture<DeleteResult> delete(Bytes key, DeleteOptions options, UnaryOperator<DeleteResult> translation) {
        Request request = client.requests.take();
        request.body.writer().op(new Op.Delete(key, options), 1);
        Call<DeleteResult> call = new Call<>(request) {
            @Override
            DeleteResult decode(ReplyReader reader, MessageSequence reply) {
                return translation.apply(reader.delete(reply));
            }
        };
        return start(call);
    }

    /** Starts building a transaction. */
    public Txn txn() {
        return new Txn(this);
    }

    /** Executes a transaction. */
    public CompletableFuture<TxnResult> commit(Op.Txn txn) {
        return commit(txn, UnaryOperator.identity());
    }

    CompletableFuture<TxnResult> commit(Op.Txn txn, UnaryOperator<TxnResult> translation) {
        Request request = client.requests.take();
        request.body.writer().op(txn, 1);
        Call<TxnResult> call = new Call<>(request) {
            @Override
            TxnResult decode(ReplyReader reader, MessageSequence reply) {
                return translation.apply(reader.txn(reply));
            }
        };
        return start(call);
    }

    /** Discards the history before this revision. With {@code physical}, completes only when it has been removed. */
    public CompletableFuture<Header> compact(long revision, boolean physical) {
        byte[] request = client.writer().compact(revision, physical);
        return client.start(Call.of(client, request, true, ReplyReader::compact), callOptions);
    }
}
