package io.stele.consensus;

/** A member's Raft role. */
public enum Role {
    FOLLOWER,
    /** Collects pre-votes, without raising its term. */
    PRE_CANDIDATE,
    CANDIDATE,
    LEADER
}
