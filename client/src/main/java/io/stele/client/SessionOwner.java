package io.stele.client;

/** Keeps a {@link Session} open, and decides what happens when its server fails. Called on the session's thread. */
interface SessionOwner {
    void opened(Session session);

    /** The connection has closed, or could not be opened. */
    void closed(Session session, String text);

    /** The server has announced its shutdown. */
    void onServerStopping(Session session);

    /** A request has timed out, and the server has sent nothing since. */
    void leave(Session session);

    /** Whether the owner wants {@link #onSilent} instead of {@link #leave}, which comes much later. */
    default boolean watchesSilence() {
        return false;
    }

    /** The server has been silent for longer than the answer timeout. */
    default void onSilent(Session session) {}

    /** The server was unavailable or is slow to respond. */
    default void onSuspect(Session session) {}

    /** Called with each reply's Raft term. */
    default void onTerm(Session session, long term) {}
}
