package io.stele.transport.peer;

/**
 * The two streams to a peer. They are independent, so that messages which must arrive within a fraction of an election
 * timeout do not queue behind bulk data.
 */
public enum StreamKind {
    /** Votes, heartbeats, read indexes and acknowledgements: small, and useless if late. */
    URGENT(0),
    /** Entries, forwarded requests, snapshots. */
    BULK(1);

    private static final StreamKind[] BY_CODE = values();

    private final int code;

    StreamKind(int code) {
        this.code = code;
    }

    /** The value in frame headers. */
    public int code() {
        return code;
    }

    /** The kind with this code, or null. */
    static StreamKind of(int code) {
        return code >= 0 && code < BY_CODE.length ? BY_CODE[code] : null;
    }
}
