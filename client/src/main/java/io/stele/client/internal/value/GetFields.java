package io.stele.client.internal.value;

import io.stele.client.Bytes;
import io.stele.client.GetOptions;
import io.stele.protocol.codec.SortOrder;
import io.stele.protocol.codec.SortTarget;
import org.jspecify.annotations.Nullable;

/** The values of a {@link GetOptions}. They do not change once the options hold them. */
public final class GetFields {
    public KeyRange range = KeyRange.ONE;
    public Bytes end = Bytes.EMPTY;
    public long revision;
    public long limit;
    public SortOrder sortOrder = SortOrder.NONE;
    public SortTarget sortTarget = SortTarget.KEY;
    public long minModRevision;
    public long maxModRevision;
    public long minCreateRevision;
    public long maxCreateRevision;
    public boolean keysOnly;
    public boolean countOnly;
    public boolean serializable;

    /** Null without a selector. */
    public @Nullable Bytes selector;

    /** Lets a selector query stop at its limit instead of counting the remaining matches. */
    public boolean skipsCount;

    public GetFields copy() {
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

    public boolean isInKeyOrder() {
        return sortTarget == SortTarget.KEY && (sortOrder == SortOrder.NONE || sortOrder == SortOrder.ASCEND);
    }

    public boolean hasRevisionBounds() {
        return (minModRevision | maxModRevision | minCreateRevision | maxCreateRevision) != 0;
    }

    public Bytes end(Bytes key) {
        return range.end(key, end);
    }
}
