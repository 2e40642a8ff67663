package io.stele.transport.client;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.netty.buffer.ByteBuf;

/**
 * Tells an HTTP client that it has connected to a peer port.
 *
 * <p>A gRPC client gets the same HTTP/1 response, so only the log tells its user. After an HTTP/2 handshake, it would
 * send this port a share of its requests, and reconnect without a backoff.
 */
final class PeerPortRefusal {
    static final String TEXT = "this is a peer port; send requests to a client URL";

    private PeerPortRefusal() {}

    /** Null unless the bytes begin like a request of HTTP/1 or HTTP/2. */
    static ByteBuf reply(ByteBuf received) {
        String start = received.toString(received.readerIndex(), Math.min(3, received.readableBytes()), US_ASCII);
        return switch (start) {
            case "PRI", "GET", "HEA", "POS", "PUT", "DEL" ->
                received.alloc()
                        .buffer()
                        .writeBytes(("HTTP/1.0 400 Bad Request\r\n\r\n" + TEXT + "\n").getBytes(US_ASCII));
            default -> null;
        };
    }
}
