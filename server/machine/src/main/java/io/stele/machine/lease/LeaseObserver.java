package io.stele.machine.lease;

import io.stele.machine.record.LeaseRecord;

/** Receives lease changes as entries are applied, for the leader's timers. Must not affect the state machine. */
public interface LeaseObserver {
    /** Ignores all changes. */
    LeaseObserver NONE = new LeaseObserver() {};

    long SECOND_MS = 1000;

    /** A new lease. */
    default void onGranted(LeaseRecord lease) {}

    /** A lease checkpoint has set a new epoch and remaining TTL. */
    default void onCheckpointed(LeaseRecord lease) {}

    /** The lease was revoked or has expired, and its keys are deleted. */
    default void onEnded(long leaseId) {}

    /** An expiry was stale or came from an earlier leader, so the lease, if it exists, stays. */
    default void onExpiryRefused(long leaseId) {}

    /** The lease's remaining time as known on this member. Used only to order the lease list. */
    default long msLeft(LeaseRecord lease) {
        return SECOND_MS * lease.remaining();
    }
}
