package io.stele.transport.client;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.netty.buffer.ByteBuf;

/** Tells a gRPC or HTTP client that it has connected to a peer port, in the protocol that it used. */
final class PeerPortRefusal {
    static final String TEXT = "this is a peer port; send requests to a client URL";

    private static final int HTTP2_PROTOCOL_ERROR = 1;

    private PeerPortRefusal() {}

    /** Null unless the bytes begin like a request of HTTP/1 or HTTP/2. */
    static ByteBuf reply(ByteBuf received) {
        String start = received.toString(received.readerIndex(), Math.min(3, received.readableBytes()), US_ASCII);
        return switch (start) {
            case "PRI" -> PlaintextRefusal.goAway(received.alloc().buffer(), HTTP2_PROTOCOL_ERROR, TEXT);
            case "GET", "HEA", "POS", "PUT", "DEL" ->
                received.alloc()
                        .buffer()
                        .writeBytes(("HTTP/1.0 400 Bad Request\r\n\r\n" + TEXT + "\n").getBytes(US_ASCII));
            default -> null;
        };
    }
}
