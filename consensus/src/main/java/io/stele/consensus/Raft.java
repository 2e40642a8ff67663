package io.stele.consensus;

import io.stele.consensus.log.Entry;
import io.stele.consensus.log.LogReader;
import io.stele.consensus.log.RaftLog;
import io.stele.consensus.log.StagingArea;
import io.stele.consensus.progress.Progress;
import io.stele.membership.Membership;
import io.stele.membership.MembershipChange;
import java.util.function.LongPredicate;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;

/**
 * One member's side of the Raft algorithm: a deterministic state machine without I/O, clock or threads.
 *
 * <p>The node's duty cycle, always in this order:
 *
 * <pre>
 *   step(message)…  tick()…  propose(…)…  requestRead(…)…  onDurable(…)  onApplied(…)      in
 *   if (hasReady()) {
 *       ready = ready();       do what {@link Ready} says, in the order it says
 *       advance();                                                                        out
 *   }
 * </pre>
 *
 * <p>Appending, making durable and applying are three steps. {@code advance()} confirms that the hard state is durable,
 * the messages are sent and the entries are appended, not that they are durable; that is reported later by
 * {@link #onDurable}, and everything that depends on it (the leader's own count, a follower's acknowledgement,
 * applying) waits for it in here. So the node cannot send too early.
 *
 * <p>A member that is the only voter leads from its first batch on.
 *
 * <p>The core does not retry: proposals and reads may be lost when the leader changes. Reads are reported as dropped; a
 * proposal's outcome is known when its index is applied (it is lost when the entry there has another term).
 */
public final class Raft implements Leadership, Proposer {
    private final RaftConfig config;
    private final RaftLog log;
    private final RaftTrace trace;
    private final Outbox outbox;
    private final ExpandableArrayBuffer changeBuffer = new ExpandableArrayBuffer();
    private final MembershipTracker membership;
    private final FollowerRole follower;
    private final CandidateRole candidate;
    private final LeaderRole leader;
    private final TermRules termRules;
    private final VoteFloor voteFloor;

    private Role role = Role.FOLLOWER;
    private ElectionPriority electionPriority = ElectionPriority.NORMAL;
    private long term;
    private long vote;
    private long leaderId;

    /** The last term whose election a leadership transfer began. */
    private long transferTerm = -1;

    /** The leader that told this member to campaign in {@link #transferTerm}, or 0. */
    private long predecessorId;

    private boolean readyTaken;

    public Raft(RaftConfig config, LogReader log, HardState hardState, Membership membership) {
        this(config, log, StagingArea.NONE, hardState, membership, RaftTrace.NONE);
    }

    /**
     * Starts a member.
     *
     * @param log the entries of earlier runs, all durable
     * @param staging where new entries wait for the next {@link Ready}
     * @param hardState the persisted term and vote, and the applied index
     * @param membership the configuration as of the applied index
     */
    public Raft(
            RaftConfig config,
            LogReader log,
            StagingArea staging,
            HardState hardState,
            Membership membership,
            RaftTrace trace) {
        this.config = config.validate();
        this.log = new RaftLog(log, staging, hardState.applied(), config.unstableBytesMax());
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
        this.termRules = new TermRules(this, follower);
        this.membership.activate();
        if (membership().isSoleVoter(config.memberId())) {
            campaign(false);
        }
    }

    // In: time and messages

    public void tick() {
        assert !readyTaken;
        if (role == Role.LEADER) {
            leader.tick();
        } else {
            follower.tick();
        }
    }

