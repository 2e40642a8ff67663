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
        /** Keeps unmodifiable copies of the lists. */
        public Txn {
            compares = List.copyOf(compares);
            success = List.copyOf(success);
            failure = List.copyOf(failure);
        }
    }

    /** An operation that stores the text as UTF-8, without a lease. */
    static Op put(String key, String value) {
        return put(Bytes.of(key), Bytes.of(value));
    }

    /** Like {@link #put(Bytes, Bytes)}, for a UTF-8 key. */
    static Op put(String key, Bytes value) {
        return put(Bytes.of(key), value);
    }

    /** An operation that stores the value without a lease. */
    static Op put(Bytes key, Bytes value) {
        return new Put(key, value, PutOptions.DEFAULT);
    }

    /** Like {@link #put(Bytes, Bytes, PutOptions)}, for a UTF-8 key and value. */
    static Op put(String key, String value, PutOptions options) {
        return put(Bytes.of(key), Bytes.of(value), options);
    }

    /** Like {@link #put(Bytes, Bytes, PutOptions)}, for a UTF-8 key. */
    static Op put(String key, Bytes value, PutOptions options) {
        return put(Bytes.of(key), value, options);
    }

    /** An operation that stores the value, for example with a lease. */
    static Op put(Bytes key, Bytes value, PutOptions options) {
        return new Put(key, value, options);
    }

    /** An operation that reads one UTF-8 key, and sees the transaction's earlier writes. */
    static Op get(String key) {
        return get(Bytes.of(key));
    }

    /** An operation that reads one key, and sees the transaction's earlier writes. */
    static Op get(Bytes key) {
        return new Get(key, GetOptions.DEFAULT);
    }

    /** Like {@link #get(Bytes, GetOptions)}, for a UTF-8 key. */
    static Op get(String key, GetOptions options) {
        return get(Bytes.of(key), options);
    }

    /** An operation that reads the key or the range that the options select. They must not have a selector. */
    static Op get(Bytes key, GetOptions options) {
        return new Get(key, options);
    }

    /** An operation that deletes one UTF-8 key, if it exists. */
    static Op delete(String key) {
        return delete(Bytes.of(key));
    }

    /** An operation that deletes one key, if it exists. */
    static Op delete(Bytes key) {
        return new Delete(key, DeleteOptions.DEFAULT);
    }

    /** Like {@link #delete(Bytes, DeleteOptions)}, for a UTF-8 key. */
    static Op delete(String key, DeleteOptions options) {
        return delete(Bytes.of(key), options);
    }

    /** An operation that deletes the key or the range that the options select. */
    static Op delete(Bytes key, DeleteOptions options) {
        return new Delete(key, options);
    }

    /** A nested transaction, which runs {@code success} if all comparisons hold, and otherwise {@code failure}. */
    static Op txn(List<Compare> compares, List<Op> success, List<Op> failure) {
        return new Txn(compares, success, failure);
    }
}
