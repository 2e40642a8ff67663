package io.stele.client.internal.value;

import io.stele.client.Bytes;
import io.stele.client.WatchOptions;
import org.jspecify.annotations.Nullable;

/** The values of a {@link WatchOptions}. They do not change once the options hold them. */
public final class WatchFields {
    public KeyRange range = KeyRange.ONE;
    public Bytes end = Bytes.EMPTY;
    public long startRevision;
    public boolean previous;
    public boolean progressNotify;
    public boolean noPut;
    public boolean noDelete;
    public boolean fragments;
    public boolean nonBlocking;

    /** Null without a selector. */
    public @Nullable Bytes selector;

    public WatchFields copy() {
        WatchFields copy = new WatchFields();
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

    public Bytes start(Bytes key) {
        return range.start(key);
    }

    public Bytes end(Bytes key) {
        return range.end(key, end);
    }
}
