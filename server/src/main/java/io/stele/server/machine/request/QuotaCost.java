package io.stele.server.machine.request;

import io.stele.transport.MessageSequence;
import io.stele.transport.codec.AuthChange;
import io.stele.transport.codec.AuthChangeRequestDecoder;

/** What a request is charged against {@code --quota-backend-bytes} before it is proposed. */
public enum QuotaCost {
    /** Adds no data. */
    NONE,
    /**
     * Adds a record of which there is a bounded number: a session, token, alarm or member. It is free, because an
     * operator needs these to get back below the quota.
     */
    EXEMPT,
    /** A key and its value. */
    KEY_VALUE,
    /** That of the transaction's operations. */
    BY_OPERATIONS,
    LEASE,
    /** An index definition, or a slice of a build. */
    INDEX,
    /** A new user, role or grant. Other changes are free, so that access can always be taken away. */
    BY_AUTH_CHANGE;

    /** The cost of a record in addition to its bytes, and of a lease, as in etcd. */
    private static final int RECORD_BYTES = 256;

    private static final int LEASE_BYTES = 64;
    private static final int INDEX_BYTES = 4096;

    /** A bound on the cost of any request of this length, which spares reading it. */
    public static long bytesMax(int requestLength) {
        return (long) requestLength * RECORD_BYTES + INDEX_BYTES;
    }

    /** The cost of the current message, without that of a transaction's operations. */
    public long bytes(MessageSequence message) {
        return switch (this) {
            case NONE, EXEMPT, BY_OPERATIONS -> 0;
            case KEY_VALUE -> RECORD_BYTES + message.messageLength();
            case LEASE -> LEASE_BYTES;
            case INDEX -> INDEX_BYTES;
            case BY_AUTH_CHANGE -> addsAuthData(message) ? RECORD_BYTES + message.messageLength() : 0;
        };
    }

    private static boolean addsAuthData(MessageSequence message) {
        AuthChange change = new AuthChangeRequestDecoder()
                .wrap(message.buffer(), message.bodyOffset(), message.blockLength(), message.version())
                .change();
        return switch (change) {
            case USER_ADD, USER_GRANT, ROLE_ADD, ROLE_GRANT -> true;
            case ENABLE, DISABLE, USER_DELETE, USER_PASSWORD, USER_REVOKE, ROLE_DELETE, ROLE_REVOKE -> false;
            case NULL_VAL, SBE_UNKNOWN -> false;
        };
    }
}
