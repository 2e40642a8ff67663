package io.stele.consensus;

import io.stele.consensus.log.RaftLog;

/**
 * The vote floor: the last entry that this member may have acknowledged before it lost part of its log. While the floor
 * is in force, the member does not campaign and votes only for logs that reach it. It is lifted when either
 *
 * <ol>
 *   <li>the durable log is at least as up to date as the lost one: its entries come from a leader, and no leader is
 *       elected with less; or
 *   <li>a leader that has learned of the loss since this member started, and so no longer counts the lost entries, has
 *       sent a commit index in its own term, and the durable log has reached it. Lost entries after that index are not
 *       committed, and the old acknowledgements can no longer commit them.
 * </ol>
 *
 * <p>The member reports the loss with a token in its replies. The leader confirms it by echoing the token in its
 * appends.
 */
public final class VoteFloor {
    private final RaftState raft;
    private final RaftLog log;
    private final long token;
    private long index;
    private long term;
    private long leaderCommitIndex;
    private long leaderCommitTerm;

    VoteFloor(RaftState raft) {
        this.raft = raft;
        this.log = raft.log();
        token = raft.config().seed() >>> 1 | 1;
    }

    void raise(long logIndex, long logTerm) {
        index = logIndex;
        term = logTerm;
    }

    /** The token that the leader echoes to confirm the loss; different at each boot. */
    long token() {
        return token;
    }

    boolean isInForce() {
        if (term != 0 && (isReached() || hasReachedLeaderCommit())) {
            term = 0;
        }
        return term != 0;
    }

    private boolean isReached() {
        return reaches(index, term, log.durable(), log.term(log.durable()));
    }

    /** Whether a log that ends at this entry is at least as up to date as the floor. */
    public static boolean reaches(long floorIndex, long floorTerm, long logIndex, long logTerm) {
        return logTerm > floorTerm || (logTerm == floorTerm && logIndex >= floorIndex);
    }

    private boolean hasReachedLeaderCommit() {
        if (leaderCommitTerm == 0 || leaderCommitTerm != raft.term() || log.durable() < leaderCommitIndex) {
            return false;
        }
        boolean isOfOwnTerm = log.matches(leaderCommitIndex, leaderCommitTerm);
        leaderCommitTerm = 0; // if the leader had not committed in its term yet, use its next append
        return isOfOwnTerm;
    }

    /** Called after accepting an append from the current term's leader. */
    void onAppend(Message message) {
        if (term != 0 && message.lossToken() == token && leaderCommitTerm != message.term()) {
            leaderCommitTerm = message.term();
            leaderCommitIndex = message.commit();
        }
    }

    /** Whether a candidate's log that ends at this entry satisfies the vote floor. */
    boolean isSatisfiedBy(long otherLastIndex, long otherLastTerm) {
        return !isInForce() || reaches(index, term, otherLastIndex, otherLastTerm);
    }
}
