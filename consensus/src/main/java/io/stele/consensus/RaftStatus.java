package io.stele.consensus;

import io.stele.membership.Membership;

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

    /** The term of the entry at the commit index. */
    long commitTerm();

    long appliedIndex();

    long durableIndex();

    long lastIndex();

    /** Ticks since this follower heard from its leader; 0 if it has no leader or is not a follower. */
    int leaderSilentTicks();

    /**
     * Raft's deadline: a leader's next heartbeat, or the tick at which a follower misses one. Without a timely leader
     * it is the next tick. The earlier ticks may be given late, but before the next message.
     */
    int ticksUntilDue();

    /** The active configuration: as of the last committed change. */
    Membership membership();

    /** Whether the log holds a membership change that is not applied yet. */
    boolean isMembershipChangePending();

    /** Whether a follower has recently heard from a leader, or this leader has committed an entry of its term. */
    boolean isLed();

    /** Whether this member leads and has committed an entry of its term: its commit index is then current. */
    boolean hasCommittedInTerm();

    /** The target of the leadership transfer in progress, or 0. */
    long transferTarget();

    /** Whether this leader is transferring leadership, or this member waits for the election that a transfer began. */
    boolean isTransferring();

    /** The last index known to be durable on a peer; -1 if the peer is unknown or this member is not the leader. */
    long matchIndex(long peerId);

    /**
     * Whether a peer has not answered this leader for an election timeout and two round trips. A silent peer is unfit
     * for every purpose, whatever it has reported before. False unless this member leads.
     */
    boolean isSilent(long peerId);

    /** Whether this leader still expects the first report of a voter, which is not silent yet. */
    boolean awaitsReports();

    /** Whether a peer is not silent, and has not reported a low election priority. */
    boolean hasNormalPriority(long peerId);

    /**
     * How long to wait for a peer: the election timeout and two measured round trips. A leader adds four fsyncs of the
     * peer or of a quorum.
     */
    long replyTimeoutTicks(long peerId);

    /** Whether a peer is not silent, and has reported that its disk is full. */
    boolean isOutOfSpace(long peerId);

    /** Whether a quorum answers this leader and has disk space. True unless this member leads. */
    boolean hasQuorumWithSpace(boolean hasOwnSpace);

    /** Whether a quorum answers this leader, but only with a follower whose disk is full. */
    boolean needsFullFollower();

    /**
     * Whether this member's term and commit index may confirm a read. This process must know the term's leader, because
     * a term that was only loaded from disk may be that of an old image. And its last committed entry must be of that
     * term, because only then is its committed log sure to be a prefix of the leader's.
     */
    default boolean confirmsReads() {
        return leaderId() != 0 && commitTerm() == term();
    }

    /**
     * The configuration of which a majority of {@link Membership#voters()} confirms {@link #commitIndex()} as a read
     * index. Null unless this member leads, has committed an entry of its term, and is outside a joint configuration.
     */
    default Membership readVoters() {
        return hasCommittedInTerm() && !membership().isJoint() ? membership() : null;
    }

    default boolean isLeader() {
        return role() == Role.LEADER;
    }
}
