package io.stele.server.machine.request;

/** What applying a request may change. It decides what an alarm or a full disk does with the request. */
public enum Effect {
    /** Never a command in the log. */
    NONE,
    /** Adds keys or leases: refused under a NOSPACE alarm and on a full disk. */
    ADDS,
    /** That of the transaction's operations. */
    BY_OPERATIONS,
    DELETES_RANGE,
    REVOKES_LEASE,
    EXPIRES_LEASE,
    COMPACTS,
    CHANGES_AUTH,
    /** Writes a page or two. Passes every alarm, because freeing space needs sessions, tokens and alarm changes. */
    SMALL_RECORD,
    /** Updates or removes existing bookkeeping records. */
    BOOKKEEPING;

    /** Whether keys or leases may change, which a CORRUPT alarm forbids. */
    public boolean changesKeySpace() {
        return switch (this) {
            case ADDS, BY_OPERATIONS, DELETES_RANGE, REVOKES_LEASE, EXPIRES_LEASE, COMPACTS -> true;
            case NONE, CHANGES_AUTH, SMALL_RECORD, BOOKKEEPING -> false;
        };
    }

    /** Whether the request's session and sequence make it exactly-once. */
    public boolean isDeduplicated() {
        return switch (this) {
            case ADDS, BY_OPERATIONS, DELETES_RANGE, REVOKES_LEASE, COMPACTS, CHANGES_AUTH -> true;
            case NONE, EXPIRES_LEASE, SMALL_RECORD, BOOKKEEPING -> false;
        };
    }
}
