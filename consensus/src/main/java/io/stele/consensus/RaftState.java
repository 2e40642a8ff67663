package io.stele.consensus;

import io.stele.consensus.log.LogReader;
import io.stele.consensus.log.RaftLog;
import io.stele.consensus.log.StagingArea;
import io.stele.membership.Membership;

/**
 * What the roles of one member share: its term, vote, role and log. Every change of the term or the role is a method of
 * this class.
 */
final class RaftState {
    private final RaftConfig config;
    private final RaftLog log;
    private final RaftTrace trace;
    private final Outbox outbox;
    private final MembershipTracker membership;
    private final FollowerRole follower;
    private final CandidateRole candidate;
    private final LeaderRole leader;
    private final VoteFloor voteFloor;

    private Role role = Role.FOLLOWER;
    private ElectionPriority electionPriority = ElectionPriority.NORMAL;
    private boolean isCampaignSafe = true;
    private long term;
    private long vote;
    private long leaderId;
    private long ticks;

    /** See {@link Leadership#writeDelay}; negative until the node reports them. */
    private long syncTicks = -1;

    private long delayTicks = -1;

    /** The last term whose election a leadership transfer began. */
    private long transferTerm = -1;

    /** The leader that told this member to campaign in {@link #transferTerm}, or 0. */
    private long predecessorId;

    RaftState(
            RaftConfig config,
            LogReader log,
            StagingArea staging,
            HardState hardState,
            Membership membership,
            RaftTrace trace) {
        this.config = config.validate();
        this.log = new RaftLog(log, staging, hardState.applied(), config.unstableBytesMax());
        this.log.commitTo(hardState.commit());
        this.trace = trace;
        this.term = hardState.term();
        this.vote = hardState.vote();

        this.membership = new MembershipTracker(this, membership);
        this.outbox = new Outbox(this, this.membership);
        if (this.log.lastTerm() > term) {
            throw new IllegalArgumentException(
                    "the log ends in term " + this.log.lastTerm() + ", the hard state knows only " + term);
        }
        this.voteFloor = new VoteFloor(this);
        this.follower = new FollowerRole(this);
        this.candidate = new CandidateRole(this);
        this.leader = new LeaderRole(this);
        this.membership.activate();
    }

    long memberId() {
        return config.memberId();
    }

    Role role() {
        return role;
    }

    long term() {
        return term;
    }

    long vote() {
        return vote;
    }

    long leaderId() {
        return leaderId;
    }

    Membership membership() {
        return membership.active();
    }

    MembershipTracker membershipTracker() {
        return membership;
    }

    FollowerRole follower() {
        return follower;
    }

    ElectionTimer timer() {
        return follower.timer();
    }

    long ticks() {
        return ticks;
    }

    void tick() {
        ticks++;
        if (role == Role.LEADER) {
            leader.tick();
        } else {
            follower.tick();
        }
    }

    long syncTicks() {
        return syncTicks;
    }

    long delayTicks() {
        return delayTicks;
    }

    void writeDelay(long ofSync, long ofWrite) {
        syncTicks = ofSync;
        delayTicks = ofWrite;
    }

    CandidateRole candidate() {
        return candidate;
    }

    boolean hasVoteFloor() {
        return voteFloor.isInForce();
    }

    ElectionPriority electionPriority() {
        return electionPriority;
    }

    Outbox outbox() {
        return outbox;
    }

    VoteFloor voteFloor() {
        return voteFloor;
    }

    RaftConfig config() {
        return config;
    }

    RaftLog log() {
        return log;
    }

    RaftTrace trace() {
        return trace;
    }

    LeaderRole leader() {
        return leader;
    }

    void campaignIsSafe(boolean value) {
        isCampaignSafe = value;
    }

    /** What this member tells its leader, which knows the configuration better. */
    boolean isEligible() {
        return isCampaignSafe && !hasVoteFloor() && electionPriority != ElectionPriority.INELIGIBLE;
    }

    boolean mayCampaign() {
        return maySucceed() && electionPriority != ElectionPriority.ON_TRANSFER;
    }

