package io.stele.machine.request;

import io.stele.protocol.MessageSequence;

/** What a request is charged against {@code --quota-backend-bytes} before it is proposed. */
public enum QuotaCost {
    /** Adds no data. */
    NONE,
    /**
     * Adds a session, token, alarm, member, user or role. As in etcd it is free, because an operator needs these to get
     * back below the quota. Their number is bounded, or only root can add them.
     */
    EXEMPT,
    /** A key and its value. */
    KEY_VALUE,
    /** That of the transaction's operations. */
    BY_OPERATIONS,
    LEASE,
    /** An index definition, or a slice of a build. */
    INDEX;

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
        };
    }
}
