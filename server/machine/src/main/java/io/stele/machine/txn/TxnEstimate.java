package io.stele.machine.txn;

import io.stele.machine.kv.KeyRange;
import io.stele.machine.kv.KeySpace;
import io.stele.machine.kv.Steps;
import io.stele.machine.range.RangeQuery;
import io.stele.protocol.MessageSequence;
import io.stele.protocol.codec.CompareDecoder;
import io.stele.protocol.codec.CompareTarget;
import io.stele.protocol.codec.RangeRequestDecoder;
import io.stele.protocol.view.CompareView;
import org.agrona.DirectBuffer;

/**
 * Estimates the {@link Steps} of a transaction before it is proposed, from the numbers of keys in the ranges that it
 * compares and reads in any branch. It reads no key, so it takes all keys and values to be short. Single keys count as
 * nothing, because the request's length bounds them.
 */
public final class TxnEstimate {
    private final KeySpace space;
    private final MessageSequence parts = new MessageSequence();
    private final CompareView compare = new CompareView();
    private final KeyRange range = new KeyRange();
    private final RangeQuery query = new RangeQuery();

    public TxnEstimate(KeySpace space) {
        this.space = space;
    }

    /** {@code rangeStepsMax}: what the ranges take before the rest of them is left to the reply's outline. */
    public long of(DirectBuffer request, int offset, int length, long rangeStepsMax) {
        parts.wrap(request, offset, length);
        long compared = 0;
        long listed = 0;
        while (parts.next()) {
            switch (parts.templateId()) {
                case CompareDecoder.TEMPLATE_ID -> compared += compared();
                case RangeRequestDecoder.TEMPLATE_ID -> listed += listed < rangeStepsMax ? listed(request) : 0;
                default -> {} // changes keys, or contains other operations
            }
        }
        return compared + Math.min(listed, rangeStepsMax);
    }

    private long compared() {
        compare.wrap(parts);
        if (range.wrap(compare.key(), compare.rangeEnd()).isSingleKey()) {
            return 0;
        }
        return space.count(range) * (Steps.ofKey(0) + (compare.target() == CompareTarget.VALUE ? Steps.ofValue(0) : 0));
    }

    private long listed(DirectBuffer request) {
        query.wrap(request, parts.bodyOffset(), parts.blockLength(), parts.version());
        if (query.range().isSingleKey()) {
            return 0;
        }
        long keyCount = space.count(query.range());
        // At worst an old range counts all its keys, regardless of its limit, and passes all deleted keys.
        boolean isOld = query.revisionOr(space.revision()) < space.revision();
        return isOld ? keyCount + space.tombstones.entryCount() : query.rowsRead(keyCount);
    }
}
