package io.stele.consensus;

import io.stele.consensus.log.Entry;
import io.stele.consensus.log.RaftLog;
import io.stele.consensus.progress.Progress;
import io.stele.consensus.progress.ProgressTable;
import io.stele.consensus.quorum.Quorum;
import io.stele.membership.MembershipChange;
import java.util.function.LongSupplier;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * The leader role: accepts proposals, tracks replication, commits, sends heartbeats and confirms reads.
 *
 * <p>Like any voter, the leader counts towards a quorum only with its durable entries. It commits only entries of its
 * own term by counting replicas (§5.4.2); these are the entries from its first one on.
 */
final class LeaderRole {
    private static final int ROUNDS_IN_FLIGHT_MAX = 4;

    private final RaftState raft;
    private final RaftConfig config;
    private final RaftLog log;
    private final ProgressTable progress;
    private final Replicator replicator;
    private final ClusterPace pace;
    private final Transfer transfer;
    private final UncommittedWindow window;
    private final ReadQueue reads;
    private final UnsafeBuffer leaveJoint;
    private LongSupplier successorOnRemoval = () -> 0;
    private long firstOwnIndex;
    private long round;
    private long confirmedRound;
    private int heartbeatElapsed;
    private int learnerHeartbeatElapsed;
    private int checkElapsed;

    LeaderRole(RaftState raft) {
        this.raft = raft;
        this.config = raft.config();
        this.log = raft.log();
        this.progress = new ProgressTable(config.inflightMessagesMax(), config.inflightBytesMax());
        this.replicator = new Replicator(raft, progress);
        this.pace = new ClusterPace(raft, progress);
        this.transfer = new Transfer(raft, pace);
        this.window = new UncommittedWindow(config.uncommittedEntriesMax(), config.uncommittedBytesMax());
        this.reads = new ReadQueue(config.readsMax());
        MembershipChange leave = MembershipChange.leave();
        this.leaveJoint = new UnsafeBuffer(new byte[leave.encodedLength()]);
        leave.encode(leaveJoint, 0);
    }

    // Role changes

    void begin() {
        assert !raft.hasVoteFloor() : "leads although it may lack entries that it has acknowledged";
        assert log.lastTerm() < raft.term() : "term " + raft.term() + " has had a leader already";
        assert reads.isEmpty() : "reads of an earlier term would be confirmed by the rounds of this one";
        progress.reset(raft.membership(), log.lastIndex() + 1);
        window.reset(log.lastIndex());
        round = 0;
        confirmedRound = 0;
        heartbeatElapsed = 0;
        learnerHeartbeatElapsed = 0;
        checkElapsed = -raft.candidate().ticksSinceVoteRequests(); // no heartbeat has measured the round trip yet
        transfer.end();
        firstOwnIndex = append(Entry.NOOP, null, 0, 0);
        onOwnDurable();
    }

    void end() {
        while (!reads.isEmpty()) {
            raft.outbox().refuseRead(reads.requestId(), reads.reader());
            reads.removeFirst();
        }
        transfer.end();
    }

    // Requests from the node

    long propose(byte type, DirectBuffer payload, int offset, int length) {
        return transfer.isUnderWay()
                ? ProposeResult.TRANSFERRING
                : proposeDespiteTransfer(type, payload, offset, length);
    }

    long proposeDespiteTransfer(byte type, DirectBuffer payload, int offset, int length) {
        if (!window.hasCapacityFor(length) || !log.hasCapacityFor(length)) {
            return ProposeResult.OVERLOADED;
        }
        return append(type, payload, offset, length);
    }

    long uncommittedBytes() {
        return window.bytes();
    }

    boolean hasCommittedInTerm() {
        return log.committed() >= firstOwnIndex;
    }

    void requestRead(long requestId, long reader) {
        if (!reads.add(requestId, reader)) {
            raft.outbox().refuseRead(requestId, reader);
        }
    }

