package io.stele.server.config;

/** Whose setting a server flag is. Not for applications. */
public enum FlagClass {
    /** The member's identity, addresses, disks, resources and logs, and the flags for one start. */
    HOST,
    /** What must not depend on which member leads, or on which one a client or a peer reaches. */
    CLUSTER
}
