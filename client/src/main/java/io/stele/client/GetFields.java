package io.stele.client;

import io.stele.protocol.codec.SortOrder;
import io.stele.protocol.codec.SortTarget;
import org.jspecify.annotations.Nullable;

/** The values of a {@link GetOptions}. They do not change once the options hold them. */
final class GetFields {
    KeyRange range = KeyRange.ONE;
    Bytes end = Bytes.EMPTY;
    long revision;
    long limit;
    SortOrder sortOrder = SortOrder.NONE;
    SortTarget sortTarget = SortTarget.KEY;
    long minModRevision;
    long maxModRevision;
    long minCreateRevision;
    long maxCreateRevision;
    boolean keysOnly;
    boolean countOnly;
    boolean serializable;

    /** Null without a selector. */
    @Nullable
    Bytes selector;

    /** Lets a selector query stop at its limit instead of counting the remaining matches. */
    boolean skipsCount;

    GetFields copy() {
        GetFields copy = new GetFields();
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

    boolean isInKeyOrder() {
        return sortTarget == SortTarget.KEY && (sortOrder == SortOrder.NONE || sortOrder == SortOrder.ASCEND);
    }

    boolean hasRevisionBounds() {
        return (minModRevision | maxModRevision | minCreateRevision | maxCreateRevision) != 0;
    }

    Bytes end(Bytes key) {
        return range.end(key, end);
    }
}
