package io.stele.client.internal;

import io.stele.protocol.TimelineMark;
import org.agrona.DirectBuffer;

/**
 * Carries a client's request and reply frames by other means than Stele's sockets. Not part of the API.
 *
 * <p>It names none of the types that the client's jar relocates, so another module can implement it. Receivers and
 * tasks run on one network thread.
 */
public interface Network extends EventLoop {
    /** What a server says of itself when a connection opens. */
    record Server(long clusterId, long memberId, int frameLengthMax, TimelineMark timeline) {
        /** A server that names no timeline. */
        public Server(long clusterId, long memberId, int frameLengthMax) {
            this(clusterId, memberId, frameLengthMax, TimelineMark.UNKNOWN);
        }
    }

    /** One open connection. */
    interface Link {
        /** Sends a request frame, which the link may keep and whose correlation ID is set. */
        void send(byte[] frame);

        /** Likewise for a request that continues a span, which the value of a W3C {@code traceparent} header names. */
        default void send(byte[] frame, String traceparent) {
            send(frame);
        }

        /** Sets the token of the requests that are sent after this call. */
        void credentials(String token);

        /** Whether the request still waits in the link for earlier ones, so that the server has seen nothing of it. */
        default boolean isHeld(long correlationId) {
            return false;
        }

        /** The reply to this request is no longer awaited. The request may still take effect. */
        default void cancel(long correlationId) {}

        /** Closes the connection. {@link Receiver#onClosed} follows. */
        void close();
    }

    /** Receives the events of one connection. */
    interface Receiver {
        void onOpen(Link link, Server server);

        /** See {@link io.stele.transport.dial.ServerHandler#onTimeline}. */
        default void onTimeline(Server server) {}

        /** One reply frame, valid only during the call. */
        void onReply(DirectBuffer buffer, int offset, int length);

        /** A further part of a long reply has arrived, but cannot be decoded yet. The ID of a pushed frame is 0. */
        default void onReceiving(long correlationId) {}

        /** See {@link io.stele.transport.dial.ServerHandler#onBusy}. */
        default void onBusy() {}

        /** A reply has a lower revision than one before its request: a member lags, or the cluster was rolled back. */
        default void onLowerRevision() {}

        /** The server takes no new requests. Returns whether the receiver closes the link after its last reply. */
        boolean onGoodbye(String text);

        /** The connection has closed or could not be opened. This is the last call. */
        void onClosed(String text);
    }

    /** Whether the links lead to etcd, and so promise only what that does. */
    default boolean isEtcd() {
        return false;
    }

    /** Starts to connect, and returns at once. */
    void open(String host, int port, boolean isTls, Receiver receiver);

    /** Runs the tasks that are due, closes all connections, and ignores all further tasks. */
    void close();
}