    /** Whether this member campaigns if its leader tells it to. */
    boolean maySucceed() {
        return isEligible() && membership().isVoter(config.memberId()) && log.pendingSnapshotIndex() == 0;
    }

    void campaign(boolean byTransfer) {
        if (config.preVote() && !byTransfer) {
            become(Role.PRE_CANDIDATE, 0);
            timer().onPreVote();
            candidate.begin(false);
        } else {
            becomeCandidate(byTransfer);
        }
    }

    void resendVoteRequests() {
        candidate.requestVotes();
    }

    void becomeCandidate(boolean byTransfer) {
        term++;
        vote = config.memberId();
        become(Role.CANDIDATE, 0);
        timer().onVote();
        candidate.begin(byTransfer);
    }

    void becomeLeader() {
        assert outbox.isHardStateDurable() && vote == config.memberId() : "leads before its vote is durable";
        become(Role.LEADER, config.memberId());
        timer().onLeader(syncTicks);
        leader.begin();
        if (term == transferTerm && predecessorId != 0 && !membership().contains(predecessorId)) {
            // A removed leader gets no appends. This tells it where to forward the writes that it still holds.
            send(MessageType.HEARTBEAT, predecessorId);
        }
        predecessorId = 0;
    }

    void becomeFollower(long newTerm, long newLeaderId) {
        assert newTerm >= term;
        if (newTerm > term) {
            term = newTerm;
            vote = 0;
        }
        become(Role.FOLLOWER, newLeaderId);
    }

    private void become(Role newRole, long newLeaderId) {
        if (role == Role.LEADER) {
            leader.end();
        }
        role = newRole;
        leaderId = newLeaderId;
        follower.begin();
        trace.onRole(config.memberId(), role, term);
    }

    void electionPriority(ElectionPriority value) {
        electionPriority = value;
    }

    /** Follows the sender of an append or a heartbeat of the current term. */
    void follow(long senderId) {
        if (role == Role.LEADER || (role == Role.FOLLOWER && leaderId != 0 && leaderId != senderId)) {
            throw new IllegalStateException("two leaders in one term: " + leaderId + " and " + senderId);
        }
        if (role != Role.FOLLOWER) {
            becomeFollower(term, senderId);
        }
        leaderId = senderId;
    }

    /** Campaigns because the leader transfers its leadership to this member. */
    void succeed(long transferringLeaderId) {
        campaign(true);
        onTransferElection();
        predecessorId = transferringLeaderId;
    }

    /** A leadership transfer began the election of the current term. */
    void onTransferElection() {
        transferTerm = term;
    }

    boolean isInTransferElection() {
        return term == transferTerm && leaderId == 0;
    }

    void abstainThrough(long lastTerm) {
        candidate.withdraw();
        becomeFollower(Math.max(term, lastTerm), 0);
        vote = config.memberId();
    }

    void voteFor(long candidateId) {
        assert vote == 0 || vote == candidateId;
        if (vote == 0) {
            timer().onVote();
        }
        vote = candidateId;
    }

    /** Queues an election message, which also carries the commit index and its term. */
    Message sendElection(MessageType type, long to, long messageTerm) {
        return send(type, to, messageTerm).commit(log.committed()).commitTerm(log.term(log.committed()));
    }

    Message send(MessageType type, long to) {
        return send(type, to, term);
    }

    Message send(MessageType type, long to, long messageTerm) {
        return outbox.nextMessage().reset(type, config.memberId(), to, messageTerm);
    }

    void commitTo(long logIndex) {
        if (logIndex > log.committed()) {
            log.commitTo(logIndex);
            trace.onCommit(config.memberId(), logIndex, term);
        }
        membership.activate();
    }

    void onMembership() {
        if (role == Role.LEADER) {
            leader.onMembership();
        } else if (role != Role.FOLLOWER && !maySucceed()) {
            becomeFollower(term, 0);
        }
    }

    boolean isDueToLeaveJoint() {
        return membership.isDueToLeave();
    }
}
