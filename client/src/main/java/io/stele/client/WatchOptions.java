package io.stele.client;

import io.stele.client.internal.value.KeyRange;
import io.stele.client.internal.value.WatchFields;

/** Options of a watch. Immutable: each {@code with} method returns a modified copy. */
public final class WatchOptions {
    public static final WatchOptions DEFAULT = new WatchOptions(new WatchFields());

    final WatchFields fields;

    private WatchOptions(WatchFields fields) {
        this.fields = fields;
    }

    private WatchOptions withRange(KeyRange value, Bytes rangeEnd) {
        WatchFields copy = fields.copy();
        copy.range = value;
        copy.end = rangeEnd;
        return new WatchOptions(copy);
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
        WatchFields copy = fields.copy();
        copy.startRevision = value;
        return new WatchOptions(copy);
    }

    /** Includes the previous pair in each event. */
    public WatchOptions withPrevious() {
        WatchFields copy = fields.copy();
        copy.previous = true;
        return new WatchOptions(copy);
    }

    /** Requests periodic progress notifications while the watch is idle. */
    public WatchOptions withProgressNotify() {
        WatchFields copy = fields.copy();
        copy.progressNotify = true;
        return new WatchOptions(copy);
    }

    /** Has the server leave out the events of puts, so that only deletions arrive. */
    public WatchOptions withoutPuts() {
        WatchFields copy = fields.copy();
        copy.noPut = true;
        return new WatchOptions(copy);
    }

    /** Has the server leave out the events of deletions, so that only puts arrive. */
    public WatchOptions withoutDeletions() {
        WatchFields copy = fields.copy();
        copy.noDelete = true;
        return new WatchOptions(copy);
    }

    /** Allows a large revision to be delivered in several batches. See {@link WatchEvents#isFragment}. */
    public WatchOptions withFragments() {
        WatchFields copy = fields.copy();
        copy.fragments = true;
        return new WatchOptions(copy);
    }

    /**
     * Promises that the listener never blocks. Such watches, which include those of the recipes, share a separate
     * thread, so other listeners cannot delay them. {@link WatchClient#requestProgress} does not cover them.
     */
    public WatchOptions withNonBlockingListener() {
        WatchFields copy = fields.copy();
        copy.nonBlocking = true;
        return new WatchOptions(copy);
    }

    /**
     * Follows only the keys whose labels match a Kubernetes label selector, and reports those that enter and leave the
     * selection; see {@link WatchEvent#selectorChange}. Leaving counts as a deletion. One {@link IndexClient index}
     * must cover the whole range, and the revision before the start revision must not be compacted.
     */
    public WatchOptions withSelector(String value) {
        WatchFields copy = fields.copy();
        copy.selector = Bytes.of(value);
        return new WatchOptions(copy);
    }
}
