package io.stele.simulator.check;

import java.util.List;

/** An independent model of the key space. It applies the committed entries and gives the expected replies. */
public interface Reference {
    /** Applies a committed request, and returns its reply in {@link CanonicalReply}'s canonical form. */
    byte[] apply(byte[] request);

    /** Sets the log index and term of the next request to apply. */
    void beginEntry(long logIndex, long term);

    /** Whether a request is read-only in every state. */
    boolean isRead(byte[] request);

    /** Whether a member may serve the read from its own state, without a read index. */
    boolean isLocal(byte[] request);

    /** The reply to a read-only request. */
    byte[] read(byte[] request);

    /** The reply when {@code revision} was the newest, with the current leases and compact revision. */
    byte[] readAsOf(byte[] request, long revision);

    /** Identifies the state between two commands, for reading it later. */
    record Moment(long revision, long compactRevision, long commandCount) {}

    /** The state as it is now. */
    Moment moment();

    /** The reply to a read-only request at an earlier moment. */
    byte[] readAt(byte[] request, Moment moment);

    /** The reply to a request that fails validation before it is proposed; null for a valid request. */
    byte[] refusal(byte[] request);

    /** Records the ID of the session that an entry opened. False if that conflicts with an earlier record. */
    boolean nameSession(long logIndex, long sessionId);

    /** Authentication was enabled: the sessions opened so far belong to no user and cannot be used any more. */
    void disownSessions();

    long revision();

    long compactRevision();

    boolean hasLease(long leaseId);

    /** Whether a label index covered the range then. */
    boolean isIndexed(byte[] key, byte[] end, Moment moment);

    /** All changes so far, in order. */
    List<Change> changes();
}
