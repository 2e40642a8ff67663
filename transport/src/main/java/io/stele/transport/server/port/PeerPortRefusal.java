package io.stele.transport.server.port;

import io.netty.buffer.ByteBuf;

/**
 * Tells an HTTP client that it has connected to a peer port.
 *
 * <p>A gRPC client gets the same HTTP/1 response, so only the log tells its user. After an HTTP/2 handshake, it would
 * send this port a share of its requests, and reconnect without a backoff.
 */
public final class PeerPortRefusal {
    public static final String TEXT = "this is a peer port; send requests to a client URL";

    private PeerPortRefusal() {}

    /** Null unless the bytes begin like a request of HTTP/1 or HTTP/2. */
    public static ByteBuf reply(ByteBuf received) {
        boolean isHttp = HttpRefusal.beginsHttp1(received) || HttpRefusal.beginsHttp2(received);
        return isHttp ? HttpRefusal.reply(received, "400 Bad Request", TEXT) : null;
    }
}
