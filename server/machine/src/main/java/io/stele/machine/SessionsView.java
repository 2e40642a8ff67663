package io.stele.machine;

/** What the node reads of the client sessions, which deduplicate writes. */
public interface SessionsView {
    long count();

    /** Whether the sessions or their stored replies take over half of their capacity. */
    boolean isCrowded();

    /** Whether there are more sessions than are kept however long they are idle. */
    boolean hasSurplus();

    /** The shortest time without a write after which a session may expire. */
    long idleMs();
}
