package io.stele.protocol;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

import io.stele.protocol.codec.ContinuationEncoder;
import io.stele.protocol.codec.MessageHeaderEncoder;
import io.stele.protocol.codec.PutReplyDecoder;
import io.stele.protocol.codec.ReplyFlagsDecoder;
import io.stele.protocol.codec.ReplyFlagsEncoder;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;

/**
 * Splits one encoded reply, in place and between messages, into frames that fit the client's limit. Every frame but the
 * first starts with a Continuation, which overwrites bytes that have already been sent.
 *
 * <pre>
 *   reply:   | TxnReply | RangeReply | KeyValue | KeyValue | KeyValue |
 *   frame 1: |-- partial -----------------------|
 *   frame 2:                     | Continuation | KeyValue | KeyValue |
 * </pre>
 *
 * <p>Call {@code wrap}, then send {@code frameOffset(), frameLength()} while {@code next()} is true. A refused frame
 * can be sent again until the next call of {@code next()}.
 */
public final class ReplySplitter {
    private static final int CONTINUATION_LENGTH =
            MessageHeaderEncoder.ENCODED_LENGTH + ContinuationEncoder.BLOCK_LENGTH;

    private final MessageHeaderEncoder headerEncoder = new MessageHeaderEncoder();
    private final ContinuationEncoder continuationEncoder = new ContinuationEncoder();
    private MutableDirectBuffer buffer;
    private int position;
    private int limit;
    private int frameLengthMax;
    private int frameOffset;
    private int frameLength;
    private long correlationId;
    private boolean first;

    /** Starts on the reply at {@code offset}. A message longer than {@code lengthMax} gets a frame of its own. */
    public void wrap(MutableDirectBuffer reply, int offset, int length, int lengthMax) {
        buffer = reply;
        position = offset;
        limit = offset + length;
        frameLengthMax = lengthMax;
        correlationId = correlationId(reply, offset);
        first = true;
    }

    /** Prepares the next frame. Returns false after the last. */
    public boolean next() {
        if (position >= limit) {
            return false;
        }
        int prefixLength = first ? 0 : CONTINUATION_LENGTH;
        frameOffset = position - prefixLength;
        int end = cut(frameOffset);
        boolean last = end == limit;
        if (first) {
            partial(buffer, frameOffset, !last || isPartial(buffer, frameOffset));
        } else {
            continuationEncoder.wrapAndApplyHeader(buffer, frameOffset, headerEncoder);
            continuationEncoder.correlationId(correlationId).revision(0).raftTerm(0);
            continuationEncoder.flags().clear().partial(!last);
        }
        frameLength = end - frameOffset;
        position = end;
        first = false;
        return true;
    }

    public int frameOffset() {
        return frameOffset;
    }

    public int frameLength() {
        return frameLength;
    }

    /** A reply's correlation ID, which is the first field of every reply. */
    public static long correlationId(DirectBuffer buffer, int offset) {
        return buffer.getLong(offset + MessageHeaderEncoder.ENCODED_LENGTH, LITTLE_ENDIAN);
    }

    /** Whether more frames of this reply follow. */
    public static boolean isPartial(DirectBuffer buffer, int offset) {
        return ReplyFlagsDecoder.partial(buffer.getByte(flagsOffset(offset)));
    }

    /** Whether a frame from the leader is the outline of a reply, and not the reply. */
    public static boolean isOutline(DirectBuffer buffer, int offset) {
        return ReplyFlagsDecoder.outline(buffer.getByte(flagsOffset(offset)));
    }

    /** Sets what {@link #isOutline} returns. */
    public static void outline(MutableDirectBuffer buffer, int offset, boolean value) {
        int index = flagsOffset(offset);
        buffer.putByte(index, ReplyFlagsEncoder.outline(buffer.getByte(index), value));
    }

    private static void partial(MutableDirectBuffer buffer, int offset, boolean value) {
        int index = flagsOffset(offset);
        buffer.putByte(index, ReplyFlagsEncoder.partial(buffer.getByte(index), value));
    }

    private static int flagsOffset(int offset) {
        return offset + MessageHeaderEncoder.ENCODED_LENGTH + PutReplyDecoder.flagsEncodingOffset();
    }

    /** The end of the last message that fits the limit. A frame always gets at least one message. */
    private int cut(int start) {
        if (limit - start <= frameLengthMax) {
            return limit;
        }
        int end = position;
        while (end < limit) {
            int length = MessageSequence.measure(buffer, end, limit);
            if (length < 0) {
                throw new MalformedMessageException("reply to split is not a sequence of messages");
            }
            if (end > position && end + length - start > frameLengthMax) {
                break;
            }
            end += length;
        }
        return end;
    }
}