    /**
     * A follower makes its request after its reads began, and in this term. So for those reads, and for no others, the
     * request proves what a heartbeat reply would, however late it arrives.
     */
    private void onFollowerRead(long attempt, long followerId) {
        if (hasCommittedInTerm() && Quorum.isPair(raft.membership(), config.memberId(), followerId)) {
            raft.outbox().confirmRead(attempt, followerId, log.committed());
        } else {
            requestRead(attempt, followerId);
        }
    }

    void transferTo(long target) {
        Progress member = progress.get(target);
        if (member != null && !member.isLearner() && target != config.memberId()) {
            transfer.begin(member);
            transfer.advance(progress);
            replicator.wake();
        }
    }

    Transfer transfer() {
        return transfer;
    }

    ClusterPace pace() {
        return pace;
    }

    ProgressTable progress() {
        return progress;
    }

    Replicator replicator() {
        return replicator;
    }

    // Time

    void step(Message message) {
        switch (message.type()) {
            case APPEND_REPLY -> onAppendReply(message);
            case HEARTBEAT_REPLY -> onHeartbeatReply(message);
            case READ -> onFollowerRead(message.readAttempt(), message.from());
            case TRANSFER -> transferTo(message.transferTarget());
            default -> throw new IllegalStateException("not a message for the leader: " + message);
        }
    }

    void tick() {
        heartbeatElapsed++;
        learnerHeartbeatElapsed++;
        checkElapsed++;
        transfer.tick();
        for (int i = 0; i < progress.count(); i++) {
            progress.at(i).tick();
        }
        if (checkElapsed >= raft.timer().baseTicks()) {
            checkElapsed = 0;
            if (config.checkQuorum() && !quorumIsAlive()) {
                raft.becomeFollower(raft.term(), 0);
                return;
            }
        }
        if (!raft.membership().isVoter(config.memberId()) && !transfer.isUnderWay()) {
            raft.becomeFollower(raft.term(), 0); // removed, and the leadership transfer has ended
            return;
        }
        if (ticksUntilHeartbeat() <= 0) {
            broadcastHeartbeat();
        }
    }

    int ticksUntilHeartbeat() {
        return config.heartbeatTicks() - (raft.membership().hasLearners() ? learnerHeartbeatElapsed : heartbeatElapsed);
    }

    private boolean quorumIsAlive() {
        Progress self = progress.get(config.memberId());
        if (self != null) {
            self.active(true);
        }
        boolean alive = progress.quorumActive();
        for (int i = 0; i < progress.count(); i++) {
            progress.at(i).active(false);
        }
        return alive;
    }

    /** Starts a heartbeat round, which will confirm all waiting reads. Reads cause no extra round for learners. */
    private void broadcastHeartbeat() {
        boolean includesLearners =
                ticksUntilHeartbeat() <= 0 || !raft.membership().hasLearners();
        learnerHeartbeatElapsed = includesLearners ? 0 : learnerHeartbeatElapsed;
        heartbeatElapsed = 0;
        round++;
        if (hasCommittedInTerm()) {
            reads.begin(round, log.committed());
        }
        for (int i = 0; i < progress.count(); i++) {
            Progress member = progress.at(i);
            if (member.memberId() == config.memberId()) {
                member.onOwnRound(round);
            } else if (includesLearners || !member.isLearner()) {
                member.roundTrip().onSent(round, raft.ticks());
                raft.send(MessageType.HEARTBEAT, member.memberId())
                        .roundTripTicks(member.roundTrip().ticks())
                        .commit(Math.min(member.match(), log.committed()))
                        .round(round);
            }
        }
        confirmReads();
    }

    // Replies from followers

    void onAppendReply(Message message) {
        Progress member = progress.get(message.from());
        if (member == null) {
            return; // removed meanwhile
        }
        member.active(true);
        replicator.onReply(member, message);
        if (!message.refused()) {
            advanceCommit();
        }
    }

