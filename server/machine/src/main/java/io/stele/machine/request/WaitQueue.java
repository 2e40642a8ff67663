package io.stele.machine.request;

import io.stele.protocol.Limit;

/** The requests among which one of this type waits, and with which it shares a limit. */
public enum WaitQueue {
    READS(Limit.PENDING_READS),
    WRITES(Limit.PENDING_WRITES),
    LOGINS(Limit.LOGINS),
    LEADER_TRANSFERS(Limit.LEADER_TRANSFERS),
    /** They overtake all other requests, so that no backlog lets a lease expire. */
    KEEP_ALIVES(Limit.KEEP_ALIVES);

    private final Limit limit;

    WaitQueue(Limit limit) {
        this.limit = limit;
    }

    /** What the member logs when the queue is full. */
    public Limit limit() {
        return limit;
    }

    /** Whether a request stays behind the earlier ones of its caller while those wait. */
    public boolean keepsOrder() {
        return this != KEEP_ALIVES;
    }
}
