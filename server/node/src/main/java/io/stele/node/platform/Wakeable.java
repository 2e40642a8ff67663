package io.stele.node.platform;

/** An agent that may be asleep. Any thread that has enqueued work for it calls this. */
@FunctionalInterface
public interface Wakeable {
    /** For agents that never sleep. */
    Wakeable NEVER_ASLEEP = () -> {};

    void wake();

    /** Called by the agent itself to limit the sleep that may follow the current duty cycle. */
    default void sleepAtMost(long ns) {}
}
