package io.stele.machine.range;

import io.stele.machine.kv.KeyRange;
import io.stele.machine.kv.ReplyEncoder;
import io.stele.machine.record.KeyRecord;
import io.stele.protocol.codec.RangeFlagsDecoder;
import io.stele.protocol.codec.RangeRequestDecoder;
import io.stele.protocol.codec.SortOrder;
import io.stele.protocol.codec.SortTarget;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableDirectByteBuffer;
import org.agrona.MutableDirectBuffer;

/** The fields of a RangeRequest, with copies of its two keys, so that it outlives the request. */
public final class RangeQuery {
    private final RangeRequestDecoder decoder = new RangeRequestDecoder();
    private final MutableDirectBuffer buffer = new ExpandableDirectByteBuffer(1024);
    private final KeyRange range = new KeyRange();

    public long correlationId;
    public long revision;
    /** Pairs at most; {@code Long.MAX_VALUE} for any number. */
    long pairLimit;

    long minModRevision;
    long maxModRevision;
    long minCreateRevision;
    long maxCreateRevision;
    short sortOrder;
    private short sortTarget;
    public boolean keysOnly;
    public boolean countOnly;

    /** Decodes the request whose block starts at {@code offset}. */
    public RangeQuery wrap(DirectBuffer request, int bodyOffset, int blockLength, int version) {
        decoder.wrap(request, bodyOffset, blockLength, version);
        correlationId = decoder.correlationId();
        revision = decoder.revision();
        pairLimit = decoder.pairLimit() > 0 ? decoder.pairLimit() : Long.MAX_VALUE;
        minModRevision = decoder.minModRevision();
        maxModRevision = decoder.maxModRevision();
        minCreateRevision = decoder.minCreateRevision();
        maxCreateRevision = decoder.maxCreateRevision();
        sortOrder = decoder.sortOrderRaw();
        sortTarget = decoder.sortTargetRaw();
        RangeFlagsDecoder flags = decoder.flags();
        keysOnly = flags.keysOnly();
        countOnly = flags.countOnly();
        int keyLength = decoder.keyLength();
        decoder.getKey(buffer, 0, keyLength);
        int endLength = decoder.rangeEndLength();
        decoder.getRangeEnd(buffer, keyLength, endLength);
        range.wrap(buffer, 0, keyLength, keyLength, endLength);
        return this;
    }

    /** Becomes a query for all keys of a range, in their order. The range must stay as it is. */
    public void wrapKeys(KeyRange keys, boolean omitsValues) {
        range.wrap(keys.buffer(), keys.keyOffset(), keys.keyLength(), keys.endOffset(), keys.endLength());
        revision = 0;
        pairLimit = Long.MAX_VALUE;
        minModRevision = 0;
        maxModRevision = 0;
        minCreateRevision = 0;
        maxCreateRevision = 0;
        sortOrder = SortOrder.NONE.value();
        sortTarget = SortTarget.KEY.value();
        keysOnly = omitsValues;
        countOnly = false;
    }

    public KeyRange range() {
        return range;
    }

    boolean hasFilters() {
        return minModRevision != 0 || maxModRevision != 0 || minCreateRevision != 0 || maxCreateRevision != 0;
    }

    public boolean accepts(long modRevision, long createRevision) {
        return (maxModRevision == 0 || modRevision <= maxModRevision)
                && (minModRevision == 0 || modRevision >= minModRevision)
                && (maxCreateRevision == 0 || createRevision <= maxCreateRevision)
                && (minCreateRevision == 0 || createRevision >= minCreateRevision);
    }

    /** The revision to read. */
    public long revisionOr(long newest) {
        return revision <= 0 ? newest : revision;
    }

    /** Whether the reply has a pair for this version. */
    boolean wants(KeyRecord version) {
        return !countOnly && accepts(version.modRevision, version.createRevision);
    }

    /** Adds a version of the query's single key to a keys-only reply. */
    void writeKey(KeyRecord version, ReplyEncoder reply) {
        long lease = omitsLease() ? 0 : version.lease;
        reply.keyOnly(
                buffer, 0, range.keyLength(), version.createRevision, version.modRevision, version.version, lease);
    }

    /** Whether the order of the result is another one than that of the keys. */
    boolean isSorted() {
        return sortTarget != SortTarget.KEY.value() || sortOrder == SortOrder.DESCEND.value();
    }

    /**
     * Rows to read before sorting. Without a sort order, etcd applies the limit (plus one row, for {@code more}) before
     * the sort, even if a sort target is set.
     */
    long sortedRowsWanted() {
        boolean limitFirst = sortOrder == SortOrder.NONE.value() && !hasFilters();
        return limitFirst && pairLimit != Long.MAX_VALUE ? pairLimit + 1 : Long.MAX_VALUE;
    }

    /** The rows that it reads at most, at the newest revision, of a range with this many keys. */
    public long rowsRead(long keyCount) {
        if (countOnly) {
            return 0; // the branches hold the count
        }
        return hasFilters() || isSorted() ? keyCount : Math.min(keyCount, pairLimit);
    }

    /** Since etcd 3.7, a keys-only range omits the lease unless it is sorted by value. */
    public boolean omitsLease() {
        return keysOnly && sortTarget != SortTarget.VALUE.value();
    }

    public short sortTarget() {
        return sortTarget;
    }
}
