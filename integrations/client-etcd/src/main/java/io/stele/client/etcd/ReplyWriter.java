package io.stele.client.etcd;

import com.google.protobuf.ByteString;
import io.stele.client.internal.Network;
import io.stele.gateway.etcdserverpb.ResponseHeader;
import io.stele.gateway.mvccpb.KeyValue;
import io.stele.protocol.HeapBuffer;
import io.stele.protocol.codec.ContinuationEncoder;
import io.stele.protocol.codec.KeyValueEncoder;
import io.stele.protocol.codec.MessageHeaderEncoder;
import java.nio.ByteOrder;
import java.util.Arrays;
import org.agrona.sbe.MessageEncoderFlyweight;

/** Builds a link's reply frames, one at a time. A message's fixed fields start as zero, and its data is appended. */
final class ReplyWriter {
    static final ResponseHeader NO_HEADER = ResponseHeader.getDefaultInstance();

    /** A buffer that one long frame has grown beyond this is dropped afterwards. */
    private static final int RETAINED_LENGTH_MAX = 1024 * 1024;

    private final Network.Receiver receiver;
    private final MessageHeaderEncoder messageHeader = new MessageHeaderEncoder();

    /** It has exactly the fields that all replies start with. */
    private final ContinuationEncoder common = new ContinuationEncoder();

    private HeapBuffer buffer = new HeapBuffer();
    private int length;
    private long clusterId;

    ReplyWriter(Network.Receiver receiver) {
        this.receiver = receiver;
    }

    /** A gRPC proxy can keep the connection while its cluster changes. The client notices only on a new connection. */
    void expectCluster(long expected) {
        clusterId = expected;
    }

    <E extends MessageEncoderFlyweight> E begin(E encoder, long correlationId, ResponseHeader header) {
        if (header.getClusterId() != clusterId && header.getClusterId() != 0) {
            throw new IllegalStateException("a response came from another cluster than the connection's");
        }
        length = 0;
        nested(encoder, header);
        common.correlationId(correlationId);
        return encoder;
    }

    /** Appends the reply to an operation of a transaction. */
    <E extends MessageEncoderFlyweight> E nested(E encoder, ResponseHeader header) {
        part(encoder);
        common.wrap(buffer, encoder.offset()).revision(header.getRevision()).raftTerm(header.getRaftTerm());
        return encoder;
    }

    <E extends MessageEncoderFlyweight> E part(E encoder) {
        int body = length + MessageHeaderEncoder.ENCODED_LENGTH;
        messageHeader
                .wrap(buffer, length)
                .blockLength(encoder.sbeBlockLength())
                .templateId(encoder.sbeTemplateId())
                .schemaId(encoder.sbeSchemaId())
                .version(encoder.sbeSchemaVersion());
        length = body + encoder.sbeBlockLength();
        buffer.checkLimit(length);
        Arrays.fill(buffer.byteArray(), body, length, (byte) 0);
        encoder.wrap(buffer, body);
        return encoder;
    }

    ReplyWriter bytes(ByteString data) {
        int start = length + KeyValueEncoder.keyHeaderLength();
        buffer.putInt(length, data.size(), ByteOrder.LITTLE_ENDIAN);
        length = Math.addExact(start, data.size());
        buffer.checkLimit(length);
        data.copyTo(buffer.byteArray(), start);
        return this;
    }

    ReplyWriter text(String data) {
        return bytes(ByteString.copyFromUtf8(data));
    }

    void pair(KeyValue pair) {
        part(new KeyValueEncoder())
                .createRevision(pair.getCreateRevision())
                .modRevision(pair.getModRevision())
                .version(pair.getVersion())
                .lease(pair.getLease());
        bytes(pair.getKey()).bytes(pair.getValue());
    }

    int length() {
        return length;
    }

    /** {@code isPartial}: more frames of the reply follow, or the frame is pushed. */
    void send(boolean isPartial) {
        common.wrap(buffer, MessageHeaderEncoder.ENCODED_LENGTH).flags().partial(isPartial);
        HeapBuffer frame = buffer;
        if (frame.capacity() > RETAINED_LENGTH_MAX) {
            buffer = new HeapBuffer();
        }
        receiver.onReply(frame, 0, length);
    }
}
