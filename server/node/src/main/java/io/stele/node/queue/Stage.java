package io.stele.node.queue;

/** What a request is waiting for. A request is in exactly one stage from its arrival until its reply. */
public enum Stage {
    /** For the node's thread, for authentication, or for a leader. */
    QUEUE,
    /** For the fsync of its entry on this member. */
    FSYNC,
    /** For other members: a quorum's fsync, a read index, or the leader's reply to a forwarded request. */
    REPLICATION,
    /** For reads of uncached data, or for room in the page file: its own, or those of earlier entries. */
    DISK,
    /** For earlier entries to be applied, and for its own execution. */
    APPLY,
    /** For the client to read earlier replies, or the further parts of a long one. */
    SEND;

    /** The position in per-stage arrays. */
    @SuppressWarnings("EnumOrdinal") // never stored or sent
    public int index() {
        return ordinal();
    }
}
