package io.stele.client.internal.kv;

import io.stele.client.Bytes;
import io.stele.client.DeleteOptions;
import io.stele.client.DeleteResult;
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
import io.stele.client.internal.request.CallOptions;
import io.stele.client.internal.value.KeyRange;
import io.stele.client.internal.value.Values;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.agrona.DirectBuffer;

/** The key-value calls within a namespace. The inherited methods all delegate to the ones overridden here. */
public final class NamespacedKv extends KvCalls {
    private final KvCalls whole;
    private final Namespace namespace;

    public NamespacedKv(KvCalls whole, Namespace namespace) {
        super(whole);
        this.whole = whole;
        this.namespace = namespace;
    }

    @Override
    public KvCalls timed() {
        return new NamespacedKv(whole.timed(), namespace);
    }

    @Override
    public KvCalls with(CallOptions options) {
        return new NamespacedKv(whole.with(options), namespace);
    }

    @Override
    Bytes storedKey(Bytes key) {
        return whole.storedKey(namespace.key(key, KeyRange.ONE));
    }

    @Override
    public Bytes prefix() {
        return whole.prefix().plus(namespace.prefix());
    }

    @Override
    public <V> CompletableFuture<PutResult> put(
            Bytes key,
            V value,
            BiConsumer<OperationWriter, V> encoder,
            PutOptions options,
            UnaryOperator<PutResult> translation) {
        return whole.put(
                namespace.key(key, KeyRange.ONE),
                value,
                encoder,
                options,
                result -> translation.apply(namespace.without(result)));
    }

    @Override
    public <R> CompletableFuture<R> get(Bytes key, GetOptions options, Function<GetResult, R> translation) {
        return whole.get(
                namespace.key(key, Values.fields(options).range),
                namespace.options(options),
                result -> translation.apply(namespace.without(result)));
    }

    @Override
    public CompletableFuture<StreamResult> stream(Bytes key, GetOptions options, KeyValueHandler handler) {
        return whole.stream(
                namespace.key(key, Values.fields(options).range),
                namespace.options(options),
                pair -> handler.onPair(new InnerPair(pair, namespace)));
    }

    private record InnerPair(KeyValueHandler.KeyValueView whole, Namespace namespace)
            implements KeyValueHandler.KeyValueView {
        @Override
        public DirectBuffer buffer() {
            return whole.buffer();
        }

        @Override
        public int keyOffset() {
            return whole.keyOffset() + namespace.prefix().length();
        }

        @Override
        public int keyLength() {
            return whole.keyLength() - namespace.prefix().length();
        }

        @Override
        public int valueOffset() {
            return whole.valueOffset();
        }

        @Override
        public int valueLength() {
            return whole.valueLength();
        }

        @Override
        public long createRevision() {
            return whole.createRevision();
        }

        @Override
        public long modRevision() {
            return whole.modRevision();
        }

        @Override
        public long version() {
            return whole.version();
        }

        @Override
        public long lease() {
            return whole.lease();
        }

        @Override
        public KeyValue copy() {
            return namespace.without(whole.copy());
        }
    }

    @Override
    public CompletableFuture<DeleteResult> delete(
            Bytes key, DeleteOptions options, UnaryOperator<DeleteResult> translation) {
        return whole.delete(
                namespace.key(key, Values.fields(options).range()),
                namespace.options(options),
                result -> translation.apply(namespace.without(result)));
    }

    @Override
    public CompletableFuture<TxnResult> commit(Op.Txn txn, UnaryOperator<TxnResult> translation) {
        return whole.commit(namespace.txn(txn), result -> translation.apply(namespace.without(result)));
    }
}
