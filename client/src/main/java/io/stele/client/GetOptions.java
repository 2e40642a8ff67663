package io.stele.client;

import io.stele.client.internal.value.GetFields;
import io.stele.client.internal.value.KeyRange;
import io.stele.protocol.codec.SortOrder;
import io.stele.protocol.codec.SortTarget;

/** Options of a get. Immutable: each {@code with} method returns a modified copy. */
public final class GetOptions {
    public static final GetOptions DEFAULT = new GetOptions(new GetFields());

    final GetFields fields;

    private GetOptions(GetFields fields) {
        this.fields = fields;
    }

    private GetOptions withRange(KeyRange value, Bytes rangeEnd) {
        GetFields copy = fields.copy();
        copy.range = value;
        copy.end = rangeEnd;
        return new GetOptions(copy);
    }

    /** Selects all keys that start with the given key. */
    public GetOptions withPrefix() {
        return withRange(KeyRange.PREFIX, Bytes.EMPTY);
    }

    /** Selects the given key and all greater keys. */
    public GetOptions withFromKey() {
        return withRange(KeyRange.FROM, Bytes.EMPTY);
    }

    /** Like {@link #withRange(Bytes)}, for a UTF-8 key. */
    public GetOptions withRange(String rangeEnd) {
        return withRange(Bytes.of(rangeEnd));
    }

    /** Selects the keys from the given key up to, but excluding, {@code rangeEnd}. */
    public GetOptions withRange(Bytes rangeEnd) {
        return withRange(KeyRange.UNTIL, rangeEnd);
    }

    /** Reads at this revision; 0 means the current one. */
    public GetOptions withRevision(long value) {
        GetFields copy = fields.copy();
        copy.revision = value;
        return new GetOptions(copy);
    }

    /** Limits the number of pairs returned; 0 means no limit. */
    public GetOptions withLimit(long value) {
        GetFields copy = fields.copy();
        copy.limit = value;
        return new GetOptions(copy);
    }

    /** What the pairs of a range can be sorted by. */
    public enum SortBy {
        KEY(SortTarget.KEY),
        VERSION(SortTarget.VERSION),
        CREATE_REVISION(SortTarget.CREATE),
        MOD_REVISION(SortTarget.MOD),
        VALUE(SortTarget.VALUE);

        private final SortTarget target;

        SortBy(SortTarget target) {
            this.target = target;
        }
    }

    /** Sorts the pairs by this field, with the lowest first. */
    public GetOptions withAscending(SortBy field) {
        return withSort(field.target, SortOrder.ASCEND);
    }

    /** Sorts the pairs by this field, with the highest first. */
    public GetOptions withDescending(SortBy field) {
        return withSort(field.target, SortOrder.DESCEND);
    }

    /** Like {@link #withAscending} and {@link #withDescending}, in the protocol's types. */
    public GetOptions withSort(SortTarget target, SortOrder order) {
        GetFields copy = fields.copy();
        copy.sortTarget = target;
        copy.sortOrder = order;
        return new GetOptions(copy);
    }

    /** Keeps only pairs whose mod revision is within these inclusive bounds; 0 means no bound. */
    public GetOptions withModRevisions(long min, long max) {
        GetFields copy = fields.copy();
        copy.minModRevision = min;
        copy.maxModRevision = max;
        return new GetOptions(copy);
    }

    /** Keeps only pairs whose create revision is within these inclusive bounds; 0 means no bound. */
    public GetOptions withCreateRevisions(long min, long max) {
        GetFields copy = fields.copy();
        copy.minCreateRevision = min;
        copy.maxCreateRevision = max;
        return new GetOptions(copy);
    }

    /** Returns the pairs with empty values, which saves their transfer. */
    public GetOptions withKeysOnly() {
        GetFields copy = fields.copy();
        copy.keysOnly = true;
        return new GetOptions(copy);
    }

    /** Returns no pairs, only their number in {@link GetResult#count}. */
    public GetOptions withCountOnly() {
        GetFields copy = fields.copy();
        copy.countOnly = true;
        return new GetOptions(copy);
    }

    /**
     * Reads the connected member's state without a quorum check. Faster, but may be stale.
     *
     * <p>It never shows a lower revision than the client had seen when the read began, except on etcd or after a
     * restore. If no reachable member has that revision, it fails with {@code UNAVAILABLE} at its timeout. A new client
     * can still read the older state.
     */
    public GetOptions withSerializable() {
        GetFields copy = fields.copy();
        copy.serializable = true;
        return new GetOptions(copy);
    }

    /**
     * Keeps only the keys whose labels match a Kubernetes label selector, such as {@code app=web,!canary}. The
     * count is then that of the matches. One {@link IndexClient index} must cover the whole range. A selector cannot
     * be used in a transaction, with revision bounds or with another order than ascending keys.
     */
    public GetOptions withSelector(String value) {
        GetFields copy = fields.copy();
        copy.selector = Bytes.of(value);
        return new GetOptions(copy);
    }

    /** Lets a selector query stop at its limit instead of counting the remaining matches. */
    GetOptions withoutCount() {
        GetFields copy = fields.copy();
        copy.skipsCount = true;
        return new GetOptions(copy);
    }
}
