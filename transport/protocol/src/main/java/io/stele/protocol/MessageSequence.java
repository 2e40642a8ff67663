package io.stele.protocol;

import static io.stele.protocol.codec.MessageHeaderDecoder.ENCODED_LENGTH;
import static java.nio.ByteOrder.LITTLE_ENDIAN;

import io.stele.protocol.codec.MessageHeaderDecoder;
import io.stele.protocol.codec.PutRequestDecoder;
import org.agrona.DirectBuffer;
import org.agrona.sbe.MessageDecoderFlyweight;

/**
 * Walks the messages of one frame, first to last, without decoding them. Every length is checked against the frame
 * before it is used, so that what {@link #next} accepted may be decoded without further checks.
 *
 * <pre>
 *   +-------------+-----------+-------------------+-- ... --+-------------+----
 *   | blockLength | template  | schema  | version |  block  | len | bytes | ...  next message
 *   |   uint16    |  uint16   | uint16  | uint16  |         | u32 |       |
 *   +-------------+-----------+-------------------+-- ... --+-------------+----
 *   ^ messageOffset                               ^ bodyOffset                  ^ position
 * </pre>
 *
 * <p>To read the current message, use {@link #decode} or a view from {@link io.stele.protocol.view}.
 */
public final class MessageSequence {
    /** Result of {@link #measure}: the lengths do not form a valid message. */
    public static final int MALFORMED = -1;
    /** Result of {@link #measure}: another schema, or a template that this version does not have. */
    public static final int UNKNOWN = -2;

    private static final int VARIABLE_HEADER_LENGTH = PutRequestDecoder.keyHeaderLength();

    private DirectBuffer buffer;
    private int limit;
    private int messageOffset;
    private int position;
    private int templateId;
    private int blockLength;
    private int version;

    /** Starts on a frame's messages: {@code length} bytes from {@code offset}, without the frame's length prefix. */
    public MessageSequence wrap(DirectBuffer frame, int offset, int length) {
        frame.boundsCheck(offset, length);
        buffer = frame;
        limit = offset + length;
        messageOffset = offset;
        position = offset;
        templateId = 0;
        return this;
    }

    /**
     * Moves to the next message. Returns false at the end; throws {@link MalformedMessageException} if it is invalid.
     */
    public boolean next() {
        if (position >= limit) {
            templateId = 0;
            return false;
        }
        int length = measure(buffer, position, limit);
        if (length < 0) {
            throw new MalformedMessageException(
                    length == UNKNOWN ? "unknown message" : "message does not fit its frame, offset " + position);
        }
        messageOffset = position;
        position += length;
        blockLength = uint16(buffer, messageOffset + MessageHeaderDecoder.blockLengthEncodingOffset());
        templateId = uint16(buffer, messageOffset + MessageHeaderDecoder.templateIdEncodingOffset());
        version = uint16(buffer, messageOffset + MessageHeaderDecoder.versionEncodingOffset());
        return true;
    }

    /** Like {@link #next()}, but throws unless the next message has this template. */
    public void next(int expectedTemplateId) {
        if (!next() || templateId != expectedTemplateId) {
            throw new MalformedMessageException("expected message " + expectedTemplateId + ", found " + templateId);
        }
    }

    /** Starts on a frame and moves to its first message. */
    public MessageSequence first(DirectBuffer frame, int offset, int length) {
        if (!wrap(frame, offset, length).next()) {
            throw new MalformedMessageException("the frame has no message");
        }
        return this;
    }

    /** Points a generated decoder at the current message, which must be of the decoder's type. */
    public <D extends MessageDecoderFlyweight> D decode(D decoder) {
        if (decoder.sbeTemplateId() != templateId) {
            throw new MalformedMessageException(
                    "expected message " + decoder.sbeTemplateId() + ", found " + templateId);
        }
        decoder.wrap(buffer, bodyOffset(), blockLength, version);
        return decoder;
    }

    /** The session that deduplicates the current request; 0 if it names none or cannot have one. */
    public long sessionId() {
        return int64(MessageTable.sessionIdOffset(templateId));
    }

    /** The current request's number in its session; 0 if it cannot have one. */
    public long sessionSequence() {
        return int64(MessageTable.sequenceOffset(templateId));
    }

    private long int64(int fieldOffset) {
        return fieldOffset < 0 ? 0 : buffer.getLong(bodyOffset() + fieldOffset, LITTLE_ENDIAN);
    }

    /** Moves past the current message and all its parts, such as the operations of a {@code TxnRequest}. */
    public void skipParts() {
        long remaining = RequestFrame.partCount(buffer, templateId, bodyOffset());
        while (remaining > 0) {
            if (!next()) {
                throw new MalformedMessageException("sequence ends before its last part");
            }
            remaining += RequestFrame.partCount(buffer, templateId, bodyOffset()) - 1;
        }
    }

    /** Seeks to a {@link #messageOffset} seen earlier, so that {@link #next} returns that message. */
    public void position(int offset) {
        assert offset >= 0 && offset <= limit;
        position = offset;
    }

    public DirectBuffer buffer() {
        return buffer;
    }

    public int templateId() {
        return templateId;
    }

    public int messageOffset() {
        return messageOffset;
    }

    public int messageLength() {
        return position - messageOffset;
    }

    public int bodyOffset() {
        return messageOffset + ENCODED_LENGTH;
    }

    public int blockLength() {
        return blockLength;
    }

    public int version() {
        return version;
    }

    /** Where the next message starts. */
    public int position() {
        return position;
    }

    /** Length of the message at {@code offset}, its header included, or {@link #MALFORMED} or {@link #UNKNOWN}. */
    public static int measure(DirectBuffer buffer, int offset, int limit) {
        if (limit - offset < ENCODED_LENGTH) {
            return MALFORMED;
        }
        int templateId = uint16(buffer, offset + MessageHeaderDecoder.templateIdEncodingOffset());
        int schemaId = uint16(buffer, offset + MessageHeaderDecoder.schemaIdEncodingOffset());
        if (schemaId != MessageHeaderDecoder.SCHEMA_ID || MessageTable.kind(templateId) == MessageTable.Kind.UNKNOWN) {
            return UNKNOWN;
        }
        int blockLength = uint16(buffer, offset + MessageHeaderDecoder.blockLengthEncodingOffset());
        if (blockLength < MessageTable.blockLengthMin(templateId)) {
            return MALFORMED;
        }
        int end = offset + ENCODED_LENGTH + blockLength;
        for (int remaining = MessageTable.variableCount(templateId); remaining > 0; remaining--) {
            if (limit - end < VARIABLE_HEADER_LENGTH) {
                return MALFORMED;
            }
            int length = buffer.getInt(end, LITTLE_ENDIAN);
            end += VARIABLE_HEADER_LENGTH;
            if (length < 0 || length > limit - end) {
                return MALFORMED;
            }
            end += length;
        }
        return end <= limit ? end - offset : MALFORMED;
    }

    private static int uint16(DirectBuffer buffer, int offset) {
        return buffer.getShort(offset, LITTLE_ENDIAN) & 0xFFFF;
    }

    /** Where the frame ends. */
    public int limit() {
        return limit;
    }
}
