package io.stele.consensus;

import io.stele.consensus.membership.Membership;

/** A read-only view of one member's Raft state. */
public interface RaftStatus {
    long memberId();

    Role role();

    long term();

    /** The leader, or 0 if none is known. */
    long leaderId();

    /** Bytes proposed and not committed; 0 unless this member leads. */
    long uncommittedBytes();

    long commitIndex();

    long appliedIndex();

    long durableIndex();

    long lastIndex();

    /** How many ticks a follower has not heard its leader; 0 if it has none, or is none. */
    int leaderSilentTicks();

    /** The active configuration: as of the last committed change. */
    Membership membership();

    /** Whether the log holds a membership change that is not applied yet. */
    boolean isMembershipChangePending();

    /** Whether a follower has recently heard from a leader, or this leader has committed an entry of its term. */
    boolean isLed();

    /** Whether this member leads and has committed an entry of its term: it knows all that was ever acknowledged. */
    boolean hasCommittedInTerm();

    /** The target of the leadership transfer in progress, or 0. */
    long transferTarget();

    /** Whether this leader is transferring leadership, or this member waits for the election that a transfer began. */
    boolean isTransferring();

    /** What the leader knows to be durable at a member; -1 if it is none or this is not the leader. */
    long matchIndex(long peerId);

    /** Whether a member has said that it is fit to lead; true as long as this leader has not heard from it. */
    boolean isFit(long peerId);

    default boolean isLeader() {
        return role() == Role.LEADER;
    }
}
