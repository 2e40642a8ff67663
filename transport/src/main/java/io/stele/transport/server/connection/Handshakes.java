package io.stele.transport.server.connection;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.stele.protocol.MessageSequence;
import io.stele.protocol.ReplySplitter;
import io.stele.protocol.RequestFrame;
import io.stele.protocol.TimelineMark;
import io.stele.protocol.codec.BusyEncoder;
import io.stele.protocol.codec.ClientHelloDecoder;
import io.stele.protocol.codec.GoodbyeEncoder;
import io.stele.protocol.codec.GoodbyeReason;
import io.stele.protocol.codec.MessageHeaderDecoder;
import io.stele.protocol.codec.MessageHeaderEncoder;
import io.stele.protocol.codec.PingReplyEncoder;
import io.stele.protocol.codec.ServerHelloEncoder;
import io.stele.protocol.codec.SetCredentialsDecoder;
import io.stele.protocol.codec.SetTimeoutDecoder;
import io.stele.transport.socket.FrameDescriptor;
import java.util.concurrent.TimeUnit;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;

/**
 * Encodes and decodes the messages that the network layer handles itself. Each network thread has one. These messages
 * are rare, so they are copied freely.
 */
final class Handshakes {
    private final ClientLinkContext context;
    private final ExpandableArrayBuffer buffer = new ExpandableArrayBuffer();
    private final MessageHeaderEncoder headerEncoder = new MessageHeaderEncoder();
    private final SetTimeoutDecoder timeoutDecoder = new SetTimeoutDecoder();
    private final MessageHeaderDecoder headerDecoder = new MessageHeaderDecoder();
    private final ClientHelloDecoder helloDecoder = new ClientHelloDecoder();

    Handshakes(ClientLinkContext context) {
        this.context = context;
    }

    /** The frame as a ClientHello, or null if it is not one. */
    ClientHelloDecoder hello(DirectBuffer frame, int length) {
        if (RequestFrame.templateId(frame, 0) != ClientHelloDecoder.TEMPLATE_ID
                || MessageSequence.measure(frame, 0, length) != length) {
            return null;
        }
        return helloDecoder.wrapAndApplyHeader(frame, 0, headerDecoder);
    }

    /** Whether the frame, which is a ClientHello, asks for the member's timeline. */
    boolean asksForTimeline(DirectBuffer frame) {
        return headerDecoder.wrap(frame, 0).blockLength() > ClientHelloDecoder.BLOCK_LENGTH
                && frame.getByte(MessageHeaderDecoder.ENCODED_LENGTH + ClientHelloDecoder.BLOCK_LENGTH) == 1;
    }

    /** The token of a hello whose client name has been read or skipped. */
    static String token(ClientHelloDecoder hello) {
        byte[] token = new byte[hello.credentialsLength()];
        hello.getCredentials(token, 0, token.length);
        return new String(token, UTF_8);
    }

    /** The token of a SetCredentials frame; null if the frame is malformed or too long. */
    String newToken(DirectBuffer frame, int length) {
        if (length > FrameDescriptor.HANDSHAKE_FRAME_LENGTH_MAX
                || MessageSequence.measure(frame, 0, length) != length) {
            return null;
        }
        SetCredentialsDecoder decoder = new SetCredentialsDecoder().wrapAndApplyHeader(frame, 0, headerDecoder);
        byte[] token = new byte[decoder.credentialsLength()];
        decoder.getCredentials(token, 0, token.length);
        return new String(token, UTF_8);
    }

    /** A SetTimeout frame; null if it is malformed. */
    SetTimeoutDecoder newTimeout(DirectBuffer frame, int length) {
        return MessageSequence.measure(frame, 0, length) != length
                ? null
                : timeoutDecoder.wrapAndApplyHeader(frame, 0, headerDecoder);
    }

    /** The timeline is null for a client that has not asked for it. */
    ByteBuf serverHello(ByteBufAllocator allocator, TimelineMark timeline) {
        ServerHelloEncoder encoder = new ServerHelloEncoder().wrapAndApplyHeader(buffer, 0, headerEncoder);
        if (timeline != null) {
            timeline.write(buffer, encoder.limit());
            encoder.limit(encoder.limit() + TimelineMark.LENGTH);
            headerEncoder.blockLength(ServerHelloEncoder.BLOCK_LENGTH + TimelineMark.LENGTH);
        }
        encoder.wireVersion(ServerHelloEncoder.SCHEMA_VERSION)
                .clusterId(context.clusterId)
                .memberId(context.memberId)
                .frameLengthMax(context.frameLengthMax())
                .inFlightMax(context.inFlightMax)
                .idleTimeoutMs(TimeUnit.NANOSECONDS.toMillis(ClientLinkContext.IDLE_TIMEOUT_NS))
                .serverVersion(context.serverVersion)
                .memberName(context.memberName);
        return frame(allocator.directBuffer(), buffer, encoder.limit());
    }

    ByteBuf goodbye(ByteBufAllocator allocator, GoodbyeReason reason, String text) {
        GoodbyeEncoder encoder = new GoodbyeEncoder().wrapAndApplyHeader(buffer, 0, headerEncoder);
        byte[] textBytes = text.getBytes(UTF_8);
        encoder.reason(reason).putText(textBytes, 0, textBytes.length);
        return frame(allocator.directBuffer(), buffer, encoder.limit());
    }

    ByteBuf pong(ByteBufAllocator allocator, DirectBuffer ping) {
        PingReplyEncoder encoder = new PingReplyEncoder().wrapAndApplyHeader(buffer, 0, headerEncoder);
        encoder.correlationId(ReplySplitter.correlationId(ping, 0)).revision(0).raftTerm(0);
        encoder.flags().clear();
        return frame(allocator.directBuffer(), buffer, encoder.limit());
    }

    ByteBuf busy(ByteBufAllocator allocator) {
        BusyEncoder encoder = new BusyEncoder().wrapAndApplyHeader(buffer, 0, headerEncoder);
        return frame(allocator.directBuffer(), buffer, encoder.limit());
    }

    private static ByteBuf frame(ByteBuf bytes, DirectBuffer message, int length) {
        bytes.writeIntLE(length);
        bytes.writeBytes(message.byteArray(), 0, length);
        return bytes;
    }
}
