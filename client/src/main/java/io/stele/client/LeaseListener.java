package io.stele.client;

/** Observes a lease that is kept alive. Calls are sequential, and blocking in them does not delay renewals. */
public interface LeaseListener {
    /** The lease was renewed for this many seconds. Skipped while an earlier call is still running. */
    default void onRenewed(long ttl) {}

    /** The lease has expired or may have, so its keys may be gone. Called at most once. */
    void onLost(String why);
}
