package io.stele.client;

/** Whether a client's requests can be served. See {@link SteleClient#clusterState}. */
public enum ClusterState {
    /** A member is connected, and it knows a leader. */
    CONNECTED,
    /** A member is connected, but it knows no leader or does not answer. Only serializable reads can succeed. */
    NO_LEADER,
    /** No member is connected. The client keeps reconnecting; requests wait until their timeout. */
    DISCONNECTED,
    /** The client was closed. No state follows. */
    CLOSED
}
