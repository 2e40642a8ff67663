package io.stele.node.recovery.rules;

import io.stele.storage.wal.TimelineId;

/** All that the rules know about the member that applies them. */
public interface LocalMember {
    /** The durable timeline ID. */
    TimelineId timelineId();

    /** The timeline ID that the member is saving, or else the durable one. */
    TimelineId nextTimelineId();

    long term();

    long durableTerm();

    /** The log begins after the restored or installed state, if there is one. */
    long firstIndex();

    long lastIndex();

    long lastTerm();

    long commitIndex();

    long commitTerm();

    /** Whether damage or a rollback may have cost the member entries. */
    boolean hasLostEntries();

    /** Whether a quorum has saved this process's incarnation. */
    boolean isAcknowledged();

    /** Whether any peer has told this process which incarnation it remembers. */
    boolean isAnswered();

    /**
     * Whether the member is a sole voter that may have committed entries by itself, so that any other leader has gone
     * on from another disk. A follower that only replays a time in which it was alone is not.
     */
    boolean commitsAlone();

    /** Whether the member runs at an address that the member list does not have, as a copy of it would. */
    boolean isUnlisted();

    /** Whether a peer has left the cluster. A removed leader has not, until its successor leads. */
    boolean hasLeft(long peerId);

    /** Whether the member knows an entry of its log to be committed. */
    default boolean hasCommitted() {
        return commitIndex() >= firstIndex();
    }

    /**
     * Whether the member has, or has lost, anything but entry 1 of term 1. That entry is empty in every timeline, so it
     * can neither pass for a write nor outrank another log.
     */
    default boolean hasData() {
        return lastIndex() > 1 || lastTerm() > 1 || hasLostEntries();
    }
}
