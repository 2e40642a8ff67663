package io.stele.consensus;

import io.stele.consensus.log.Entry;
import io.stele.consensus.log.LogReader;
import io.stele.consensus.log.RaftLog;
import io.stele.consensus.log.StagingArea;
import io.stele.consensus.progress.Progress;
import io.stele.membership.Membership;
import io.stele.membership.MembershipChange;
import java.util.function.LongSupplier;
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
 * <p>Appending, making durable and applying are three steps. {@code advance()} confirms that the messages are sent and
 * the entries are appended, not that they are durable; that is reported later by {@link #onDurable}, and everything
 * that depends on it (the leader's own count, a follower's acknowledgement, applying) waits for it in here. So the node
 * cannot send too early.
 *
 * <p>A member that is the only voter leads as soon as its vote is durable.
 *
 * <p>The core does not retry: proposals and reads may be lost when the leader changes. Reads are reported as dropped; a
 * proposal's outcome is known when its index is applied (it is lost when the entry there has another term).
 */
public final class Raft implements Leadership, Proposer {
    private final RaftState state;
    private final Inbox inbox;
    private final RaftConfig config;
    private final RaftLog log;
    private final RaftTrace trace;
    private final Outbox outbox;
    private final ExpandableArrayBuffer changeBuffer = new ExpandableArrayBuffer();
    private final MembershipTracker membership;
    private final FollowerRole follower;

    private final LeaderRole leader;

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
        state = new RaftState(config, log, staging, hardState, membership, trace);
        inbox = new Inbox(state);
        this.config = state.config();
        this.log = state.log();
        this.trace = trace;
        this.membership = state.membershipTracker();
        outbox = state.outbox();
        follower = state.follower();
        leader = state.leader();
        if (membership().isSoleVoter(config.memberId())) {
            state.campaign(false);
        }
    }

    // In: time and messages

    public void tick() {
        assert !readyTaken;
        state.tick();
    }

    @Override
    public int ticksUntilDue() {
        if (isLeader()) {
            return leader.ticksUntilHeartbeat();
        }
        boolean follows = state.role() == Role.FOLLOWER && state.leaderId() != 0;
        return follows ? Math.max(1, config.heartbeatTicks() + 1 - leaderSilentTicks()) : 1;
    }

    /** Processes a message. Throws, leaving the core unchanged, on one that no correct member sends. */
    public void step(Message message) {
        assert !readyTaken;
        message.check(config.memberId());
        trace.onStep(config.memberId(), message);

        inbox.step(message);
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
        return isLeader() ? leader.propose(type, payload, offset, length) : notLeader();
    }

    @Override
    public long proposeDespiteTransfer(byte type, DirectBuffer payload, int offset, int length) {
        long result = propose(type, payload, offset, length);
        return result == ProposeResult.TRANSFERRING
                ? leader.proposeDespiteTransfer(type, payload, offset, length)
                : result;
    }

    private long notLeader() {
        return state.leaderId() == 0 ? ProposeResult.NO_LEADER : ProposeResult.NOT_LEADER;
    }

    @Override
    public long proposeMembership(MembershipChange change) {
        assert !readyTaken;
        int length = change.encodedLength();
        if (length > config.entryBytesMax() || change.stepCount() > Limits.CHANGE_STEPS_MAX) {
            return ProposeResult.TOO_LARGE;
        }
        if (!isLeader()) {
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
        if (isLeader()) {
            leader.requestRead(requestId, config.memberId());
        } else if (state.leaderId() == 0 || !follower.requestRead(requestId)) {
            outbox.dropRead(requestId);
        }
    }

    @Override
    public void transferLeadership(long target) {
        assert !readyTaken;
        if (isLeader()) {
            leader.transferTo(target);
        } else if (state.leaderId() != 0) {
            state.send(MessageType.TRANSFER, state.leaderId()).transferTarget(target);
        }
    }

    /** Campaigns now, without waiting for the election timeout. */
    public void campaign() {
        assert !readyTaken;
        if (!isLeader() && state.mayCampaign()) {
            state.campaign(false);
        }
    }

    /**
     * Sets the vote floor after disk damage has truncated the log: the member may have acknowledged entries up to this
     * one. Until its log is repaired, it does not campaign and votes only for candidates whose logs reach the floor, so
     * no leader is elected without those entries.
     */
    public void raiseVoteFloor(long logIndex, long logTerm) {
        state.voteFloor().raise(logIndex, logTerm);
    }

    /** Abstains in all terms up to this one, because the member may have voted in them and lost the record. */
    public void abstainThrough(long lastTerm) {
        assert !readyTaken;
        state.abstainThrough(lastTerm);
    }

    /** Becomes a follower without a leader, on joining a history in which this term may have another leader. */
    public void forgetLeader() {
        assert !readyTaken;
        state.becomeFollower(state.term(), 0);
        state.candidate().withdraw();
    }

    /**
     * Becomes a follower, and drops the entries after the commit index. Safe only if no leader of the member's
     * history can have committed them, or under a vote floor that covers them.
     */
    public void discardUncommitted() {
        forgetLeader();
        if (log.lastIndex() > log.committed()) {
            log.truncateFrom(log.committed() + 1);
            trace.onTruncate(config.memberId(), log.committed() + 1);
        }
    }

    /** Whether a vote floor is in force. */
    public boolean hasVoteFloor() {
        return state.hasVoteFloor();
    }

    @Override
    public void mayCampaign(boolean value) {
        state.campaignIsSafe(value);
    }

    @Override
    public void electionPriority(ElectionPriority value) {
        state.electionPriority(value);
    }

    @Override
    public void writeDelay(long syncTicks, long delayTicks) {
        state.writeDelay(syncTicks, delayTicks);
    }

    @Override
    public void stepDown() {
        assert !readyTaken;
        if (isLeader()) {
            state.becomeFollower(state.term(), 0);
        }
    }

    // In: results of earlier batches

    /** This term and vote are durable. Reports come in order, and may repeat or leave out a state. */
    public void onHardStateDurable(long term, long vote) {
        assert !readyTaken;
        if (outbox.onHardStateDurable(term, vote)) {
            state.candidate().onOwnVoteDurable();
        }
    }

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
        if (isLeader()) {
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
        if (isLeader() || logIndex <= log.committed()) {
            return false;
        }
        if (log.matches(logIndex, logTerm)) {
            state.commitTo(logIndex);
            return false;
        }
        if (logTerm > state.term()) {
            state.becomeFollower(logTerm, 0);
        } else if (state.role() != Role.FOLLOWER) {
            state.becomeFollower(state.term(), 0);
        }
        state.candidate().withdraw();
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
        if (isLeader() || logIndex < log.applied() || logIndex > log.durable() || !log.matches(logIndex, logTerm)) {
            return false;
        }
        if (membership().isEmpty()) {
            membership.begin(logIndex, membershipThen);
        }
        state.commitTo(logIndex);
        log.skipTo(logIndex);
        return true;
    }

    /**
     * Reports that a peer's process appears to have exited. If it is the leader, this follower campaigns after one
     * missed heartbeat. A false report is harmless: members that still hear from the leader grant no pre-vote.
     */
    public void onPeerStopped(long peerId) {
        assert !readyTaken;
        if (state.role() == Role.FOLLOWER && state.leaderId() == peerId) {
            state.timer().onLeaderStopped();
        } else if (isLeader()) {
            leader.onPeerStopped(peerId);
        }
    }

    /** Reports that messages to a peer are being lost. */
    public void onUnreachable(long peerId) {
        if (isLeader()) {
            leader.replicator().onUnreachable(peerId);
        }
    }

    /** Reports that a peer has restarted. */
    public void onPeerRestarted(long peerId) {
        if (isLeader()) {
            leader.replicator().onPeerRestarted(peerId);
        }
    }

    /** The transfer that a SNAPSHOT message asked for has ended. */
    public void onSnapshotDone(long peerId, boolean installed) {
        if (isLeader()) {
            leader.replicator().onSnapshotDone(peerId, installed);
        }
    }

    // Out

    public boolean hasReady() {
        return outbox.hasWork() || (isLeader() ? leader.wantsFlush() : follower.wantsFlush());
    }

    /** The next batch of work. Only {@link #onApplied} may be called until {@link #advance()}. */
    public Ready ready() {
        assert !readyTaken;
        if (isLeader()) {
            leader.flush();
        } else {
            follower.flush();
        }
        readyTaken = true;
        return outbox.take();
    }

    /** The batch is done:  snapshot installed, entries appended, messages sent. */
    public void advance() {
        assert readyTaken;
        readyTaken = false;
        outbox.advance();
    }

    // State, for the node

    @Override
    public long memberId() {
        return config.memberId();
    }

    @Override
    public Role role() {
        return state.role();
    }

    @Override
    public long term() {
        return state.term();
    }

    public long vote() {
        return state.vote();
    }

    @Override
    public long leaderId() {
        return state.leaderId();
    }

    @Override
    public long uncommittedBytes() {
        return isLeader() ? leader.uncommittedBytes() : 0;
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

    /** The term of the entry at the durable index. */
    public long durableTerm() {
        return log.term(log.durable());
    }

    @Override
    public long commitTerm() {
        return log.term(log.committed());
    }

    public long lastTerm() {
        return log.lastTerm();
    }

    @Override
    public int leaderSilentTicks() {
        return state.role() == Role.FOLLOWER && state.leaderId() != 0
                ? state.timer().elapsed()
                : 0;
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
        return isLeader()
                ? leader.hasCommittedInTerm()
                : state.leaderId() != 0
                        && leaderSilentTicks() < 2 * state.timer().baseTicks();
    }

    @Override
    public boolean hasCommittedInTerm() {
        return isLeader() && leader.hasCommittedInTerm();
    }

    @Override
    public long transferTarget() {
        return isLeader() ? leader.transfer().target() : 0;
    }

    @Override
    public boolean isTransferring() {
        return isLeader()
                ? leader.transfer().isUnderWay()
                : state.isInTransferElection()
                        && (state.role() == Role.CANDIDATE
                                || state.timer().elapsed() < state.timer().baseTicks());
    }

    @Override
    public void successorOnRemoval(LongSupplier choice) {
        leader.successorOnRemoval(choice);
    }

    @Override
    public long leaderPriority(long peerId) {
        Progress member = isLeader() ? leader.progress().get(peerId) : null;
        return member != null && leader.maySucceed(member) ? member.leaderPriority() : -1;
    }

    @Override
    public long writeTicksUnder(long memberId) {
        Progress member = isLeader() ? leader.progress().get(memberId) : null;
        boolean mayLead = member != null && (memberId == memberId() || leader.maySucceed(member));
        return mayLead ? leader.pace().writeTicksUnder(member) : WriteDelay.UNBOUNDED;
    }

    @Override
    public boolean isOutOfSpace(long peerId) {
        Progress member = unlessSilent(peerId);
        return member != null && WriteDelay.isOutOfSpace(member.delayTicks());
    }

    @Override
    public boolean isSilent(long peerId) {
        return isLeader() && unlessSilent(peerId) == null;
    }

    /** The progress of a member; null if it is silent or unknown, or if this member does not lead. */
    private Progress unlessSilent(long memberId) {
        Progress member = isLeader() ? leader.progress().get(memberId) : null;
        return member == null || leader.pace().isSilent(member) ? null : member;
    }

    @Override
    public boolean awaitsReports() {
        return isLeader() && leader.pace().awaitsReports();
    }

    @Override
    public boolean needsFullFollower() {
        return isLeader() && leader.pace().needsFullFollower();
    }

    @Override
    public boolean hasQuorumWithSpace(boolean hasOwnSpace) {
        return !isLeader() || leader.pace().hasQuorumWithSpace(hasOwnSpace);
    }

    @Override
    public long replyTimeoutTicks(long peerId) {
        Progress member = isLeader() ? leader.progress().get(peerId) : null;
        return member == null ? state.timer().baseTicks() : leader.pace().replyTimeoutTicks(member);
    }

    @Override
    public long matchIndex(long peerId) {
        Progress member = isLeader() ? leader.progress().get(peerId) : null;
        return member == null ? -1 : member.match();
    }

    @Override
    public boolean hasNormalPriority(long peerId) {
        Progress member = unlessSilent(peerId);
        return member != null && member.hasNormalPriority();
    }

    @Override
    public boolean isMembershipChangePending() {
        return membership.isChangePending();
    }

    /** For tests. */
    RaftState state() {
        return state;
    }
}
