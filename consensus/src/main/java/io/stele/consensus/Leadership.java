package io.stele.consensus;

import java.util.function.LongPredicate;

/** The Raft operations that influence which member leads. */
public interface Leadership extends RaftStatus {
    /** Transfers leadership to a voter, or asks the leader to. May fail silently: check the leader afterwards. */
    void transferLeadership(long target);

    /**
     * The voter to transfer leadership to; 0 if this member does not lead, or no other reachable voter has replied
     * within an election timeout and would campaign. One that keeps up with the log is preferred, then one of normal
     * election priority, then the highest leader priority, then the longest log.
     */
    long successor(LongPredicate isReachable);

    /**
     * How long a write would wait for disks if this peer led: for its own, or for the fsyncs of the fastest quorum that
     * answers. {@code Long.MAX_VALUE} if there is no such quorum, or this member does not lead.
     */
    long writeTicksUnder(long peerId);

    /** Sets what an fsync takes here, and the longest of a write's waits for the disk. Followers tell their leader. */
    void diskDelay(long syncTicks, long diskTicks);

    /** The leader priority of a peer that could be the {@link #successor} now; otherwise negative. */
    long leaderPriority(long peerId);

    /** Becomes a follower without a leadership transfer. */
    void stepDown();

    /** Sets the election priority. It does not end a current leadership. */
    void electionPriority(ElectionPriority value);
}
