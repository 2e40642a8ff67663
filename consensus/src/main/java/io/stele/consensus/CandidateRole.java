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

    private long preVoteBeganTicks;
    private long preVoteSentTicks = Long.MAX_VALUE;
    private boolean byTransfer;

    CandidateRole(RaftState raft) {
        this.raft = raft;
    }

    /** Starts a round and requests the vote of every voter. */
    void begin(boolean transfers) {
        byTransfer = transfers;
        if (raft.role() == Role.PRE_CANDIDATE) {
            preVotes.clear();
            preVoteBeganTicks = raft.ticks();
            requestVotes();
            countPreVote(raft.memberId(), true);
        } else {
            votes.clear();
            candidacyTerm = raft.term();
            requestVotes();
        }
    }

    /** Stops counting votes: they were cast for a log that this member no longer has. */
    void withdraw() {
        candidacyTerm = 0;
    }

    /** A pre-vote request also goes to voters that have replied: it keeps them from campaigning meanwhile. */
    void requestVotes() {
        boolean preVote = raft.role() == Role.PRE_CANDIDATE;
        MessageType type = preVote ? MessageType.PRE_VOTE : MessageType.VOTE;
        long term = preVote ? raft.term() + 1 : raft.term();
        boolean hasLowPriority = preVote && raft.electionPriority() == ElectionPriority.LOW;

        if (preVote) {
            preVoteSentTicks = raft.ticks();
        }
        for (long memberId : raft.membership().memberIds()) {
            if (memberId != raft.memberId()
                    && raft.membership().isVoter(memberId)
                    && (preVote || !votes.has(memberId))) {
                raft.sendElection(type, memberId, term)
                        .log(raft.log().lastIndex(), raft.log().lastTerm())
                        .lowPriority(hasLowPriority)
                        .byTransfer(byTransfer);
            }
        }
    }

    /** Counts this member's own vote, which is now durable. */
    void onOwnVoteDurable() {
        countVote(raft.memberId(), true);
    }

    void onReply(Message message) {
        if (message.type() == MessageType.VOTE_REPLY) {
            countVote(message.from(), !message.refused());
            return;
        }
        if (raft.leaderId() == 0) {
            timeReply();
        }
        if (raft.role() == Role.PRE_CANDIDATE && (message.refused() || message.term() > raft.term())) {
            countPreVote(message.from(), !message.refused());
        }
    }

    /**
     * A reply does not say which request it answers, so the round trip is at least the time since the last one. If
     * replies are late for a round that has ended, the next round lasts as long as this one would have had to.
     */
    private void timeReply() {
        long ticks = raft.ticks() - preVoteSentTicks - 1;
        if (ticks > raft.config().electionTicks() / 2 && raft.role() != Role.PRE_CANDIDATE) {
            ticks = raft.ticks() - preVoteBeganTicks;
        }
        raft.timer().roundTripTicks(Math.max(raft.timer().roundTripTicks(), ticks));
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
            raft.timer().onElectionLost();
        }
    }
}
