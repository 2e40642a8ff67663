package io.stele.machine.kv;

import io.stele.protocol.MessageSequence;
import io.stele.protocol.codec.CompareDecoder;
import io.stele.protocol.codec.RangeRequestDecoder;
import io.stele.protocol.view.CompareView;
import org.agrona.DirectBuffer;

/** Estimates, before execution, how many keys a transaction's comparisons and ranges may read. */
public final class LookupCount {
    private final KeySpace space;
    private final MessageSequence parts = new MessageSequence();
    private final CompareView compare = new CompareView();
    private final KeyRange range = new KeyRange();
    private final RangeQuery query = new RangeQuery();

    public LookupCount(KeySpace space) {
        this.space = space;
    }

    public long of(DirectBuffer request, int offset, int length) {
        parts.wrap(request, offset, length);
        long count = 0;
        while (parts.next()) {
            switch (parts.templateId()) {
                case CompareDecoder.TEMPLATE_ID -> count += compared();
                case RangeRequestDecoder.TEMPLATE_ID -> count += listed(request);
                default -> {} // reads one key, or contains other operations
            }
        }
        return count;
    }

    private long compared() {
        compare.wrap(parts);
        return space.count(range.wrap(compare.key(), compare.rangeEnd()));
    }

    private long listed(DirectBuffer request) {
        query.wrap(request, parts.bodyOffset(), parts.blockLength(), parts.version());
        boolean isOld = query.revision > 0 && query.revision < space.revision();
        if (isOld && !query.range().isSingleKey()) {
            // At worst a range counts all keys, regardless of its limit, and all keys deleted since its revision.
            return space.count(query.range()) + space.tombstones.entryCount();
        }
        if (query.countOnly && !query.hasFilters()) {
            return 1; // the branches hold the count
        }
        long keys = space.count(query.range());
        boolean stopsEarly = !query.hasFilters() && !query.isSorted();
        return stopsEarly ? Math.min(keys, query.pairLimit) : keys;
    }
}
