package io.stele.client;

import io.stele.client.KeyValueHandler.KeyValueView;
import io.stele.client.internal.codec.PairView;
import io.stele.client.internal.codec.ReplyFields;
import io.stele.client.internal.request.Request;
import io.stele.protocol.MessageSequence;
import io.stele.protocol.RequestFrame;
import io.stele.protocol.codec.DeleteRangeReplyDecoder;
import io.stele.protocol.codec.PutReplyDecoder;
import io.stele.protocol.codec.RangeReplyDecoder;
import io.stele.protocol.codec.TxnReplyDecoder;
import java.util.NoSuchElementException;

/**
 * A reply that is read in place, from front to back. It and its pairs are valid only during the handler's call.
 *
 * <p>It begins at the result of the request's one operation. In a transaction, call {@link #nextResult} before each.
 */
public final class BufferReply {
    private final MessageSequence messages = new MessageSequence();
    private final RangeReplyDecoder range = new RangeReplyDecoder();
    private final PutReplyDecoder put = new PutReplyDecoder();
    private final DeleteRangeReplyDecoder delete = new DeleteRangeReplyDecoder();
    private final TxnReplyDecoder txn = new TxnReplyDecoder();
    private final PairView pair;
    private long memberId;
    private long revision;
    private boolean succeeded;
    private long count;
    private boolean more;
    private long pairsLeft;
    private long resultsLeft;

    BufferReply(int prefixLength) {
        pair = new PairView(prefixLength);
    }

    BufferReply wrap(Request request) {
        memberId = request.attempts.server().memberId();
        messages.first(request.frames.bytes(), 0, request.frames.length());
        revision = ReplyFields.revision(request.frames.bytes(), 0);
        succeeded = true;
        resultsLeft = 0;
        beginResult();
        if (messages.templateId() == RangeReplyDecoder.TEMPLATE_ID
                && range.flags().partial()) {
            joinChunks();
        }
        return this;
    }

    /** Only the last chunk of a long range has the count. */
    private void joinChunks() {
        int start = messages.position();
        long pairCount = pairsLeft;
        while (messages.next()) {
            if (messages.templateId() == RangeReplyDecoder.TEMPLATE_ID) {
                beginResult();
                pairCount += pairsLeft;
            }
        }
        pairsLeft = pairCount;
        messages.position(start);
    }

    private void beginResult() {
        count = 0;
        more = false;
        pairsLeft = 0;
        switch (messages.templateId()) {
            case RangeReplyDecoder.TEMPLATE_ID -> {
                pairsLeft = messages.decode(range).kvCount();
                count = range.count();
                more = range.flags().more();
            }
            case PutReplyDecoder.TEMPLATE_ID ->
                pairsLeft = messages.decode(put).flags().previous() ? 1 : 0;
            case DeleteRangeReplyDecoder.TEMPLATE_ID -> {
                pairsLeft = messages.decode(delete).kvCount();
                count = delete.deleted();
            }
            default -> {
                resultsLeft = messages.decode(txn).replyCount();
                succeeded = txn.flags().succeeded();
            }
        }
    }

    /** The store's revision when the reply was made. For a write that changed keys, it is that write's. */
    public long revision() {
        return revision;
    }

    /** The member that replied. */
    public long memberId() {
        return memberId;
    }

    /** False if a comparison of the transaction did not hold. */
    public boolean succeeded() {
        return succeeded;
    }

    /** Moves to the result of a transaction's next operation. Returns false after the last. */
    public boolean nextResult() {
        if (resultsLeft == 0) {
            return false;
        }
        while (hasNextPair()) {
            nextPair();
        }
        resultsLeft--;
        messages.next();
        beginResult();
        return true;
    }

    /** The number of keys in a get's range, or of those that a delete has removed. */
    public long count() {
        return count;
    }

    /** Whether the limit cut a get short. */
    public boolean more() {
        return more;
    }

    /** False at once for a get of a key that does not exist. */
    public boolean hasNextPair() {
        return pairsLeft > 0;
    }

    /** The next pair of a get, or the next previous pair of a write. Each call returns the same object. */
    public KeyValueView nextPair() {
        if (pairsLeft == 0) {
            throw new NoSuchElementException("the result has no further pair");
        }
        pairsLeft--;
        while (RequestFrame.templateId(messages.buffer(), messages.position()) == RangeReplyDecoder.TEMPLATE_ID) {
            messages.next();
        }
        return pair.next(messages);
    }
}