    /** Processes a message. Throws, leaving the core unchanged, on one that no correct member sends. */
    public void step(Message message) {
        assert !readyTaken;
        message.check(config.memberId());
        trace.onStep(config.memberId(), message);

        if (!termRules.admit(message)) {
            return;
        }
        switch (message.type()) {
            case PRE_VOTE, VOTE -> {
                if (message.type() == MessageType.VOTE && message.flag()) {
                    transferTerm = term;
                }
                termRules.replyToVote(message);
            }
            case PRE_VOTE_REPLY, VOTE_REPLY -> stepAsCandidate(message);
            case APPEND, HEARTBEAT -> stepAsFollower(message);
            case APPEND_REPLY, HEARTBEAT_REPLY, READ, TRANSFER -> {
                if (role == Role.LEADER) {
                    leader.step(message);
                }
            }
            case READ_REPLY -> {
                if (role == Role.FOLLOWER) {
                    follower.onReadReply(message);
                }
            }
            case SNAPSHOT -> {} // rejected above; snapshots arrive through installSnapshot
            case CAMPAIGN_NOW -> {
                if (role == Role.FOLLOWER && mayCampaign()) {
                    campaign(true);
                    transferTerm = term;
                    predecessorId = message.from();
                }
            }
        }
    }

    private void stepAsCandidate(Message message) {
        if (role == Role.PRE_CANDIDATE || role == Role.CANDIDATE) {
            candidate.onReply(message);
        }
    }

    private void stepAsFollower(Message message) {
        if (role == Role.LEADER || (role == Role.FOLLOWER && leaderId != 0 && leaderId != message.from())) {
            throw new IllegalStateException("two leaders in one term: " + leaderId + " and " + message.from());
        }
        if (role != Role.FOLLOWER) {
            becomeFollower(term, message.from());
        }
        leaderId = message.from();
        if (message.type() == MessageType.APPEND) {
            follower.onAppend(message);
        } else {
            follower.onHeartbeat(message);
        }
    }

    // In: requests

    @Override
    public long propose(byte type, DirectBuffer payload, int offset, int length) {
        assert !readyTaken;
        if (type == Entry.NOOP || type == Entry.MEMBERSHIP) {
            throw new IllegalArgumentException("entries of type " + type + " are made by the core");
        }
        if (length > config.entryBytesMax()) {
            return ProposeResult.TOO_LARGE;
        }
        return role == Role.LEADER ? leader.propose(type, payload, offset, length) : notLeader();
    }

    private long notLeader() {
        return leaderId == 0 ? ProposeResult.NO_LEADER : ProposeResult.NOT_LEADER;
    }

    @Override
    public long proposeMembership(MembershipChange change) {
        assert !readyTaken;
        int length = change.encodedLength();
        if (length > config.entryBytesMax() || change.stepCount() > Limits.CHANGE_STEPS_MAX) {
            return ProposeResult.TOO_LARGE;
        }
        if (role != Role.LEADER) {
            return notLeader();
        }
        long refusal = leader.hasCommittedInTerm() ? membership.refusal(change) : ProposeResult.MEMBERSHIP_PENDING;
        if (refusal != 0) {
            return refusal;
        }
        change.encode(changeBuffer, 0);
        return leader.propose(Entry.MEMBERSHIP, changeBuffer, 0, length);
    }

    @Override
    public void requestRead(long requestId) {
        assert !readyTaken;
        if (role == Role.LEADER) {
            leader.requestRead(requestId, config.memberId());
        } else if (leaderId == 0 || !follower.requestRead(requestId)) {
            outbox.dropRead(requestId);
        }
    }

    @Override
    public void transferLeadership(long target) {
        assert !readyTaken;
        if (role == Role.LEADER) {
            leader.transferTo(target);
        } else if (leaderId != 0) {
            send(MessageType.TRANSFER, leaderId).hint(target);
        }
    }

    /** Campaigns now, without waiting for the election timeout. */
    public void campaign() {
        assert !readyTaken;
        if (role != Role.LEADER && mayCampaign()) {
            campaign(false);
        }
    }

    /**
     * Sets the vote floor after disk damage has truncated the log: the member may have acknowledged entries up to this
     * one. Until its log is repaired, it does not campaign and votes only for candidates whose logs reach the floor, so
     * no leader is elected without those entries. Must be the first call after construction.
     */
    public void raiseVoteFloor(long logIndex, long logTerm) {
        voteFloor.raise(logIndex, logTerm);
    }

    /** Abstains in all terms up to this one, because the member may have voted in them and lost the record. */
    public void abstainThrough(long lastTerm) {
        assert !readyTaken;
        becomeFollower(Math.max(term, lastTerm), 0);
        vote = config.memberId();
    }

