package io.stele.node.peer;

import io.stele.consensus.Message;
import io.stele.consensus.MessageType;
import io.stele.protocol.MalformedMessageException;
import io.stele.transport.peer.codec.LogEntryDecoder;
import io.stele.transport.peer.codec.MessageHeaderDecoder;
import java.nio.ByteOrder;
import org.agrona.DirectBuffer;

/**
 * Reads messages of the consensus core from frames. Every length is checked before it is used: a frame that is not
 * exactly one well-formed message is a {@link MalformedMessageException}.
 */
public final class MessageReader {
    private static final int ENTRIES_MAX = 64 * 1024;
    private static final int LENGTH_LENGTH = Integer.BYTES;

    private final MessageHeaderDecoder header = new MessageHeaderDecoder();
    private final LogEntryDecoder entry = new LogEntryDecoder();
    private final Message message = new Message();
    private final RaftDecoder raft = new RaftDecoder(header, message);
    private DirectBuffer frame;
    private int limit;

    /** The template of a frame's message; 0 when there is none of this schema. */
    public int templateId(DirectBuffer buffer, int offset, int length) {
        if (length < MessageHeaderDecoder.ENCODED_LENGTH) {
            return 0;
        }
        header.wrap(buffer, offset);
        return header.schemaId() == MessageHeaderDecoder.SCHEMA_ID ? header.templateId() : 0;
    }

    /** Whether {@link #read} takes frames of this template. */
    public static boolean isRaft(int templateId) {
        return RaftDecoder.knows(templateId);
    }

    /** Reads a message; it refers to the buffer, and is valid until the next call. */
    public Message read(long from, long to, DirectBuffer buffer, int offset, int length) {
        frame = buffer;
        limit = offset + length;
        int templateId = templateId(buffer, offset, length);
        int at = wrapHeader(offset, templateId, 0) + header.blockLength();
        raft.decode(from, to);
        at = readEntries(at, message.entryCount());
        if (at != limit) {
            throw new MalformedMessageException("trailing bytes after a Raft message");
        }
        return message;
    }

    private int readEntries(int offset, int count) {
        if (count < 0 || count > ENTRIES_MAX || (count > 0 && message.type() != MessageType.APPEND)) {
            throw new MalformedMessageException(count + " entries in a message");
        }
        message.entryCount(0); // addEntry counts them
        int at = offset;
        for (int i = 0; i < count; i++) {
            int blockAt = wrapHeader(at, LogEntryDecoder.TEMPLATE_ID, LogEntryDecoder.BLOCK_LENGTH);
            entry.wrap(frame, blockAt, header.blockLength(), header.version());
            int dataAt = blockAt + header.blockLength();
            int length = varLength(dataAt);
            message.addEntry(entry.term(), entry.entryType(), frame, dataAt + LENGTH_LENGTH, length);
            at = dataAt + LENGTH_LENGTH + length;
        }
        return at;
    }

    private int wrapHeader(int offset, int templateId, int blockLengthMin) {
        if (limit - offset < MessageHeaderDecoder.ENCODED_LENGTH) {
            throw new MalformedMessageException("a Raft message is truncated");
        }
        header.wrap(frame, offset);
        int blockAt = offset + MessageHeaderDecoder.ENCODED_LENGTH;
        if (header.schemaId() != MessageHeaderDecoder.SCHEMA_ID
                || header.templateId() != templateId
                || header.blockLength() < blockLengthMin
                || header.blockLength() > limit - blockAt) {
            throw new MalformedMessageException("no message " + templateId + " where there should be one");
        }
        return blockAt;
    }

    private int varLength(int at) {
        if (limit - at < LENGTH_LENGTH) {
            throw new MalformedMessageException("a length field is truncated");
        }
        int length = frame.getInt(at, ByteOrder.LITTLE_ENDIAN);
        if (length < 0 || length > limit - at - LENGTH_LENGTH) {
            throw new MalformedMessageException("a length exceeds the frame");
        }
        return length;
    }
}
