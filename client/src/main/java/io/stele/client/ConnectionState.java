package io.stele.client;

/** Whether a client has a connection for its requests. See {@link ClientContext#connectionListener}. */
public enum ConnectionState {
    /** At least one member is connected. This does not imply that the cluster has a leader. */
    CONNECTED,
    /** No member is connected. The client keeps reconnecting; requests wait until their timeout. */
    DISCONNECTED,
    /** The client was closed. No state follows. */
    CLOSED
}
