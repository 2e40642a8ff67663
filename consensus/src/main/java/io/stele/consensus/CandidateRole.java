package io.stele.consensus;

import io.stele.consensus.quorum.VoteResult;

/**
 * The pre-candidate and candidate roles. A pre-candidate requests pre-votes for the next term without changing any
 * state. With a quorum of them it enters that term, votes for itself and requests votes. Its own vote counts only once
 * it is durable.
 *
 * <p>Unanswered requests are repeated: a voter ignores them while it hears from the leader, which may soon change.
 *
 * <p>Votes count for as long as their term lasts, also after the candidate has timed out and asks for pre-votes again.
 * So no voter is too slow to elect it.
 */
final class CandidateRole {
    private final RaftState raft;
    private final VoteTally preVotes = new VoteTally();
    private final VoteTally votes = new VoteTally();

    /** The term of this member's undecided candidacy, or 0. */
    private long candidacyTerm;

    private long votesRequestedTicks;
    private boolean byTransfer;

    CandidateRole(RaftState raft) {
        this.raft = raft;
    }

    /** Starts a round and requests the vote of every voter. */
    void begin(boolean transfers) {
        byTransfer = transfers;
        if (raft.role() == Role.PRE_CANDIDATE) {
            preVotes.clear();
            requestVotes();
            countPreVote(raft.memberId(), true);
        } else {
            votes.clear();
            candidacyTerm = raft.term();
            requestVotes();
        }
    }

    /** How long ago the vote requests left. For a winner, that is at least a round trip to a quorum. */
    int ticksSinceVoteRequests() {
        return (int) Math.min(raft.ticks() - votesRequestedTicks, Limits.ELECTION_TICKS_MAX);
    }

    /** Stops counting votes: they were cast for a log that this member no longer has. */
    void withdraw() {
        candidacyTerm = 0;
    }

    /** Asks the voters that have not replied. */
    void requestVotes() {
        boolean preVote = raft.role() == Role.PRE_CANDIDATE;
        MessageType type = preVote ? MessageType.PRE_VOTE : MessageType.VOTE;
        long term = preVote ? raft.term() + 1 : raft.term();
        boolean hasLowPriority = preVote && raft.electionPriority() == ElectionPriority.LOW;

        for (long memberId : raft.membership().memberIds()) {
            if (memberId != raft.memberId()
                    && raft.membership().isVoter(memberId)
                    && !(preVote ? preVotes : votes).has(memberId)) {
                raft.sendElection(type, memberId, term)
                        .log(raft.log().lastIndex(), raft.log().lastTerm())
                        .lowPriority(hasLowPriority)
                        .byTransfer(byTransfer);
            }
        }
    }

    /** Counts this member's own vote, which is now durable. */
    void onOwnVoteDurable() {
        votesRequestedTicks = raft.ticks();
        countVote(raft.memberId(), true);
    }

    void onReply(Message message) {
        if (message.type() == MessageType.VOTE_REPLY) {
            countVote(message.from(), !message.refused());
        } else if (raft.role() == Role.PRE_CANDIDATE && (message.refused() || message.term() > raft.term())) {
            countPreVote(message.from(), !message.refused());
        }
    }

    private void countPreVote(long memberId, boolean grants) {
        preVotes.record(memberId, grants);
        switch (preVotes.result(raft.membership())) {
            case WON -> raft.becomeCandidate(false);
            case LOST -> raft.becomeFollower(raft.term(), 0);
            case PENDING -> {}
        }
    }

    private void countVote(long memberId, boolean grants) {
        if (candidacyTerm != raft.term()
                || raft.leaderId() != 0
                || (raft.role() != Role.CANDIDATE && !raft.mayCampaign())) {
            return;
        }
        votes.record(memberId, grants);
        VoteResult result = votes.result(raft.membership());
        if (result == VoteResult.WON) {
            withdraw();
            raft.becomeLeader();
        } else if (result == VoteResult.LOST) {
            withdraw();
            raft.becomeFollower(raft.term(), 0);
        }
    }
}
