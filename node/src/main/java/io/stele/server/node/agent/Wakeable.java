package io.stele.server.node.agent;

/** An agent that may be asleep. Any thread that has enqueued work for it calls this. */
@FunctionalInterface
public interface Wakeable {
    /** For agents that never sleep. */
    Wakeable NEVER_ASLEEP = () -> {};

    void wake();

    /** Called by the agent itself: whether {@link #wake} may have been called since it last asked. */
    default boolean takeWakeUp() {
        return true;
    }

    /** Called by the agent itself to limit the duration of its next sleep. */
    default void sleepAtMost(long ns) {}
}
