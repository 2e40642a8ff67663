package io.stele.consensus;

/**
 * The rules for message terms (§5.1) and for granting votes (§5.2, §5.4.1; pre-vote and leader stickiness: §9.6 and
 * §6.4 of the dissertation).
 *
 * <p>Members that campaign simultaneously would grant each other pre-votes, enter the next term together and split the
 * vote. A tie-break lets one go first: normal before low election priority, then the more up-to-date log, then the
 * higher ID. The others yield to it. This affects only pre-votes, which are not binding.
 */
final class TermRules {
    private final RaftState raft;
    private final RaftConfig config;
    private final ElectionTimer timer;

    TermRules(RaftState raft, ElectionTimer timer) {
        this.raft = raft;
        this.config = raft.config();
        this.timer = timer;
    }

    /** Adopts a higher term; returns false if the message is to be dropped. */
    boolean admit(Message message) {
        if (message.isElectionMessage()) {
            learnCommit(message);
        }
        if (message.term() > raft.term()) {
            return admitHigher(message);
        }
        if (message.term() < raft.term()) {
            replyToLowerTerm(message);
            return false;
        }
        return true;
    }

    /**
     * Adopts the commit index of an election message, which is valid whatever the term. Otherwise a leader that removed
     * itself could block elections for ever: its log is longer, so it rejects the remaining voter, which has not
     * learned of the removal and still needs its vote.
     */
    private void learnCommit(Message message) {
        if (raft.role() != Role.LEADER && raft.log().matches(message.commit(), message.commitTerm())) {
            raft.commitTo(message.commit());
        }
    }

    private boolean admitHigher(Message message) {
        MessageType type = message.type();
        boolean asksForVote = type == MessageType.PRE_VOTE || type == MessageType.VOTE;
        if (asksForVote && !message.byTransfer() && config.checkQuorum() && hasRecentLeaderContact()) {
            return false; // the leader is alive: ignore the request and its term
        }
        boolean ofFutureTerm =
                type == MessageType.PRE_VOTE || (type == MessageType.PRE_VOTE_REPLY && !message.refused());
        if (!ofFutureTerm) {
            raft.becomeFollower(message.term(), message.isFromLeader() ? message.from() : 0);
            timer.onLaterTerm();
        }
        return true;
    }

    private boolean hasRecentLeaderContact() {
        return raft.role() == Role.LEADER || (raft.leaderId() != 0 && timer.hasRecentContact());
    }

    /**
     * Tells a sender with a stale term the current one. It may be a leader that was deposed during a partition. Or it
     * may be a pre-candidate whose term is too low for this member, while this member's own requests are ignored
     * because a leader is alive. Neither makes progress until it learns the term.
     */
    private void replyToLowerTerm(Message message) {
        if (message.isFromLeader() && (config.checkQuorum() || config.preVote())) {
            raft.send(MessageType.APPEND_REPLY, message.from()).refused(true);
        } else if (message.type() == MessageType.PRE_VOTE) {
            raft.sendElection(MessageType.PRE_VOTE_REPLY, message.from(), raft.term())
                    .refused(true);
        }
    }

    void replyToVote(Message message) {
        boolean preVote = message.type() == MessageType.PRE_VOTE;
        if (preVote
                && (timer.awaitsWinner(raft.vote() == message.from())
                        || timer.awaitsRivalOtherThan(message.from())
                        || !raft.outbox().isHardStateDurable())) {
            return; // another candidate would undo the election that is under way
        }
        boolean free = raft.vote() == message.from()
                || (raft.vote() == 0 && raft.leaderId() == 0)
                || (preVote && message.term() > raft.term());
        // The commit index matters for a log from another bootstrap, whose terms prove nothing.
        boolean grants = free
                && message.logIndex() >= raft.log().committed()
                && raft.log().isUpToDate(message.logIndex(), message.logTerm())
                && raft.voteFloor().isSatisfiedBy(message.logIndex(), message.logTerm());
        boolean goesFirst = grants && preVote && winsTieBreak(message);
        if (goesFirst && raft.role() == Role.FOLLOWER) {
            raft.campaign(false);
        }
        if (goesFirst && timer.isInFirstHalf()) {
            return; // the rival repeats its request, and gets the pre-vote if this campaign does not succeed soon
        }
        MessageType reply = preVote ? MessageType.PRE_VOTE_REPLY : MessageType.VOTE_REPLY;
        // A grant carries the requested term. A refusal carries this member's, so that a lagging pre-candidate learns
        // it.
        raft.sendElection(reply, message.from(), grants ? message.term() : raft.term())
                .refused(!grants);
        if (grants && !preVote) {
            if (raft.role() == Role.PRE_CANDIDATE) {
                awaitRival();
            }
            raft.voteFor(message.from());
        } else if (grants && !goesFirst && !hasRecentLeaderContact() && timer.tryYield(message.from())) {
            awaitRival();
        }
    }

    private boolean hasEqualLog(Message rival) {
        return rival.logIndex() == raft.log().lastIndex()
                && rival.logTerm() == raft.log().lastTerm();
    }

    /** Whether this member wins the tie-break against a pre-candidate whose log is at least as up to date. */
    private boolean winsTieBreak(Message rival) {
        boolean campaigns = raft.role() == Role.PRE_CANDIDATE;
        if (!raft.mayCampaign() || (!campaigns && raft.role() != Role.FOLLOWER)) {
            return false;
        }
        if (rival.term() > raft.term() + 1) {
            return false; // the rival's term is ahead
        }
        boolean logsAreEqual = hasEqualLog(rival);
        boolean hasLowPriority = raft.electionPriority() == ElectionPriority.LOW;
        boolean rivalHasLowPriority = rival.lowPriority();
        if (!logsAreEqual || hasLowPriority != rivalHasLowPriority) {
            return logsAreEqual && rivalHasLowPriority;
        }
        return campaigns && raft.memberId() > rival.from();
    }

    /** Gives up this member's own campaign, and a leader that has fallen silent. */
    private void awaitRival() {
        if (raft.role() != Role.FOLLOWER || raft.leaderId() != 0) {
            raft.becomeFollower(raft.term(), 0);
        }
    }
}
