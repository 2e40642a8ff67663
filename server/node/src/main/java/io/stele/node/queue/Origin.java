package io.stele.node.queue;

/** Where a request entered this member. */
public enum Origin {
    /** A client listener: the native protocol, or gRPC, JSON, WebSocket, v2, lock and election through the gateway. */
    CLIENT,
    /** The peer TCP port. */
    PEER_PORT,
    /** A follower forwarded it to this leader. */
    FORWARDED,
    /** The member itself; the reply is discarded. */
    INTERNAL
}