    /** Whether a vote floor is in force. */
    public boolean hasVoteFloor() {
        return voteFloor.isInForce();
    }

    @Override
    public void electionPriority(ElectionPriority value) {
        electionPriority = value;
    }

    @Override
    public void stepDown() {
        assert !readyTaken;
        if (role == Role.LEADER) {
            becomeFollower(term, 0);
        }
    }

    // In: results of earlier batches

    /**
     * All entries up to an index are durable.
     *
     * @param epoch what {@link #logEpoch()} was when the fsync <em>began</em>; a report from an older epoch is ignored
     */
    public void onDurable(long logIndex, long epoch) {
        assert !readyTaken;
        if (!log.onDurable(logIndex, epoch)) {
            return;
        }
        if (role == Role.LEADER) {
            leader.onOwnDurable();
        } else {
            follower.onOwnDurable();
        }
    }

    /** All entries up to an index are applied. */
    public void onApplied(long logIndex) {
        log.onApplied(logIndex);
    }

    /**
     * Installs a complete, verified snapshot. Returns false if it is not needed, as the log has already reached it.
     *
     * @param membershipThen the configuration as of {@code logIndex}
     */
    public boolean installSnapshot(long logIndex, long logTerm, Membership membershipThen) {
        assert !readyTaken;
        if (role == Role.LEADER || logIndex <= log.committed()) {
            return false;
        }
        if (log.matches(logIndex, logTerm)) {
            commitTo(logIndex);
            return false;
        }
        if (logTerm > term) {
            becomeFollower(logTerm, 0);
        } else if (role != Role.FOLLOWER) {
            becomeFollower(term, 0);
        }
        log.restore(logIndex, logTerm);
        membership.restore(membershipThen);
        follower.onSnapshotInstalled();
        trace.onSnapshot(config.memberId(), logIndex, logTerm);
        return true;
    }

    /**
     * Reports that the state machine was replaced by another member's state as of {@code logIndex}, an entry that the
     * log holds and that is durable; the log stays as it is. False, and nothing has changed, if the log does not hold
     * the entry, or the state machine had applied beyond it.
     *
     * @param membershipThen the configuration as of {@code logIndex}
     */
    public boolean replaceState(long logIndex, long logTerm, Membership membershipThen) {
        assert !readyTaken;
        if (role == Role.LEADER
                || logIndex < log.applied()
                || logIndex > log.durable()
                || !log.matches(logIndex, logTerm)) {
            return false;
        }
        if (membership().isEmpty()) {
            membership.begin(logIndex, membershipThen);
        }
        commitTo(logIndex);
        log.skipTo(logIndex);
        return true;
    }

    /**
     * Reports that a peer's process appears to have exited. If it is the leader, this follower campaigns after one
     * missed heartbeat. A false report is harmless: members that still hear from the leader grant no pre-vote.
     */
    public void onPeerStopped(long peerId) {
        assert !readyTaken;
        if (role == Role.FOLLOWER && leaderId == peerId) {
            follower.onLeaderStopped();
        } else if (role == Role.LEADER) {
            leader.onPeerStopped(peerId);
        }
    }

    /** Reports that messages to a peer are being lost. */
    public void onUnreachable(long peerId) {
        if (role == Role.LEADER) {
            leader.replicator().onUnreachable(peerId);
        }
    }

    /** Reports that a peer has restarted. */
    public void onPeerRestarted(long peerId) {
        if (role == Role.LEADER) {
            leader.replicator().onPeerRestarted(peerId);
        }
    }

    /** The transfer that a SNAPSHOT message asked for has ended. */
    public void onSnapshotDone(long peerId, boolean installed) {
        if (role == Role.LEADER) {
            leader.replicator().onSnapshotDone(peerId, installed);
        }
    }

    // Out

    public boolean hasReady() {
        return outbox.hasWork() || (role == Role.LEADER ? leader.wantsFlush() : follower.wantsFlush());
    }

