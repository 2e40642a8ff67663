package io.stele.client;

import io.stele.protocol.codec.SortOrder;
import io.stele.protocol.codec.SortTarget;
import org.jspecify.annotations.Nullable;

/** Options of a get. Immutable: each {@code with} method returns a modified copy. */
public final class GetOptions {
    public static final GetOptions DEFAULT = new GetOptions();

    private KeyRange range = KeyRange.ONE;
    private Bytes end = Bytes.EMPTY;
    private long revision;
    private long limit;
    private SortOrder sortOrder = SortOrder.NONE;
    private SortTarget sortTarget = SortTarget.KEY;
    private long minModRevision;
    private long maxModRevision;
    private long minCreateRevision;
    private long maxCreateRevision;
    private boolean keysOnly;
    private boolean countOnly;
    private boolean serializable;
    private @Nullable Bytes selector;
    private boolean skipsCount;

    private GetOptions() {}

    private GetOptions copy() {
        GetOptions copy = new GetOptions();
        copy.range = range;
        copy.end = end;
        copy.revision = revision;
        copy.limit = limit;
        copy.sortOrder = sortOrder;
        copy.sortTarget = sortTarget;
        copy.minModRevision = minModRevision;
        copy.maxModRevision = maxModRevision;
        copy.minCreateRevision = minCreateRevision;
        copy.maxCreateRevision = maxCreateRevision;
        copy.keysOnly = keysOnly;
        copy.countOnly = countOnly;
        copy.serializable = serializable;
        copy.selector = selector;
        copy.skipsCount = skipsCount;
        return copy;
    }

    private GetOptions withRange(KeyRange value, Bytes rangeEnd) {
        GetOptions copy = copy();
        copy.range = value;
        copy.end = rangeEnd;
        return copy;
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
        GetOptions copy = copy();
        copy.revision = value;
        return copy;
    }

    /** Limits the number of pairs returned; 0 means no limit. */
    public GetOptions withLimit(long value) {
        GetOptions copy = copy();
        copy.limit = value;
        return copy;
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
        GetOptions copy = copy();
        copy.sortTarget = target;
        copy.sortOrder = order;
        return copy;
    }

    /** Keeps only pairs whose mod revision is within these inclusive bounds; 0 means no bound. */
    public GetOptions withModRevisions(long min, long max) {
        GetOptions copy = copy();
        copy.minModRevision = min;
        copy.maxModRevision = max;
        return copy;
    }

    /** Keeps only pairs whose create revision is within these inclusive bounds; 0 means no bound. */
    public GetOptions withCreateRevisions(long min, long max) {
        GetOptions copy = copy();
        copy.minCreateRevision = min;
        copy.maxCreateRevision = max;
        return copy;
    }

    /** Returns the pairs with empty values, which saves their transfer. */
    public GetOptions withKeysOnly() {
        GetOptions copy = copy();
        copy.keysOnly = true;
        return copy;
    }

    /** Returns no pairs, only their number in {@link GetResult#count}. */
    public GetOptions withCountOnly() {
        GetOptions copy = copy();
        copy.countOnly = true;
        return copy;
    }

    /**
     * Reads the connected member's state without a quorum check. Faster, but may be stale.
     *
     * <p>It never shows a lower revision than the client had seen when the read began, except on etcd or after a
     * restore. If no reachable member has that revision, it fails with {@code UNAVAILABLE} at its timeout. A new client
     * can still read the older state.
     */
    public GetOptions withSerializable() {
        GetOptions copy = copy();
        copy.serializable = true;
        return copy;
    }

    /**
     * Keeps only the keys whose labels match a Kubernetes label selector, such as {@code app=web,!canary}. The
     * count is then that of the matches. One {@link IndexClient index} must cover the whole range. A selector cannot
     * be used in a transaction, with revision bounds or with another order than ascending keys.
     */
    public GetOptions withSelector(String value) {
        GetOptions copy = copy();
        copy.selector = Bytes.of(value);
        return copy;
    }

    /** Lets a selector query stop at its limit instead of counting the remaining matches. */
    GetOptions withoutCount() {
        GetOptions copy = copy();
        copy.skipsCount = true;
        return copy;
    }

    /** Null without a selector. */
    @Nullable
    Bytes selector() {
        return selector;
    }

    boolean skipsCount() {
        return skipsCount;
    }

    boolean isInKeyOrder() {
        return sortTarget == SortTarget.KEY && (sortOrder == SortOrder.NONE || sortOrder == SortOrder.ASCEND);
    }

    boolean hasRevisionBounds() {
        return (minModRevision | maxModRevision | minCreateRevision | maxCreateRevision) != 0;
    }

    KeyRange range() {
        return range;
    }

    Bytes end(Bytes key) {
        return range.end(key, end);
    }

    long revision() {
        return revision;
    }

    long limit() {
        return limit;
    }

    SortOrder sortOrder() {
        return sortOrder;
    }

    SortTarget sortTarget() {
        return sortTarget;
    }

    long minModRevision() {
        return minModRevision;
    }

    long maxModRevision() {
        return maxModRevision;
    }

    long minCreateRevision() {
        return minCreateRevision;
    }

    long maxCreateRevision() {
        return maxCreateRevision;
    }

    boolean keysOnly() {
        return keysOnly;
    }

    boolean countOnly() {
        return countOnly;
    }

    boolean serializable() {
        return serializable;
    }
}
