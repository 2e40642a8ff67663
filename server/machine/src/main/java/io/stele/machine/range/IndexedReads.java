package io.stele.machine.range;

import io.stele.index.KeyIndex;
import io.stele.machine.kv.KeySpace;
import io.stele.machine.kv.ReplyEncoder;
import io.stele.machine.record.MachineLimits;
import io.stele.protocol.MalformedMessageException;
import io.stele.protocol.MessageSequence;
import io.stele.protocol.codec.RangeRequestDecoder;
import io.stele.protocol.codec.SortOrder;
import io.stele.protocol.codec.SortTarget;
import io.stele.protocol.codec.TxnRequestDecoder;
import org.agrona.DirectBuffer;

/**
 * Answers point reads from the key index, while the node thread goes on applying. Each thread has its own instance for
 * each state. It touches no tree, and checks no permission.
 *
 * <p>A point read is a valid range of a single key, or a transaction of nothing but such ranges.
 */
public final class IndexedReads {
    private final KeySpace space;
    private final MachineLimits limits;
    private final IndexLookup lookup;
    private final MessageSequence sequence = new MessageSequence();
    private final RangeRequestDecoder range = new RangeRequestDecoder();
    private final TxnRequestDecoder txn = new TxnRequestDecoder();
    private final RangeQuery query = new RangeQuery();

    /** On any thread. */
    public IndexedReads(KeySpace space, MachineLimits limits) {
        this.space = space;
        this.limits = limits;
        lookup = new IndexLookup(space);
    }

    /** Whether the request is a point read of keys that the index can hold. Looks nothing up. */
    public boolean isPointRead(DirectBuffer request, int offset, int length) {
        try {
            return length <= limits.requestLengthMax()
                    && sequence.wrap(request, offset, length).next()
                    && (isTxn() ? hasOnlySingleKeys() : isSingleKey())
                    && sequence.position() == sequence.limit();
        } catch (MalformedMessageException e) {
            return false; // the node refuses it
        }
    }

    /**
     * Writes the reply that the node gave when {@code revision} was its newest, of at most 128 KiB. The node must have
     * published that revision of this state before the call. Returns false, and leaves the reply as it was, if the
     * request must go to the node.
     */
    public boolean read(DirectBuffer request, int offset, int length, long revision, ReplyEncoder reply) {
        if (!isPointRead(request, offset, length)) {
            return false;
        }
        int start = reply.length();
        int end = start + Math.min(limits.wholeReplyLength(), MachineLimits.SLICE_LENGTH);
        sequence.first(request, offset, length);
        boolean isAnswered = isTxn() ? readTxn(revision, end, reply) : readKey(revision, false, end, reply);
        if (!isAnswered) {
            reply.cancel(start);
        }
        return isAnswered;
    }

    private boolean readTxn(long revision, int end, ReplyEncoder reply) {
        int at = reply.beginTxn(txn.correlationId(), false, true, txn.successCount());
        while (sequence.next()) {
            if (!readKey(revision, true, end, reply)) {
                return false;
            }
        }
        reply.endTxn(at, revision);
        return true;
    }

    private boolean readKey(long newest, boolean isNested, int end, ReplyEncoder reply) {
        query.wrap(sequence.buffer(), sequence.bodyOffset(), sequence.blockLength(), sequence.version());
        if (query.revision != 0 && (query.revision > newest || query.revision < space.sharedCompactRevision())) {
            return false;
        }
        int at = reply.beginRange(isNested ? 0 : query.correlationId, newest, isNested);
        return lookup.answer(query, query.revisionOr(newest), at, end, reply) && reply.length() < end;
    }

    private boolean isTxn() {
        return sequence.templateId() == TxnRequestDecoder.TEMPLATE_ID;
    }

    private boolean hasOnlySingleKeys() {
        long count = sequence.decode(txn).successCount();
        if (count == 0 || count > limits.txnOperationsMax() || txn.compareCount() > 0 || txn.failureCount() > 0) {
            return false;
        }
        for (long i = 0; i < count; i++) {
            if (!sequence.next() || !isSingleKey()) {
                return false;
            }
        }
        return true;
    }

    private boolean isSingleKey() {
        if (sequence.templateId() != RangeRequestDecoder.TEMPLATE_ID) {
            return false;
        }
        int keyLength = sequence.decode(range).skipKey();
        return keyLength > 0
                && keyLength <= KeyIndex.KEY_LENGTH_MAX
                && range.rangeEndLength() == 0
                && range.revision() >= 0
                && range.sortOrderRaw() <= SortOrder.DESCEND.value()
                && range.sortTargetRaw() <= SortTarget.VALUE.value();
    }
}
