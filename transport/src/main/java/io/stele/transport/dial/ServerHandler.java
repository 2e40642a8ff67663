package io.stele.transport.dial;

import java.net.InetAddress;
import java.util.List;
import org.agrona.DirectBuffer;

/** Receives the events of a client's connection, on its network thread. */
public interface ServerHandler {

    /** Picks the address to connect to among those of a host name. Called on the thread that resolved the name. */
    default InetAddress chooseAddress(List<InetAddress> addresses) {
        return addresses.get(0);
    }

    /** A socket is about to connect. Any thread may run the task, which closes it unless its handshake is done. */
    default void onDialling(Runnable giveUp) {}

    /** Bytes of the handshake have been sent or received. */
    default void onHandshakeProgress(boolean isReceived) {}

    /** The handshake is done: requests may be sent. */
    void onConnected(ServerConnection connection, ServerIdentity server);

    /** The replies that follow are from this timeline, which may be another than before. */
    default void onTimeline(ServerIdentity server) {}

    /** A batch of {@link #onSent} calls begins at this {@link System#nanoTime}. */
    default void onSending(long nowNs) {}

    /** This request is being written to the socket. From now on the server may have received it. */
    void onSent(long correlationId);

    /** One reply frame with validated lengths, starting with its SBE header. Valid only during the call. */
    void onReply(DirectBuffer buffer, int offset, int length);

    /**
     * The server does not read the connection at the moment, and so cannot answer a ping, but it is finishing writes.
     */
    default void onBusy() {}

    /** All complete replies of one read from the socket have been passed on. */
    default void onRepliesRead() {}

    /** The connection has closed, and this request was queued but never sent. */
    void onUnsent(long correlationId);

    /**
     * The server is shutting down, but still replies for a short time. Return true if the handler will close the
     * connection after its last reply, or false to close it now.
     */
    default boolean onGoodbye(String text) {
        return false;
    }

    /** The connection has closed or could not be opened. This is the last call. The text is a one-line reason. */
    void onClosed(String text);

    /**
     * The server has accepted the connection, but has dropped it at the handshake or answered in another protocol.
     * {@link #onClosed} follows.
     */
    default void onProtocolRejected() {}

    /** TLS failed for a reason that a retry will not cure, such as a wrong CA. {@link #onClosed} follows. */
    default void onTlsFailure(String text) {}
}
