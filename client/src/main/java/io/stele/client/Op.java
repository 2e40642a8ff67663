package io.stele.client;

import java.util.List;

/** One operation of a transaction. */
public sealed interface Op {
    /** See {@link KvClient#put}. */
    record Put(Bytes key, Bytes value, PutOptions options) implements Op {}

    /** See {@link KvClient#get}. */
    record Get(Bytes key, GetOptions options) implements Op {}

    /** See {@link KvClient#delete}. */
    record Delete(Bytes key, DeleteOptions options) implements Op {}

    /** A transaction. When nested, its conditions are evaluated before any operation of the outer one runs. */
    record Txn(List<Compare> compares, List<Op> success, List<Op> failure) implements Op {
        public Txn {
            compares = List.copyOf(compares);
            success = List.copyOf(success);
            failure = List.copyOf(failure);
        }
    }

    static Op put(String key, String value) {
        return put(Bytes.of(key), Bytes.of(value));
    }

    static Op put(Bytes key, Bytes value) {
        return new Put(key, value, PutOptions.DEFAULT);
    }

    static Op put(Bytes key, Bytes value, PutOptions options) {
        return new Put(key, value, options);
    }

    static Op get(String key) {
        return get(Bytes.of(key));
    }

    static Op get(Bytes key) {
        return new Get(key, GetOptions.DEFAULT);
    }

    static Op get(Bytes key, GetOptions options) {
        return new Get(key, options);
    }

    static Op delete(String key) {
        return delete(Bytes.of(key));
    }

    static Op delete(Bytes key) {
        return new Delete(key, DeleteOptions.DEFAULT);
    }

    static Op delete(Bytes key, DeleteOptions options) {
        return new Delete(key, options);
    }

    static Op txn(List<Compare> compares, List<Op> success, List<Op> failure) {
        return new Txn(compares, success, failure);
    }
}
