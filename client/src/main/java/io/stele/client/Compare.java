package io.stele.client;

import io.stele.client.internal.value.KeyRange;
import io.stele.protocol.codec.CompareResult;
import io.stele.protocol.codec.CompareTarget;

/** A condition of a transaction. The numbers of a key that does not exist are 0. */
public record Compare(Bytes key, Bytes end, CompareTarget target, CompareResult result, long number, Bytes value) {

    /** How the key's field must compare with the given one. */
    public enum Relation {
        EQUAL(CompareResult.EQUAL),
        NOT_EQUAL(CompareResult.NOT_EQUAL),
        GREATER(CompareResult.GREATER),
        LESS(CompareResult.LESS);

        private final CompareResult result;

        Relation(CompareResult result) {
            this.result = result;
        }

        CompareResult result() {
            return result;
        }
    }

    /** Like {@link #absent(Bytes)}, for a UTF-8 key. */
    public static Compare absent(String key) {
        return absent(Bytes.of(key));
    }

    /** Holds if the key does not exist. */
    public static Compare absent(Bytes key) {
        return createRevision(key, Relation.EQUAL, 0);
    }

    /** Like {@link #exists(Bytes)}, for a UTF-8 key. */
    public static Compare exists(String key) {
        return exists(Bytes.of(key));
    }

    /** Holds if the key is present, whatever its value. */
    public static Compare exists(Bytes key) {
        return createRevision(key, Relation.GREATER, 0);
    }

    /** Holds if the key has been neither written nor deleted since this pair was read. */
    public static Compare unchanged(KeyValue pair) {
        return modRevision(pair.key(), Relation.EQUAL, pair.modRevision());
    }

    /** Like {@link #version(Bytes, Relation, long)}, for a UTF-8 key. */
    public static Compare version(String key, Relation relation, long version) {
        return version(Bytes.of(key), relation, version);
    }

    /** Compares the number of puts since the key was created, which is 0 if it does not exist. */
    public static Compare version(Bytes key, Relation relation, long version) {
        return version(key, relation.result(), version);
    }

    /** Like {@link #version(Bytes, Relation, long)}, with the protocol's enum. */
    public static Compare version(Bytes key, CompareResult result, long version) {
        return new Compare(key, Bytes.EMPTY, CompareTarget.VERSION, result, version, Bytes.EMPTY);
    }

    /** Like {@link #createRevision(Bytes, Relation, long)}, for a UTF-8 key. */
    public static Compare createRevision(String key, Relation relation, long revision) {
        return createRevision(Bytes.of(key), relation, revision);
    }

    /** Compares the revision that created the key, which is 0 if it does not exist. */
    public static Compare createRevision(Bytes key, Relation relation, long revision) {
        return createRevision(key, relation.result(), revision);
    }

    /** Like {@link #createRevision(Bytes, Relation, long)}, with the protocol's enum. */
    public static Compare createRevision(Bytes key, CompareResult result, long revision) {
        return new Compare(key, Bytes.EMPTY, CompareTarget.CREATE, result, revision, Bytes.EMPTY);
    }

    /** Like {@link #modRevision(Bytes, Relation, long)}, for a UTF-8 key. */
    public static Compare modRevision(String key, Relation relation, long revision) {
        return modRevision(Bytes.of(key), relation, revision);
    }

    /** Compares the revision of the key's last change, which is 0 if it does not exist. */
    public static Compare modRevision(Bytes key, Relation relation, long revision) {
        return modRevision(key, relation.result(), revision);
    }

    /** Like {@link #modRevision(Bytes, Relation, long)}, with the protocol's enum. */
    public static Compare modRevision(Bytes key, CompareResult result, long revision) {
        return new Compare(key, Bytes.EMPTY, CompareTarget.MOD, result, revision, Bytes.EMPTY);
    }

    /** Like {@link #value(Bytes, Relation, Bytes)}, for a UTF-8 key and value. */
    public static Compare value(String key, Relation relation, String value) {
        return value(Bytes.of(key), relation, Bytes.of(value));
    }

    /** Compares the value. Always false if the key does not exist. */
    public static Compare value(Bytes key, Relation relation, Bytes value) {
        return value(key, relation.result(), value);
    }

    /** Like {@link #value(Bytes, Relation, Bytes)}, with the protocol's enum. */
    public static Compare value(Bytes key, CompareResult result, Bytes value) {
        return new Compare(key, Bytes.EMPTY, CompareTarget.VALUE, result, 0, value);
    }

    /** Like {@link #lease(Bytes, Relation, long)}, for a UTF-8 key. */
    public static Compare lease(String key, Relation relation, long leaseId) {
        return lease(Bytes.of(key), relation, leaseId);
    }

    /** Compares the ID of the key's lease, which is 0 if it has none. */
    public static Compare lease(Bytes key, Relation relation, long leaseId) {
        return lease(key, relation.result(), leaseId);
    }

    /** Like {@link #lease(Bytes, Relation, long)}, with the protocol's enum. */
    public static Compare lease(Bytes key, CompareResult result, long leaseId) {
        return new Compare(key, Bytes.EMPTY, CompareTarget.LEASE, result, leaseId, Bytes.EMPTY);
    }

    /** Like {@link #withRange(Bytes)}, for a UTF-8 key. */
    public Compare withRange(String rangeEnd) {
        return withRange(Bytes.of(rangeEnd));
    }

    /** Requires the condition of every key from this key up to, but excluding, {@code rangeEnd}. */
    public Compare withRange(Bytes rangeEnd) {
        return new Compare(key, rangeEnd, target, result, number, value);
    }

    /** Requires the condition of every key that starts with this key. */
    public Compare withPrefix() {
        return new Compare(KeyRange.PREFIX.start(key), key.prefixEnd(), target, result, number, value);
    }
}
