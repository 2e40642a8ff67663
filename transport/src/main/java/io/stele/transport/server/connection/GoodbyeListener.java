package io.stele.transport.server.connection;

import io.stele.protocol.codec.GoodbyeReason;
import java.net.SocketAddress;

/** Receives each connection that the server closes, with the reason. */
@FunctionalInterface
public interface GoodbyeListener {
    /** On a network thread; {@code remote} may be null. */
    void onGoodbye(GoodbyeReason reason, SocketAddress remote, String text);
}
