package io.stele.transport.peer;

import org.agrona.DirectBuffer;

/** Receives peer events on the polling thread. */
public interface PeerHandler {
    /**
     * The first frame of a member's new process has arrived. Frames sent to its earlier process may be lost, and so is
     * the state that that process kept only in memory.
     */
    void onPeerRestarted(long memberId);

    /** A complete, verified frame from a known member of this cluster. Valid only during the call. */
    void onFrame(long memberId, DirectBuffer buffer, int offset, int length);

    /** An unknown member of this cluster has sent a frame. Rate-limited. */
    void onUnknownPeer(long memberId);

    /**
     * A member's host reports that its port is closed: the process has stopped, or has not started. Called for each
     * report. It is only a hint, because such reports can be forged and not every host sends them.
     */
    default void onPeerStopped(long memberId) {}

    /**
     * This process has replied to a member's challenge. If this process has just started, that member has dropped the
     * frames that it sent before.
     */
    default void onChallenged(long memberId) {}

    /**
     * A member rejects this process as a duplicate, because another process replies from this member's address.
     * Repeated while this process keeps sending.
     */
    default void onRejectedAsDuplicate(long memberId) {}
}
