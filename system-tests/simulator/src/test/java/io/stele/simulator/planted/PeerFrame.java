package io.stele.simulator.planted;

import io.stele.consensus.Message;
import io.stele.consensus.MessageType;
import io.stele.consensus.log.Entry;
import io.stele.consensus.log.LogReader;
import io.stele.node.peer.MessageReader;
import io.stele.node.peer.MessageWriter;
import io.stele.node.peer.PendingAppend;
import io.stele.transport.peer.codec.MessageHeaderDecoder;
import java.util.function.Consumer;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/** A modifiable copy of a peer frame. */
final class PeerFrame {
    static final int BODY = MessageHeaderDecoder.ENCODED_LENGTH;

    final UnsafeBuffer bytes;
    final int templateId;
    private final Message message;

    PeerFrame(DirectBuffer buffer, int offset, int length) {
        byte[] copy = new byte[length];
        buffer.getBytes(offset, copy);
        bytes = new UnsafeBuffer(copy);
        templateId = new MessageHeaderDecoder().wrap(bytes, 0).templateId();
        message = MessageReader.isRaft(templateId)
                ? new MessageReader().read(0, 0, new UnsafeBuffer(copy), 0, length)
                : null;
    }

    boolean is(MessageType type) {
        return message != null && message.type() == type;
    }

    Message raft() {
        return message;
    }

    /** Changes the Raft message, and encodes it again. */
    void change(Consumer<Message> change) {
        change.accept(message);
        MessageWriter writer = new MessageWriter((logIndex, crc) -> {});
        if (is(MessageType.APPEND)) {
            writer.writeAppend(new PendingAppend().set(message), new Carried(message));
        } else {
            writer.write(message);
        }
        bytes.wrap(new byte[writer.length()]);
        bytes.putBytes(0, writer.buffer(), 0, writer.length());
    }

    /** The part of the leader's log that an append carries. */
    private record Carried(Message append) implements LogReader {
        @Override
        public long firstIndex() {
            return append.logIndex() + 1;
        }

        @Override
        public long lastIndex() {
            return append.logIndex() + append.entryCount();
        }

        @Override
        public long term(long logIndex) {
            return logIndex == append.logIndex()
                    ? append.logTerm()
                    : at(logIndex).term();
        }

        @Override
        public boolean read(long logIndex, Entry into) {
            Entry entry = at(logIndex);
            into.wrap(logIndex, entry.term(), entry.type(), entry.buffer(), entry.offset(), entry.length());
            return true;
        }

        private Entry at(long logIndex) {
            return append.entries().get((int) (logIndex - firstIndex()));
        }
    }
}
