package io.stele.machine.kv;

/**
 * The yield hook that is called repeatedly during a long apply, such as the deletion of a million keys, so that the
 * node can handle heartbeats. The entry is only partly applied then, so the hook must not touch the state.
 */
@FunctionalInterface
public interface YieldHook {
    /** Does nothing. */
    YieldHook NONE = () -> {};

    void run();
}
