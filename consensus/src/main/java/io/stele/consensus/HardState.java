package io.stele.consensus;

/**
 * A member's persistent Raft state, and its applied index at start-up.
 *
 * @param term the highest term it has seen; durable before any message of that term is sent
 * @param vote the member it voted for in that term, or 0; durable before the vote is sent
 * @param applied the applied index
 * @param commit the last entry known to be committed, at least {@code applied}. Raft is safe with any such entry, so
 *     the node decides when to save it
 */
public record HardState(long term, long vote, long applied, long commit) {
    /** A member that has never run. */
    public static final HardState INITIAL = new HardState(0, 0, 0);

    /** Rejects impossible values. */
    public HardState {
        if (term < 0 || applied < 0 || (term == 0 && (vote != 0 || applied != 0))) {
            throw new IllegalArgumentException("impossible: term " + term + ", vote " + vote + ", applied " + applied);
        }
        if (commit < applied) {
            throw new IllegalArgumentException("commit index " + commit + " is below the applied index " + applied);
        }
    }

    /** For a member that knows of no commit beyond what it has applied. */
    public HardState(long term, long vote, long applied) {
        this(term, vote, applied, applied);
    }
}