    /** The next batch of work. Only {@link #onApplied} may be called until {@link #advance()}. */
    public Ready ready() {
        assert !readyTaken;
        if (role == Role.LEADER) {
            leader.flush();
        } else {
            follower.flush();
        }
        readyTaken = true;
        return outbox.take();
    }

    /** The batch is done: hard state synced, snapshot installed, entries appended, messages sent. */
    public void advance() {
        assert readyTaken;
        readyTaken = false;
        if (outbox.advance() && role == Role.CANDIDATE) {
            candidate.onOwnVoteDurable();
        }
    }

    // State, for the node

    @Override
    public long memberId() {
        return config.memberId();
    }

    @Override
    public Role role() {
        return role;
    }

    @Override
    public long term() {
        return term;
    }

    public long vote() {
        return vote;
    }

    @Override
    public long leaderId() {
        return leaderId;
    }

    @Override
    public long uncommittedBytes() {
        return role == Role.LEADER ? leader.uncommittedBytes() : 0;
    }

    @Override
    public long commitIndex() {
        return log.committed();
    }

    @Override
    public long appliedIndex() {
        return log.applied();
    }

    @Override
    public long durableIndex() {
        return log.durable();
    }

    @Override
    public long lastIndex() {
        return log.lastIndex();
    }

    public long lastTerm() {
        return log.lastTerm();
    }

    @Override
    public int leaderSilentTicks() {
        return role == Role.FOLLOWER && leaderId != 0 ? follower.silentTicks() : 0;
    }

    /** The epoch of what the last batch has appended; see {@link #onDurable}. */
    public long logEpoch() {
        return outbox.logEpoch();
    }

    @Override
    public Membership membership() {
        return membership.active();
    }

    @Override
    public boolean isLed() {
        return role == Role.LEADER
                ? leader.hasCommittedInTerm()
                : leaderId != 0 && leaderSilentTicks() < 2 * config.electionTicks();
    }

    @Override
    public boolean hasCommittedInTerm() {
        return role == Role.LEADER && leader.hasCommittedInTerm();
    }

    @Override
    public long transferTarget() {
        return role == Role.LEADER ? leader.transfer().target() : 0;
    }

    @Override
    public boolean isTransferring() {
        return role == Role.LEADER
                ? leader.transfer().isUnderWay()
                : term == transferTerm && leaderId == 0 && follower.silentTicks() < config.electionTicks();
    }

    @Override
    public long successor(LongPredicate isReachable) {
        return role == Role.LEADER ? leader.successor(isReachable) : 0;
    }

    @Override
    public long matchIndex(long peerId) {
        Progress member = role == Role.LEADER ? leader.progress().get(peerId) : null;
        return member == null ? -1 : member.match();
    }

    @Override
    public boolean hasNormalPriority(long peerId) {
        Progress member = role == Role.LEADER ? leader.progress().get(peerId) : null;
        return member != null && member.hasNormalPriority();
    }

    @Override
    public boolean isMembershipChangePending() {
        return membership.isChangePending();
    }

    // For the roles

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

    boolean mayCampaign() {
        return electionPriority != ElectionPriority.INELIGIBLE
                && !hasVoteFloor()
                && membership().isVoter(config.memberId())
                && log.pendingSnapshotIndex() == 0;
    }

    void campaign(boolean byTransfer) {
        if (config.preVote() && !byTransfer) {
            become(Role.PRE_CANDIDATE, 0);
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
        candidate.begin(byTransfer);
    }

    void becomeLeader() {
        assert outbox.isHardStateDurable() && vote == config.memberId() : "leads before its vote is durable";
        become(Role.LEADER, config.memberId());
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

    void voteFor(long candidateId) {
        assert vote == 0 || vote == candidateId;
        vote = candidateId;
    }

    /** Queues an election message, which also carries the commit index and its term. */
    Message sendElection(MessageType type, long to, long messageTerm) {
        return send(type, to, messageTerm).commit(log.committed()).hint(log.term(log.committed()));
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
        } else if (role != Role.FOLLOWER && !mayCampaign()) {
            becomeFollower(term, 0);
        }
    }

    boolean isDueToLeaveJoint() {
        return membership.isDueToLeave();
    }
}
