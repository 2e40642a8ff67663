package io.stele.machine.kv;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

import io.stele.protocol.MessageSequence;
import io.stele.protocol.ReplySplitter;
import io.stele.protocol.codec.DeleteRangeReplyDecoder;
import io.stele.protocol.codec.DeleteRangeRequestDecoder;
import io.stele.protocol.codec.PutReplyDecoder;
import io.stele.protocol.codec.PutRequestDecoder;
import io.stele.protocol.codec.RangeRequestDecoder;
import io.stele.protocol.codec.TxnReplyDecoder;
import io.stele.protocol.codec.TxnRequestDecoder;
import io.stele.protocol.view.BytesView;
import io.stele.protocol.view.DeleteRangeView;
import io.stele.protocol.view.PutView;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Arrays;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * What a deduplication session stores in place of the reply to a put, a delete or a transaction. A retry brings the
 * request again, and the history has the pairs. So the summary holds only what neither of them shows, which is enough
 * to rebuild the {@link ReplyOutline}.
 *
 * <pre>
 *   | fingerprint of the request 16 | the revision before the write 8, little endian | varint | varint | ... |
 *
 *   operation that ran    its varint
 *   transaction           1 if its comparisons held
 *   put                   1 if the reply has the previous pair
 *   delete                the number of deleted keys
 *   range                 none
 * </pre>
 *
 * <p>The fingerprint keeps a client that reuses a sequence for another write from getting an outline that contradicts
 * the history. It leaves out the values and comparisons, which no outline depends on.
 */
public final class ReplySummary {
    private static final int FINGERPRINT_LENGTH = 16;
    private static final int NUMBERS_AT = FINGERPRINT_LENGTH + Long.BYTES;
    private static final int VARINT_BITS = 7;
    private static final int VARINT_MORE = 1 << VARINT_BITS;

    private final MessageSequence messages = new MessageSequence();
    private final TxnRequestDecoder txn = new TxnRequestDecoder();
    private final RangeRequestDecoder range = new RangeRequestDecoder();
    private final PutView put = new PutView();
    private final DeleteRangeView delete = new DeleteRangeView();
    private final KeyRange keys = new KeyRange();
    private final TxnReplyDecoder txnReply = new TxnReplyDecoder();
    private final PutReplyDecoder putReply = new PutReplyDecoder();
    private final DeleteRangeReplyDecoder deleteReply = new DeleteRangeReplyDecoder();
    private final ExpandableArrayBuffer summary = new ExpandableArrayBuffer();
    private final ExpandableArrayBuffer shape = new ExpandableArrayBuffer();
    private final UnsafeBuffer written = new UnsafeBuffer();
    private final KeySpace space;

    /** Created at its first use, because loading the provider would slow down every start. */
    private MessageDigest sha256;

    private int position;
    private int shapeLength;

    // While a reply is rebuilt:
    private long revisionBefore;
    private int changeCount;
    private long oldestRevision;

    public ReplySummary(KeySpace space) {
        this.space = space;
    }

    /** Whether this reply can have a summary. An error cannot. */
    public static boolean canStandFor(int replyTemplateId) {
        return replyTemplateId == TxnReplyDecoder.TEMPLATE_ID
                || replyTemplateId == PutReplyDecoder.TEMPLATE_ID
                || replyTemplateId == DeleteRangeReplyDecoder.TEMPLATE_ID;
    }

    /** Summarizes the reply to the entry that is being applied, which may be cut. Valid until the next call. */
    public DirectBuffer of(MessageSequence request, ReplyEncoder reply) {
        summary.putBytes(0, fingerprint(request));
        summary.putLong(FINGERPRINT_LENGTH, space.committedRevision(), LITTLE_ENDIAN);
        position = NUMBERS_AT;
        messages.wrap(reply.buffer(), 0, reply.length());
        while (messages.next()) {
            switch (messages.templateId()) {
                case TxnReplyDecoder.TEMPLATE_ID ->
                    write(messages.decode(txnReply).flags().succeeded() ? 1 : 0);
                case PutReplyDecoder.TEMPLATE_ID ->
                    write(messages.decode(putReply).flags().previous() ? 1 : 0);
                case DeleteRangeReplyDecoder.TEMPLATE_ID ->
                    write(messages.decode(deleteReply).deleted());
                default -> {}
            }
        }
        written.wrap(summary.byteArray(), 0, position);
        return written;
    }

    /**
     * Rebuilds the reply for a retry. It is cut if it has pairs, and an error if those have been compacted. Returns
     * false, and writes nothing, if the summary is that of another request.
     */
    public boolean rebuild(MessageSequence request, DirectBuffer stored, int offset, int length, ReplyEncoder reply) {
        summary.putBytes(0, stored, offset, length);
        if (!Arrays.equals(fingerprint(request), 0, FINGERPRINT_LENGTH, summary.byteArray(), 0, FINGERPRINT_LENGTH)) {
            return false;
        }
        revisionBefore = summary.getLong(FINGERPRINT_LENGTH, LITTLE_ENDIAN);
        changeCount = 0;
        oldestRevision = Long.MAX_VALUE;
        position = NUMBERS_AT;
        long correlationId = ReplySplitter.correlationId(request.buffer(), request.messageOffset());
        start(request).next();
        boolean hasSucceeded = messages.templateId() != TxnRequestDecoder.TEMPLATE_ID || summary.getByte(position) != 0;
        rebuildOperation(correlationId, false, reply);
        if (oldestRevision < space.compactRevision()) {
            reply.resultCompacted(correlationId, revision(), changeCount > 0, hasSucceeded);
        } else if (reply.hasOutline()) {
            reply.cut();
        }
        return true;
    }

