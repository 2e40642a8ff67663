package io.stele.client.internal.connection;

/** Keeps a {@link MemberConnection} open, and decides what happens when it fails. Called on its thread. */
public interface ConnectionOwner {
    void opened(MemberConnection connection);

    /** The member has named its timeline again. Its replies from that timeline follow. */
    default void onTimeline(MemberConnection connection) {}

    /** The connection has closed, or could not be opened. */
    void closed(MemberConnection connection, String text);

    /** The server has announced its shutdown. */
    void onServerStopping(MemberConnection connection);

    /** A request has timed out, and the server has sent nothing since. */
    void leave(MemberConnection connection);

    /** Whether the owner wants {@link #onSilent} instead of {@link #leave}, which comes much later. */
    default boolean watchesSilence() {
        return false;
    }

    /** Whether the connection only confirms reads and serves gets that the leader's connection can serve too. */
    default boolean isAuxiliary() {
        return false;
    }

    /** Whether the server may be silent for longer than the answer timeout, because no request is late yet. */
    default boolean isPatientWith(MemberConnection connection) {
        return false;
    }

    /** The server has been silent for longer than the answer timeout. */
    default void onSilent(MemberConnection connection) {}

    /** The server was unavailable or is slow to respond. */
    default void onSuspect(MemberConnection connection) {}

    /** Even a ping has got no answer in time. Only for an owner that does not watch silence. */
    default void onUnanswered(MemberConnection connection) {}

    /** A request that began at this time has waited for longer than its patience. */
    default void onLate(MemberConnection connection, long startNs, long patienceNs) {}

    /** The member has refused a request because it is a learner, or is not the leader. */
    default void onWrongMember(MemberConnection connection) {}

    /** The member has refused a request because it is a read replica that is behind. */
    default void onBehind(MemberConnection connection) {
        onSuspect(connection);
    }

    /** The member cannot serve the watches that the connection carries. */
    default void onWatchesRefused(MemberConnection connection) {}

    /** Called regularly while the connection is in use, with the number of the application's new requests. */
    default void onRequests(int count, long nowNs) {}

    /** Called with each reply's Raft term. */
    default void onTerm(MemberConnection connection, long term) {}
}
