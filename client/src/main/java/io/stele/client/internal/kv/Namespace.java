package io.stele.client.internal.kv;

import io.stele.client.Bytes;
import io.stele.client.Compare;
import io.stele.client.DeleteOptions;
import io.stele.client.DeleteResult;
import io.stele.client.GetOptions;
import io.stele.client.GetResult;
import io.stele.client.KeyValue;
import io.stele.client.Op;
import io.stele.client.OpResult;
import io.stele.client.PutResult;
import io.stele.client.TxnResult;
import io.stele.client.WatchOptions;
import io.stele.client.internal.value.KeyRange;
import io.stele.client.internal.value.Values;
import java.util.ArrayList;
import java.util.List;

/**
 * Adds a prefix to the keys of requests and strips it from results. An open-ended range ends with the prefix, so no key
 * outside the namespace is ever selected.
 */
public record Namespace(Bytes prefix) {
    public Bytes key(Bytes key, KeyRange range) {
        range.checkKey(key.length());
        return prefix.plus(key);
    }

    /** The prefixed range end. An open end, one zero byte, becomes the end of the namespace. */
    private Bytes end(Bytes end) {
        return end.equals(KeyRange.ZERO_BYTE) ? prefix.prefixEnd() : prefix.plus(end);
    }

    GetOptions options(GetOptions options) {
        return switch (Values.fields(options).range) {
            case ONE, PREFIX -> options; // a prefix range derives its end from the key
            case FROM -> options.withRange(prefix.prefixEnd());
            case UNTIL -> options.withRange(end(Values.fields(options).end(Bytes.EMPTY)));
        };
    }

    DeleteOptions options(DeleteOptions options) {
        return switch (Values.fields(options).range()) {
            case ONE, PREFIX -> options;
            case FROM -> options.withRange(prefix.prefixEnd());
            case UNTIL -> options.withRange(end(Values.fields(options).end(Bytes.EMPTY)));
        };
    }

    public WatchOptions options(WatchOptions options) {
        return switch (Values.fields(options).range) {
            case ONE, PREFIX -> options;
            case FROM -> options.withRange(prefix.prefixEnd());
            case UNTIL -> options.withRange(end(Values.fields(options).end(Bytes.EMPTY)));
        };
    }

    Compare compare(Compare compare) {
        Bytes end = compare.end().isEmpty() ? Bytes.EMPTY : end(compare.end());
        return new Compare(
                key(compare.key(), KeyRange.ONE),
                end,
                compare.target(),
                compare.result(),
                compare.number(),
                compare.value());
    }

    Op.Txn txn(Op.Txn txn) {
        List<Compare> compares = new ArrayList<>();
        txn.compares().forEach(compare -> compares.add(compare(compare)));
        return new Op.Txn(compares, ops(txn.success()), ops(txn.failure()));
    }

    private List<Op> ops(List<Op> ops) {
        List<Op> outer = new ArrayList<>();
        ops.forEach(op -> outer.add(op(op)));
        return outer;
    }

    private Op op(Op op) {
        if (op instanceof Op.Put put) {
            return new Op.Put(key(put.key(), KeyRange.ONE), put.value(), put.options());
        }
        if (op instanceof Op.Get get) {
            return new Op.Get(key(get.key(), Values.fields(get.options()).range), options(get.options()));
        }
        if (op instanceof Op.Delete delete) {
            return new Op.Delete(
                    key(delete.key(), Values.fields(delete.options()).range()), options(delete.options()));
        }
        return txn((Op.Txn) op);
    }

    /** Strips the prefix from a pair. */
    public KeyValue without(KeyValue pair) {
        return new KeyValue(
                pair.key().from(prefix.length()),
                pair.value(),
                pair.createRevision(),
                pair.modRevision(),
                pair.version(),
                pair.lease());
    }

    private List<KeyValue> without(List<KeyValue> pairs) {
        List<KeyValue> inner = new ArrayList<>(pairs.size());
        pairs.forEach(pair -> inner.add(without(pair)));
        return inner;
    }

    PutResult without(PutResult result) {
        return new PutResult(result.header(), result.previous() == null ? null : without(result.previous()));
    }

    GetResult without(GetResult result) {
        return new GetResult(result.header(), without(result.pairs()), result.count(), result.more());
    }

    DeleteResult without(DeleteResult result) {
        return new DeleteResult(result.header(), result.deleted(), without(result.previous()));
    }

    TxnResult without(TxnResult result) {
        List<OpResult> inner = new ArrayList<>();
        result.results().forEach(part -> inner.add(withoutPart(part)));
        return new TxnResult(result.header(), result.succeeded(), inner);
    }

    private OpResult withoutPart(OpResult part) {
        if (part instanceof PutResult put) {
            return without(put);
        }
        if (part instanceof GetResult get) {
            return without(get);
        }
        if (part instanceof DeleteResult delete) {
            return without(delete);
        }
        return without((TxnResult) part);
    }
}
