package io.stele.transport.server.connection;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.stele.protocol.codec.GoodbyeReason;
import io.stele.transport.socket.FrameDescriptor;

/** Tells a client that sent plaintext to a TLS port about its mistake, in the protocol that it used. */
final class PlaintextRefusal {
    /** The text that etcd's HTTP server sends. */
    private static final String HTTP =
            "HTTP/1.0 400 Bad Request\r\n\r\nClient sent an HTTP request to an HTTPS server.\n";

    private static final int HTTP2_SETTINGS = 4;
    private static final int HTTP2_GOAWAY = 7;
    private static final int HTTP2_INADEQUATE_SECURITY = 12;

    private PlaintextRefusal() {}

    static ByteBuf reply(ByteBuf received, ByteBufAllocator allocator, ClientLinkContext context) {
        String start = received.toString(received.readerIndex(), Math.min(2, received.readableBytes()), US_ASCII);
        return switch (start) {
            case "ST" ->
                new Handshakes(context).goodbye(allocator, GoodbyeReason.TLS_REQUIRED, FrameDescriptor.TLS_REQUIRED);
            case "PR" -> goAway(allocator.buffer());
            default -> allocator.buffer().writeBytes(HTTP.getBytes(US_ASCII));
        };
    }

    private static ByteBuf goAway(ByteBuf out) {
        frameHeader(out, HTTP2_SETTINGS, 0);
        frameHeader(out, HTTP2_GOAWAY, 2 * Integer.BYTES + FrameDescriptor.TLS_REQUIRED.length());
        return out.writeInt(0)
                .writeInt(HTTP2_INADEQUATE_SECURITY)
                .writeBytes(FrameDescriptor.TLS_REQUIRED.getBytes(US_ASCII));
    }

    private static void frameHeader(ByteBuf out, int type, int length) {
        out.writeMedium(length).writeByte(type).writeByte(0).writeInt(0);
    }
}
