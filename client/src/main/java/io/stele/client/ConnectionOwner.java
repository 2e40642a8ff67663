package io.stele.client;

/** Keeps a {@link MemberConnection} open, and decides what happens when it fails. Called on its thread. */
interface ConnectionOwner {
    void opened(MemberConnection connection);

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

    /** The server has been silent for longer than the answer timeout. */
    default void onSilent(MemberConnection connection) {}

    /** The server was unavailable or is slow to respond. */
    default void onSuspect(MemberConnection connection) {}

    /** Called with each reply's Raft term. */
    default void onTerm(MemberConnection connection, long term) {}
}
