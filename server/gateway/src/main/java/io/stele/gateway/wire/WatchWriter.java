package io.stele.gateway.wire;

import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.WireFormat;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.Unpooled;
import io.stele.gateway.etcdserverpb.ResponseHeader;
import io.stele.gateway.etcdserverpb.WatchResponse;
import io.stele.gateway.stelepb.SelectWatchResponse;
import io.stele.protocol.MessageSequence;
import io.stele.transport.server.SharedBytes;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.function.Supplier;

/** Encodes one stream's events and the responses that carry them, as protobuf or as JSON. Not thread-safe. */
public final class WatchWriter {
    /** Its events have the fields of a plain watch's events, and one more. */
    private static final Descriptor EVENTS = SelectWatchResponse.getDescriptor();

    private enum Protocol {
        GRPC,
        JSON
    }

    private final Protocol protocol;
    private final Supplier<ResponseHeader> member;

    /** {@code member} gives the IDs for each response's header. */
    public WatchWriter(Supplier<ResponseHeader> member, boolean isJson) {
        protocol = isJson ? Protocol.JSON : Protocol.GRPC;
        this.member = member;
    }

    /** Encodes the next {@code count} events, which take at most {@code length} bytes. The caller releases them. */
    public ByteBuf events(MessageSequence frame, long count, int length) {
        // Most streams are idle, so they keep no encoder.
        WireMessage events = new EventsWriter(ByteBufAllocator.DEFAULT).events(frame, count, length);
        return (protocol == Protocol.JSON ? JsonPrinter.elements(EVENTS, events) : events).toBuffer();
    }

    /** Likewise for events that other streams get too. They are encoded once for each protocol. */
    public ByteBuf events(SharedBytes shared, long count) {
        return shared.encoding(
                protocol,
                () -> events(new MessageSequence().wrap(shared.buffer(), 0, shared.length()), count, shared.length()));
    }

    /**
     * A response with up to {@code countMax} results of {@link #events}, which it removes from the queue and retains.
     * It is a fragment if others remain.
     */
    public WireMessage response(long revision, long raftTerm, long watchId, ArrayDeque<ByteBuf> pieces, int countMax) {
        int count = Math.min(countMax, pieces.size());
        boolean isFragment = count < pieces.size();
        boolean isJson = protocol == Protocol.JSON;
        WireMessage response = isJson
                ? WireMessage.json(
                        jsonStart(revision, raftTerm, watchId, isFragment) + (count > 0 ? ",\"events\":[" : ""))
                : new WireMessage().append(start(revision, raftTerm, watchId, isFragment));
        for (int i = 0; i < count; i++) {
            ByteBuf piece = pieces.poll().retainedSlice();
            response.append(isJson && i == 0 ? piece.skipBytes(1) : piece); // without the first comma
        }
        return isJson ? response.append(WireMessage.json(count > 0 ? "]}" : "}")) : response;
    }

    private ByteBuf start(long revision, long raftTerm, long watchId, boolean isFragment) {
        ResponseHeader ids = member.get();
        int headerLength = PutWriter.headerLength(ids, revision, raftTerm);
        byte[] bytes = new byte[2 + headerLength + WireBuffer.fieldLength(watchId) + (isFragment ? 2 : 0)];
        CodedOutputStream out = CodedOutputStream.newInstance(bytes);
        try {
            out.writeTag(WatchResponse.HEADER_FIELD_NUMBER, WireFormat.WIRETYPE_LENGTH_DELIMITED);
            out.writeUInt32NoTag(headerLength);
            field(out, ResponseHeader.CLUSTER_ID_FIELD_NUMBER, ids.getClusterId());
            field(out, ResponseHeader.MEMBER_ID_FIELD_NUMBER, ids.getMemberId());
            field(out, ResponseHeader.REVISION_FIELD_NUMBER, revision);
            field(out, ResponseHeader.RAFT_TERM_FIELD_NUMBER, raftTerm);
            field(out, ResponseHeader.LEADER_ID_FIELD_NUMBER, ids.getLeaderId());
            field(out, WatchResponse.WATCH_ID_FIELD_NUMBER, watchId);
            field(out, WatchResponse.FRAGMENT_FIELD_NUMBER, isFragment ? 1 : 0);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return Unpooled.wrappedBuffer(bytes);
    }

    private static void field(CodedOutputStream out, int number, long value) throws IOException {
        if (value != 0) {
            out.writeInt64(number, value);
        }
    }

    /** The text up to the events, without the closing brace. */
    private String jsonStart(long revision, long raftTerm, long watchId, boolean isFragment) {
        WireMessage start = new WireMessage().append(start(revision, raftTerm, watchId, isFragment));
        ByteBuf text = new JsonPrinter(WatchResponse.getDescriptor(), start).next();
        try {
            return text.toString(0, text.readableBytes() - 1, StandardCharsets.UTF_8);
        } finally {
            text.release();
        }
    }
}
