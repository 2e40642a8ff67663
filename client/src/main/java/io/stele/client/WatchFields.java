package io.stele.client;

import org.jspecify.annotations.Nullable;

/** The values of a {@link WatchOptions}. They do not change once the options hold them. */
final class WatchFields {
    KeyRange range = KeyRange.ONE;
    Bytes end = Bytes.EMPTY;
    long startRevision;
    boolean previous;
    boolean progressNotify;
    boolean noPut;
    boolean noDelete;
    boolean fragments;
    boolean nonBlocking;

    /** Null without a selector. */
    @Nullable
    Bytes selector;

    WatchFields copy() {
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

    Bytes start(Bytes key) {
        return range.start(key);
    }

    Bytes end(Bytes key) {
        return range.end(key, end);
    }
}
