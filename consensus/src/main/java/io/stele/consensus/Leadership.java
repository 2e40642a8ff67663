package io.stele.consensus;

/** The Raft operations that influence which member leads. */
public interface Leadership extends RaftStatus {
    /** Hands leadership over to a voter, or asks the leader to. It may fail silently: watch the leader. */
    void transferLeadership(long target);

    /** Becomes a follower without a leadership transfer. */
    void stepDown();

    /** Sets the election priority. It does not end a current leadership. */
    void fitness(Fitness value);
}
