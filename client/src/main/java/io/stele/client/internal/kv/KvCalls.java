package io.stele.client.internal.kv;

import io.stele.client.Bytes;
import io.stele.client.DeleteOptions;
import io.stele.client.DeleteResult;
import io.stele.client.GetAllResult;
import io.stele.client.GetOptions;
import io.stele.client.GetResult;
import io.stele.client.KeyValue;
import io.stele.client.KeyValueHandler;
import io.stele.client.Op;
import io.stele.client.PutOptions;
import io.stele.client.PutResult;
import io.stele.client.StreamResult;
import io.stele.client.TxnResult;
import io.stele.client.internal.codec.OperationWriter;
import io.stele.client.internal.codec.ReplyReader;
import io.stele.client.internal.request.Call;
import io.stele.client.internal.request.CallOptions;
import io.stele.client.internal.request.ClientCore;
import io.stele.client.internal.request.Request;
import io.stele.client.internal.request.Request.Trait;
import io.stele.protocol.MessageSequence;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** Carries out the calls of a {@code KvClient}, with its timeout and in its namespace. */
public sealed class KvCalls permits NamespacedKv {
    public final ClientCore client;
    public final CallOptions callOptions;
    final UpdateQueues updates;

    /** The keys in one transaction of a {@link GetAll}. It falls when a server refuses that many. */
    final AtomicInteger txnOpsMax;

    private final Supplier<ClientCore> streams;
    private final boolean timed;

    /** The supplier returns the client that carries streamed ranges. */
    public KvCalls(ClientCore client, Supplier<ClientCore> streams) {
        this.client = client;
        this.streams = streams;
        callOptions = CallOptions.DEFAULT;
        timed = false;
        updates = new UpdateQueues();
        txnOpsMax = new AtomicInteger(GetAll.KEYS_MAX);
    }

    /** Creates a view of the same client. */
    KvCalls(KvCalls other) {
        this(other, other.timed, other.callOptions);
    }

    private KvCalls(KvCalls other, boolean timed, CallOptions callOptions) {
        this.timed = timed;
        this.callOptions = callOptions;
        client = other.client;
        streams = other.streams;
        updates = other.updates;
        txnOpsMax = other.txnOpsMax;
    }

    public KvCalls timed() {
        return new KvCalls(this, true, callOptions);
    }

    public KvCalls with(CallOptions options) {
        return new KvCalls(this, timed, options);
    }

    final CompletableFuture<GetResult> get(Bytes key) {
        return get(key, GetOptions.DEFAULT, UnaryOperator.identity());
    }

    final CompletableFuture<TxnResult> commit(Op.Txn txn) {
        return commit(txn, UnaryOperator.identity());
    }

    /** The key with the prefixes of all namespaces. */
    Bytes storedKey(Bytes key) {
        return key;
    }

    /** What the enclosing namespaces together put before each key. */
    public Bytes prefix() {
        return Bytes.EMPTY;
    }

    /** A namespace translates results as they are decoded: a stage would have to wait for other callbacks. */
    public <V> CompletableFuture<PutResult> put(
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
            protected PutResult decode(ReplyReader reader, MessageSequence reply) {
                return translation.apply(reader.put(reply));
            }
        };
        return start(call);
    }

    public <R> CompletableFuture<R> get(Bytes key, GetOptions options, Function<GetResult, R> translation) {
        Request request = client.requests.take();
        request.body.writer().get(key, options);
        Call<R> call = new Call<>(request) {
            private @Nullable List<KeyValue> pairs;

            @Override
            protected void chunk(ReplyReader reader, MessageSequence reply) {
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
            protected R decode(ReplyReader reader, MessageSequence reply) {
                return translation.apply(reader.get(reply, pairs));
            }
        };
        return start(call);
    }

    public CompletableFuture<GetAllResult> getAll(Collection<Bytes> keys, GetOptions options, boolean isBlocking) {
        return new GetAll(client, this, client.resolve(callOptions), List.copyOf(keys), options, isBlocking).start();
    }

    public CompletableFuture<StreamResult> stream(Bytes key, GetOptions options, KeyValueHandler handler) {
        Request request = streams.get().requests.take();
        request.mark(Trait.STREAMED);
        request.body.writer().get(key, options);
        Call<StreamResult> call = new Call<>(request) {
            private boolean isStarted;

            @Override
            protected void chunk(ReplyReader reader, MessageSequence reply) {
                isStarted = true;
                reader.stream(reply, handler);
            }

            @Override
            public boolean restart() {
                return !isStarted;
            }

            @Override
            protected StreamResult decode(ReplyReader reader, MessageSequence reply) {
                return reader.stream(reply, handler);
            }
        };
        return start(call);
    }

    public CompletableFuture<DeleteResult> delete(
            Bytes key, DeleteOptions options, UnaryOperator<DeleteResult> translation) {
        Request request = client.requests.take();
        request.body.writer().op(new Op.Delete(key, options), 1);
        Call<DeleteResult> call = new Call<>(request) {
            @Override
            protected DeleteResult decode(ReplyReader reader, MessageSequence reply) {
                return translation.apply(reader.delete(reply));
            }
        };
        return start(call);
    }

    public CompletableFuture<TxnResult> commit(Op.Txn txn, UnaryOperator<TxnResult> translation) {
        Request request = client.requests.take();
        request.body.writer().op(txn, 1);
        Call<TxnResult> call = new Call<>(request) {
            @Override
            protected TxnResult decode(ReplyReader reader, MessageSequence reply) {
                return translation.apply(reader.txn(reply));
            }
        };
        return start(call);
    }

    public <R> CompletableFuture<R> update(Bytes key, Function<@Nullable KeyValue, Update.Change<R>> function) {
        return new Update<>(client, this, client.resolve(callOptions), key, function).start();
    }

    public CompletableFuture<Long> add(Bytes key, long delta) {
        return Additions.add(client, this, client.resolve(callOptions), key, delta);
    }

    private <R> CompletableFuture<R> start(Call<R> call) {
        Request request = call.request();
        request.body.seal();
        if (timed) {
            request.body.askForTimings();
        }
        return request.client.start(call, callOptions);
    }
}
