package io.stele.client;

import org.jspecify.annotations.Nullable;

/** Options of a watch. Immutable: each {@code with} method returns a modified copy. */
public final class WatchOptions {
    public static final WatchOptions DEFAULT = new WatchOptions();

    private KeyRange range = KeyRange.ONE;
    private Bytes end = Bytes.EMPTY;
    private long startRevision;
    private boolean previous;
    private boolean progressNotify;
    private boolean noPut;
    private boolean noDelete;
    private boolean fragments;
    private boolean nonBlocking;
    private @Nullable Bytes selector;

    private WatchOptions() {}

    private WatchOptions copy() {
        WatchOptions copy = new WatchOptions();
        copy.range = range;
        copy.end = end;
        copy.startRevision = startRevision;
        copy.previous = previous;
        copy.progressNotify = progressNotify;
        copy.noPut = noPut;
        copy.noDelete = noDelete;
        copy.fragments = fragments;
        copy.nonBlocking = nonBlocking;
        copy.selector = selector;
        return copy;
    }

    private WatchOptions withRange(KeyRange value, Bytes rangeEnd) {
        WatchOptions copy = copy();
        copy.range = value;
        copy.end = rangeEnd;
        return copy;
    }

    /** Selects all keys that start with the given key. */
    public WatchOptions withPrefix() {
        return withRange(KeyRange.PREFIX, Bytes.EMPTY);
    }

    /** Selects the given key and all greater keys. */
    public WatchOptions withFromKey() {
        return withRange(KeyRange.FROM, Bytes.EMPTY);
    }

    /** Like {@link #withRange(Bytes)}, for a UTF-8 key. */
    public WatchOptions withRange(String rangeEnd) {
        return withRange(Bytes.of(rangeEnd));
    }

    /** Selects the keys from the given key up to, but excluding, {@code rangeEnd}. */
    public WatchOptions withRange(Bytes rangeEnd) {
        return withRange(KeyRange.UNTIL, rangeEnd);
    }

    /** Starts at this past or future revision; 0 means the next one. */
    public WatchOptions withStartRevision(long value) {
        WatchOptions copy = copy();
        copy.startRevision = value;
        return copy;
    }

    /** Includes the previous pair in each event. */
    public WatchOptions withPrevious() {
        WatchOptions copy = copy();
        copy.previous = true;
        return copy;
    }

    /** Requests periodic progress notifications while the watch is idle. */
    public WatchOptions withProgressNotify() {
        WatchOptions copy = copy();
        copy.progressNotify = true;
        return copy;
    }

    /** Has the server leave out the events of puts, so that only deletions arrive. */
    public WatchOptions withoutPuts() {
        WatchOptions copy = copy();
        copy.noPut = true;
        return copy;
    }

    /** Has the server leave out the events of deletions, so that only puts arrive. */
    public WatchOptions withoutDeletions() {
        WatchOptions copy = copy();
        copy.noDelete = true;
        return copy;
    }

    /** Allows a large revision to be delivered in several batches. See {@link WatchEvents#isFragment}. */
    public WatchOptions withFragments() {
        WatchOptions copy = copy();
        copy.fragments = true;
        return copy;
    }

    /**
     * Promises that the listener never blocks. Such watches, which include those of the recipes, share a separate
     * thread, so other listeners cannot delay them. {@link WatchClient#requestProgress} does not cover them.
     */
    public WatchOptions withNonBlockingListener() {
        WatchOptions copy = copy();
        copy.nonBlocking = true;
        return copy;
    }

    /**
     * Follows only the keys whose labels match a Kubernetes label selector, and reports those that enter and leave the
     * selection; see {@link WatchEvent#selectorChange}. Leaving counts as a deletion. One {@link IndexClient index}
     * must cover the whole range, and the revision before the start revision must not be compacted.
     */
    public WatchOptions withSelector(String value) {
        WatchOptions copy = copy();
        copy.selector = Bytes.of(value);
        return copy;
    }

    /** Null without a selector. */
    @Nullable
    Bytes selector() {
        return selector;
    }

    boolean nonBlocking() {
        return nonBlocking;
    }

    KeyRange range() {
        return range;
    }

    Bytes start(Bytes key) {
        return range.start(key);
    }

    Bytes end(Bytes key) {
        return range.end(key, end);
    }

    long startRevision() {
        return startRevision;
    }

    boolean previous() {
        return previous;
    }

    boolean progressNotify() {
        return progressNotify;
    }

    boolean noPut() {
        return noPut;
    }

    boolean noDelete() {
        return noDelete;
    }

    boolean fragments() {
        return fragments;
    }
}
