package io.stele.protocol;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

import io.stele.protocol.codec.GoodbyeReason;
import io.stele.protocol.codec.MessageHeaderDecoder;
import io.stele.protocol.codec.TxnRequestDecoder;
import org.agrona.DirectBuffer;

/**
 * Checks that a frame is exactly one well-formed request: known messages in valid places, lengths within the frame, the
 * announced number of parts, and no trailing bytes. It runs on the network thread, so that the node thread can decode
 * without checks. It does not check meaning: an empty key gets an error reply from the node.
 */
public final class RequestFrame {
    /** The deepest nesting of transactions, counting the outermost. */
    public static final int TXN_DEPTH_MAX = 8;

    private static final int TOO_DEEP = -2;

    private RequestFrame() {}

    public static boolean isValid(DirectBuffer buffer, int offset, int length) {
        return refusal(buffer, offset, length) == null;
    }

    /** The reason to disconnect, or null for a valid frame. Does not allocate. */
    public static GoodbyeReason refusal(DirectBuffer buffer, int offset, int length) {
        if (length < MessageHeaderDecoder.ENCODED_LENGTH) {
            return GoodbyeReason.MALFORMED;
        }
        int templateId = templateId(buffer, offset);
        if (!MessageTable.kind(templateId).isClientRequest()) {
            return GoodbyeReason.UNKNOWN_MESSAGE;
        }
        int limit = offset + length;
        int rootLength = MessageSequence.measure(buffer, offset, limit);
        if (rootLength < 0) {
            return rootLength == MessageSequence.UNKNOWN ? GoodbyeReason.UNKNOWN_MESSAGE : GoodbyeReason.MALFORMED;
        }
        int end = templateId == TxnRequestDecoder.TEMPLATE_ID ? txnEnd(buffer, offset, limit, 1) : offset + rootLength;
        return end == limit ? null : GoodbyeReason.MALFORMED;
    }

    /** What to tell the client about a frame that has a {@link #refusal}. */
    public static String refusalText(DirectBuffer buffer, int offset, int length) {
        boolean isTooDeep = MessageSequence.measure(buffer, offset, offset + length) >= 0
                && templateId(buffer, offset) == TxnRequestDecoder.TEMPLATE_ID
                && txnEnd(buffer, offset, offset + length, 1) == TOO_DEEP;
        return isTooDeep
                ? "the request is over the limit " + Limit.TXN_NESTING.label() + ": " + Limit.TXN_NESTING.description()
                : "a frame of " + length + " bytes is not a valid request";
    }

    /** Whether the request gets a reply. A cancellation does not. */
    public static boolean isAnswered(DirectBuffer buffer, int offset) {
        return MessageTable.kind(templateId(buffer, offset)) != MessageTable.Kind.ONE_WAY;
    }

    /** Template of the message at {@code offset}. */
    public static int templateId(DirectBuffer buffer, int offset) {
        return buffer.getShort(offset + MessageHeaderDecoder.templateIdEncodingOffset(), LITTLE_ENDIAN) & 0xFFFF;
    }

    /** The number of this message's direct parts, without their own parts. */
    static long partCount(DirectBuffer buffer, int templateId, int bodyOffset) {
        return templateId == TxnRequestDecoder.TEMPLATE_ID
                ? compareCount(buffer, bodyOffset) + operationCount(buffer, bodyOffset)
                : 0;
    }

    /** The end of the transaction that starts at {@code offset}, or negative. TXN_DEPTH_MAX bounds the recursion. */
    private static int txnEnd(DirectBuffer buffer, int offset, int limit, int depth) {
        if (depth > TXN_DEPTH_MAX) {
            return TOO_DEEP;
        }
        int bodyOffset = offset + MessageHeaderDecoder.ENCODED_LENGTH;
        int position = offset + MessageSequence.measure(buffer, offset, limit);
        long compareCount = compareCount(buffer, bodyOffset);
        long partCount = compareCount + operationCount(buffer, bodyOffset);
        for (long i = 0; i < partCount; i++) {
            int length = MessageSequence.measure(buffer, position, limit);
            if (length < 0) {
                return -1;
            }
            int templateId = templateId(buffer, position);
            MessageTable.Kind expected = i < compareCount ? MessageTable.Kind.COMPARE : MessageTable.Kind.OPERATION;
            if (MessageTable.kind(templateId) != expected) {
                return -1;
            }
            position = templateId == TxnRequestDecoder.TEMPLATE_ID
                    ? txnEnd(buffer, position, limit, depth + 1)
                    : position + length;
            if (position < 0) {
                return position;
            }
        }
        return position;
    }

    private static long compareCount(DirectBuffer buffer, int bodyOffset) {
        return uint32(buffer, bodyOffset + TxnRequestDecoder.compareCountEncodingOffset());
    }

    private static long operationCount(DirectBuffer buffer, int bodyOffset) {
        return uint32(buffer, bodyOffset + TxnRequestDecoder.successCountEncodingOffset())
                + uint32(buffer, bodyOffset + TxnRequestDecoder.failureCountEncodingOffset());
    }

    private static long uint32(DirectBuffer buffer, int offset) {
        return buffer.getInt(offset, LITTLE_ENDIAN) & 0xFFFF_FFFFL;
    }
}
