package io.stele.consensus.quorum;

/** The state of an election. */
public enum VoteResult {
    /** The outcome is still open. */
    PENDING,
    /** Enough voters have refused: it cannot be won any more. */
    LOST,
    /** A quorum has granted. */
    WON
}