    void onHeartbeatReply(Message message) {
        Progress member = progress.get(message.from());
        if (member != null) {
            replicator.onHeartbeatReply(member, message);
            member.onDelayReport(message.syncTicks(), message.delayTicks());
            if (member.roundTrip().onReply(message.round(), raft.ticks())) {
                pace.onRoundTrip();
            }
            member.leaderPriority(message.ineligible() ? -1 : message.leaderPriority());
            onEligibility(member, !message.ineligible());
            transfer.onHeartbeatReply(member);
            confirmReads();
        }
    }

    /** The member's next heartbeat reply corrects a false report. */
    void onPeerStopped(long memberId) {
        Progress member = progress.get(memberId);
        if (member != null) {
            onEligibility(member, false);
        }
    }

    /** A transfer to a member that will not campaign would only hold up proposals until it times out. */
    private void onEligibility(Progress member, boolean isEligible) {
        member.eligible(isEligible);
        if (!isEligible && transfer.target() == member.memberId()) {
            transfer.end();
        }
    }

    // Durability and commitment

    void onOwnDurable() {
        Progress self = progress.get(config.memberId());
        if (self != null) {
            self.onOwnDurable(log.durable());
            assert self.match() == log.durable() : "the leader counts itself beyond its own fsync";
        }
        advanceCommit();
    }

    private void advanceCommit() {
        long agreed = progress.committed();
        if (agreed >= firstOwnIndex && agreed > log.committed() && agreed != Long.MAX_VALUE) {
            assert log.term(agreed) == raft.term() : "entry " + agreed + " of an earlier term is committed by count";
            raft.commitTo(agreed);
            window.commitTo(agreed);
            replicator.wake();
            leaveJointIfDue();
        }
        transfer.advance(progress);
    }

    /** Applies a new configuration: probes new members, and rechecks the commit index against the new quorum. */
    void onMembership() {
        progress.update(raft.membership(), log.lastIndex() + 1);
        replicator.wake();
        transfer.endUnless(raft.membership());
        if (!raft.membership().isVoter(config.memberId())) {
            // A removed leader leads without a vote until the transfer is done (§4.2.2 of the dissertation).
            transferTo(successorOnRemoval.getAsLong());
        }
        onOwnDurable();
    }

    void successorOnRemoval(LongSupplier choice) {
        successorOnRemoval = choice;
    }

    boolean maySucceed(Progress member) {
        return member.isIncomingVoter()
                && member.isEligible()
                && member.memberId() != config.memberId()
                && !pace.isSilent(member);
    }

    private void leaveJointIfDue() {
        int length = leaveJoint.capacity();
        if (raft.isDueToLeaveJoint()
                && hasCommittedInTerm()
                && log.hasCapacityFor(length)
                && window.hasCapacityFor(length)) {
            append(Entry.MEMBERSHIP, leaveJoint, 0, length);
        }
    }

    private void confirmReads() {
        confirmedRound = Math.max(confirmedRound, progress.confirmedRound());
        while (reads.isConfirmed(confirmedRound)) {
            assert reads.readIndex() >= firstOwnIndex : "a read may miss writes of earlier terms";
            assert reads.readIndex() <= log.committed() : "a read may see writes that are not committed";
            raft.outbox().confirmRead(reads.requestId(), reads.reader(), reads.readIndex());
            reads.removeFirst();
        }
    }

    private long append(byte type, DirectBuffer payload, int offset, int length) {
        assert raft.role() == Role.LEADER && raft.outbox().isHardStateDurable() : "appends without being elected";
        long logIndex = log.append(raft.term(), type, payload, offset, length);
        window.add(logIndex, length);
        replicator.wake();
        raft.trace().onAppend(config.memberId(), logIndex, raft.term());
        return logIndex;
    }

    // Outgoing messages

    boolean wantsFlush() {
        return replicator.isAwake() || mayBeginRound();
    }

    /** Limits the rounds in flight, so that reads arriving meanwhile share the next one. */
    private boolean mayBeginRound() {
        return reads.wantsRound() && hasCommittedInTerm() && round - confirmedRound < ROUNDS_IN_FLIGHT_MAX;
    }

    void flush() {
        if (mayBeginRound()) {
            broadcastHeartbeat();
        }
        replicator.flush();
    }
}
