package io.stele.transport.server.connection;

import static io.stele.transport.socket.FrameDescriptor.PREFACE_LENGTH;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.stele.protocol.codec.GoodbyeReason;
import io.stele.transport.server.limit.AcceptedSocket;
import io.stele.transport.server.port.ChannelCaller;
import io.stele.transport.server.port.HttpRefusal;
import io.stele.transport.server.port.ListenPoint;
import io.stele.transport.server.port.PeerPortRefusal;
import io.stele.transport.server.port.PortProtocol;
import io.stele.transport.server.port.PortUse;
import io.stele.transport.socket.FrameDescriptor;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * The first stage of a connection. It detects the protocol from the first bytes, and then starts the native handshake,
 * hands the channel to another protocol, or refuses the client in a form that it understands.
 */
@SuppressWarnings("FutureReturnValueIgnored") // a failed close is reported as a channel event
final class ProtocolSniffer {
    private static final int SNIFFED_LENGTH_MAX = 64;
    private static final String UNSUPPORTED_VERSION = "the client's version of the native protocol is not supported";

    private final ClientConnection connection;
    private final NettyClientLink link;
    private final ListenPoint point;

    /** Why the connection is refused as soon as its first bytes tell the protocol; null if it is admitted. */
    private String refusal;

    ProtocolSniffer(ClientConnection connection, NettyClientLink link, ListenPoint point) {
        this.connection = connection;
        this.link = link;
        this.point = point;
    }

    String refusal() {
        return refusal;
    }

    void admit() {
        AcceptedSocket slot = AcceptedSocket.of(connection.channel);
        refusal = slot.refusal;
        if (refusal != null) {
            if (point.protocols().isEmpty()) {
                connection.goodbye(GoodbyeReason.TOO_MANY_CONNECTIONS, refusal);
            }
        } else if (point.use() != PortUse.METRICS
                && (point.isPeerPort()
                        || !link.requiresAuthentication()
                        || !ChannelCaller.certificates(connection.channel).isEmpty())) {
            link.ports.limit(point).onAuthenticated(slot);
        }
    }

    /** Returns false if it needs more bytes, or has handed the channel over. */
    boolean sniff(ByteBuf in) {
        if (!point.use().isNative()) {
            return sniffOtherProtocols(in, 0);
        }
        int length = Math.min(in.readableBytes(), PREFACE_LENGTH);
        for (int i = 0; i < length; i++) {
            if (in.getByte(in.readerIndex() + i) != FrameDescriptor.preface().getByte(i)) {
                return sniffOtherProtocols(in, i);
            }
        }
        if (length < PREFACE_LENGTH) {
            return false;
        }
        in.skipBytes(PREFACE_LENGTH);
        connection.onPreface();
        if (refusal != null) {
            connection.goodbye(GoodbyeReason.TOO_MANY_CONNECTIONS, refusal);
        }
        return true;
    }

    private boolean sniffOtherProtocols(ByteBuf in, int matched) {
        boolean more = false;
        int length = Math.min(in.readableBytes(), SNIFFED_LENGTH_MAX);
        UnsafeBuffer view = new UnsafeBuffer(in.memoryAddress() + in.readerIndex(), length);
        for (PortProtocol protocol : point.protocols()) {
            switch (protocol.sniff(view, length)) {
                case YES -> {
                    if (refusal != null) {
                        refuseOtherProtocol(in);
                        return true;
                    }
                    adopt(protocol, in);
                    return false;
                }
                case MORE -> more = true;
                case NO -> {}
            }
        }
        if (more && length < SNIFFED_LENGTH_MAX) {
            return false;
        }
        ByteBuf reply = point.isPeerPort() ? PeerPortRefusal.reply(in) : null;
        if (reply != null) {
            connection.end(GoodbyeReason.BAD_PREFACE, PeerPortRefusal.TEXT, reply);
        } else if (matched == PREFACE_LENGTH - 2) {
            connection.endNative(GoodbyeReason.UNSUPPORTED_VERSION, UNSUPPORTED_VERSION);
        } else if (view.getByte(0) == TlsHandshake.FIRST_BYTE) {
            connection.endNative(
                    GoodbyeReason.BAD_PREFACE,
                    "the client started TLS on a plaintext port; it must use an http:// URL");
        } else {
            connection.endNative(GoodbyeReason.BAD_PREFACE, "the client's protocol is not served on this port");
        }
        return true;
    }

    /** A gRPC client gets a plain close. After an HTTP/2 handshake, it would connect again without a backoff. */
    private void refuseOtherProtocol(ByteBuf in) {
        ByteBuf reply = HttpRefusal.beginsHttp1(in)
                ? HttpRefusal.reply(in, "503 Service Unavailable", refusal)
                : Unpooled.EMPTY_BUFFER;
        connection.end(GoodbyeReason.TOO_MANY_CONNECTIONS, refusal, reply);
    }

    private void adopt(PortProtocol protocol, ByteBuf in) {
        ByteBuf received = in.retainedSlice();
        in.skipBytes(in.readableBytes());
        connection.leave();

        Channel channel = connection.channel;
        HeldReads held = channel.pipeline().get(HeldReads.class);
        if (held != null) {
            held.putBack(received);
        }
        try {
            protocol.adopt(channel, held == null ? received : Unpooled.EMPTY_BUFFER);
        } catch (RuntimeException | OutOfMemoryError e) { // such as no thread or descriptor left to start the gateway
            link.goodbye(GoodbyeReason.OVERLOADED, channel, "cannot serve the client's protocol: " + e);
            channel.close();
        }
    }
}