    private void rebuildOperation(long correlationId, boolean isNested, ReplyEncoder reply) {
        switch (messages.templateId()) {
            case TxnRequestDecoder.TEMPLATE_ID -> rebuildTxn(correlationId, isNested, reply);
            case PutRequestDecoder.TEMPLATE_ID -> rebuildPut(correlationId, isNested, reply);
            case DeleteRangeRequestDecoder.TEMPLATE_ID -> rebuildDelete(correlationId, isNested, reply);
            default -> rebuildRange(reply);
        }
    }

    private void rebuildTxn(long correlationId, boolean isNested, ReplyEncoder reply) {
        messages.decode(txn);
        boolean succeeded = read() != 0;
        long successes = txn.successCount();
        long failures = txn.failureCount();
        long taken = succeeded ? successes : failures;
        int at = reply.beginTxn(correlationId, isNested, succeeded, taken);
        skip(txn.compareCount() + (succeeded ? 0 : successes));
        for (long i = 0; i < taken; i++) {
            messages.next();
            rebuildOperation(0, true, reply);
        }
        skip(succeeded ? failures : 0);
        if (!isNested) {
            reply.endTxn(at, revision());
        }
    }

    private void rebuildPut(long correlationId, boolean isNested, ReplyEncoder reply) {
        int at = reply.put(correlationId, revisionBefore + 1, isNested);
        if (read() != 0) {
            BytesView key = put.wrap(messages).key();
            reply.previous(at);
            keys.wrap(key.buffer(), key.offset(), key.length(), key.offset(), 0);
            reply.sources().addKeys(at, keys, revision(), visibleChanges());
            needs(revisionBefore);
        }
        changeCount++;
    }

    private void rebuildDelete(long correlationId, boolean isNested, ReplyEncoder reply) {
        long deleted = read();
        int at = reply.beginDeleteRange(correlationId, isNested);
        long pairCount = delete.wrap(messages).flags().previous() ? deleted : 0;
        if (pairCount > 0) {
            reply.sources().addKeys(at, keys.wrap(delete.key(), delete.rangeEnd()), revision(), visibleChanges());
            needs(revisionBefore);
        }
        changeCount += (int) deleted;
        reply.endDeleteRange(at, revision(), pairCount, deleted);
    }

    private void rebuildRange(ReplyEncoder reply) {
        long wanted = messages.decode(range).revision();
        int at = reply.beginRange(0, revision(), true);
        if (wanted > 0) {
            reply.sources().addRange(at, messages, wanted, KeySpace.ALL_CHANGES);
        } else {
            reply.sources().addRange(at, messages, revision(), visibleChanges());
        }
        needs(wanted > 0 ? wanted : revisionBefore);
        reply.endRange(at, 0, -1, false, false); // counted when the outline is expanded
    }

    private void skip(long count) {
        for (long i = 0; i < count; i++) {
            messages.next();
            messages.skipParts();
        }
    }

    /** What {@link KeySpace#revision} was at this point of the write. */
    private long revision() {
        return changeCount > 0 ? revisionBefore + 1 : revisionBefore;
    }

    /** What {@link KeySpace#changeCount} was at this point of the write. */
    private int visibleChanges() {
        return changeCount > 0 ? changeCount : KeySpace.ALL_CHANGES;
    }

    private void needs(long revision) {
        oldestRevision = Math.min(oldestRevision, revision);
    }

    private MessageSequence start(MessageSequence request) {
        return messages.wrap(request.buffer(), request.messageOffset(), request.limit() - request.messageOffset());
    }

    private byte[] fingerprint(MessageSequence request) {
        sha256 = sha256 == null ? newSha256() : sha256;
        start(request);
        while (messages.next()) {
            shapeLength = 0;
            add(messages.templateId());
            switch (messages.templateId()) {
                case TxnRequestDecoder.TEMPLATE_ID -> {
                    add(messages.decode(txn).compareCount());
                    add(txn.successCount());
                    add(txn.failureCount());
                }
                case PutRequestDecoder.TEMPLATE_ID -> add(put.wrap(messages).key());
                case DeleteRangeRequestDecoder.TEMPLATE_ID -> {
                    add(delete.wrap(messages).key());
                    add(delete.rangeEnd());
                }
                case RangeRequestDecoder.TEMPLATE_ID ->
                    add(messages.decode(range).revision());
                default -> {}
            }
            sha256.update(shape.byteArray(), 0, shapeLength);
        }
        return Arrays.copyOf(sha256.digest(), FINGERPRINT_LENGTH);
    }

    private void add(long number) {
        shape.putLong(shapeLength, number, LITTLE_ENDIAN);
        shapeLength += Long.BYTES;
    }

    private void add(BytesView bytes) {
        add(bytes.length());
        shape.putBytes(shapeLength, bytes.buffer(), bytes.offset(), bytes.length());
        shapeLength += bytes.length();
    }

    private static MessageDigest newSha256() {
        try {
            return MessageDigest.getInstance("SHA-256");
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every Java runtime has SHA-256", e);
        }
    }

    private void write(long number) {
        long rest = number;
        for (; rest >= VARINT_MORE; rest >>>= VARINT_BITS) {
            summary.putByte(position++, (byte) (rest | VARINT_MORE));
        }
        summary.putByte(position++, (byte) rest);
    }

    private long read() {
        long number = 0;
        for (int shift = 0; ; shift += VARINT_BITS) {
            byte next = summary.getByte(position++);
            number |= (long) (next & (VARINT_MORE - 1)) << shift;
            if (next >= 0) {
                return number;
            }
        }
    }
}
