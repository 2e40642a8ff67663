package io.stele.machine.request;

/** What applying a request may change. It decides what an alarm or a full disk does with the request. */
public enum Effect {
    /** Never a command in the log. */
    NONE,
    /** Adds keys, leases or index entries: refused under a NOSPACE alarm and on a full disk. */
    ADDS,
    /** That of the transaction's operations. */
    BY_OPERATIONS,
    DELETES_RANGE,
    REVOKES_LEASE,
    EXPIRES_LEASE,
    COMPACTS,
    CHANGES_AUTH,
    DROPS_INDEX,
    PURGES_INDEX,
    /** Writes a page or two. Passes every alarm, because freeing space needs sessions, tokens and alarm changes. */
    SMALL_RECORD,
    /** Updates or removes existing bookkeeping records. */
    BOOKKEEPING;

    /** Whether keys, leases or indexes may change, which a CORRUPT alarm forbids. */
    public boolean changesKeySpace() {
        return switch (this) {
            case ADDS,
                    BY_OPERATIONS,
                    DELETES_RANGE,
                    REVOKES_LEASE,
                    EXPIRES_LEASE,
                    COMPACTS,
                    DROPS_INDEX,
                    PURGES_INDEX -> true;
            case NONE, CHANGES_AUTH, SMALL_RECORD, BOOKKEEPING -> false;
        };
    }

    /** Whether the request's session and sequence make it exactly-once. */
    public boolean isDeduplicated() {
        return switch (this) {
            case ADDS, BY_OPERATIONS, DELETES_RANGE, REVOKES_LEASE, COMPACTS, CHANGES_AUTH, DROPS_INDEX -> true;
            case NONE, EXPIRES_LEASE, PURGES_INDEX, SMALL_RECORD, BOOKKEEPING -> false;
        };
    }
}
