package io.stele.machine.request;

/** The checks on a request's content that need no data. Most include its length. */
public enum Validator {
    LENGTH_ONLY,
    /** Exempt from {@code --max-request-bytes}, which must not stop internal work, watches or monitoring. */
    NONE,
    /** A put, range or delete. */
    OPERATION,
    /** The only costly check. It reads no state, so a request that has waited need not repeat it. */
    TXN,
    LEASE_GRANT,
    AUTH_CHANGE,
    LOGIN,
    /** Only the format: the other errors name their cause, and come from the state machine. */
    INDEX_CREATE,
    SELECT,
    ALARM,
    DOWNGRADE,
    /** A part has a limit of its own, in place of {@code --max-request-bytes}. */
    FOLLOW
}
