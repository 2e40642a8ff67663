package io.stele.consensus;

import io.stele.consensus.quorum.VoteResult;

/**
 * The pre-candidate and candidate roles. A pre-candidate requests pre-votes for the next term without changing any
 * state. With a quorum of them it enters that term, votes for itself and requests votes. Its own vote counts only once
 * it is durable.
 *
 * <p>Unanswered requests are repeated: a voter ignores them while it hears from the leader, which may soon change.
 */
final class CandidateRole {
    private final RaftState raft;
    private final VoteTally tally = new VoteTally();
    private boolean byTransfer;

    CandidateRole(RaftState raft) {
        this.raft = raft;
    }

    /** Starts a round and requests the vote of every voter. */
    void begin(boolean transfers) {
        tally.clear();
        byTransfer = transfers;
        requestVotes();
        if (raft.role() == Role.PRE_CANDIDATE) {
            count(raft.memberId(), true);
        }
    }

    /** Sends a request to each voter that has not replied. */
    void requestVotes() {
        boolean preVote = raft.role() == Role.PRE_CANDIDATE;
        MessageType type = preVote ? MessageType.PRE_VOTE : MessageType.VOTE;
        long term = preVote ? raft.term() + 1 : raft.term();
        long round = preVote && raft.electionPriority() == ElectionPriority.LOW ? Message.LOW : 0;
        for (long memberId : raft.membership().memberIds()) {
            if (memberId != raft.memberId() && raft.membership().isVoter(memberId) && !tally.has(memberId)) {
                raft.sendElection(type, memberId, term)
                        .log(raft.log().lastIndex(), raft.log().lastTerm())
                        .round(round)
                        .flag(byTransfer);
            }
        }
    }

    /** Counts this member's own vote, which is now durable. */
    void onOwnVoteDurable() {
        count(raft.memberId(), true);
    }

    void onReply(Message message) {
        MessageType expected = raft.role() == Role.PRE_CANDIDATE ? MessageType.PRE_VOTE_REPLY : MessageType.VOTE_REPLY;
        if (message.type() == expected) {
            count(message.from(), !message.flag());
        }
    }

    private void count(long memberId, boolean grants) {
        tally.record(memberId, grants);
        VoteResult result = tally.result(raft.membership());
        switch (result) {
            case WON -> {
                if (raft.role() == Role.PRE_CANDIDATE) {
                    raft.becomeCandidate(false);
                } else {
                    raft.becomeLeader();
                }
            }
            case LOST -> raft.becomeFollower(raft.term(), 0);
            case PENDING -> {}
        }
    }
}
