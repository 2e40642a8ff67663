package io.stele.simulator.recipes;

/** A connection between a {@link SimProcess} and the {@link Store}. */
interface Cable {
    /** Breaks the connection at the client's end. */
    void reset();

    /** Closes the client's end. */
    void close();

    /** Breaks the connection at the server's end. */
    void cut();

    /** Returns true once the server's end is closed. */
    boolean collectReplies();

    void onServerGone();

    /** The watches that the node has for this connection. */
    int watchCount();
}
