package io.stele.consensus;

import java.util.function.LongPredicate;

/** The Raft operations that influence which member leads. */
public interface Leadership extends RaftStatus {
    /** Transfers leadership to a voter, or asks the leader to. May fail silently: check the leader afterwards. */
    void transferLeadership(long target);

    /**
     * The voter to transfer leadership to; 0 if this member does not lead, or no other reachable voter has replied
     * within an election timeout and would campaign. One that keeps up with the log is preferred, then one of normal
     * election priority, then the longest log.
     */
    long successor(LongPredicate isReachable);

    /** Becomes a follower without a leadership transfer. */
    void stepDown();

    /** Sets the election priority. It does not end a current leadership. */
    void electionPriority(ElectionPriority value);
}
