package io.stele.machine.request;

/** Where and when an admitted request is executed. */
public enum Route {
    /** On the member that received it, at once. */
    LOCAL,
    /** On the member that received it, after a read index has been confirmed and applied. */
    READ_INDEX,
    /** On the leader, after a read index: only the leader tracks lease deadlines. */
    LEADER_READ_INDEX,
    /** The leader proposes the request, and every member applies it. */
    PROPOSE,
    /** The leader checks the request and proposes a Raft membership change. */
    RECONFIGURE
}
