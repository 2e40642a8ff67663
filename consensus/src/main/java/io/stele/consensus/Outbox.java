package io.stele.consensus;

import io.stele.consensus.log.RaftLog;

/**
 * Collects what the core has for the node, and hands it out as one {@link Ready} at a time. Messages stay here until
 * the term and vote are durable.
 */
final class Outbox {
    /** Messages that wait for a disk that may hang. Later ones are lost, as Raft allows. */
    private static final int HELD_MAX = 256;

    private final Message lost = new Message();
    private final RaftState raft;
    private final RaftConfig config;
    private final RaftLog log;
    private final MembershipTracker membership;
    private final Ready ready = new Ready();

    private MessageList messages = new MessageList();
    private long durableTerm;
    private long durableVote;
    private long savingTerm;
    private long savingVote;
    private Role reportedRole;
    private long reportedTerm;
    private long reportedLeaderId;

    Outbox(RaftState raft, MembershipTracker membership) {
        this.raft = raft;
        this.config = raft.config();
        this.log = raft.log();
        this.membership = membership;
        this.durableTerm = raft.term();
        this.durableVote = raft.vote();
        this.savingTerm = durableTerm;
        this.savingVote = durableVote;
    }

    Message nextMessage() {
        return messages.count() >= HELD_MAX && !isHardStateDurable() ? lost : messages.next();
    }

    void confirmRead(long requestId, long reader, long readIndex) {
        if (reader == config.memberId()) {
            ready.readIds.addLong(requestId);
            ready.readIndices.addLong(readIndex);
        } else {
            raft.send(MessageType.READ_REPLY, reader).log(readIndex, 0).readAttempt(requestId);
        }
    }

    void refuseRead(long requestId, long reader) {
        if (reader == config.memberId()) {
            dropRead(requestId);
        } else {
            raft.send(MessageType.READ_REPLY, reader).readAttempt(requestId).refused(true);
        }
    }

    void dropRead(long requestId) {
        ready.droppedReads.addLong(requestId);
    }

    boolean hasWork() {
        return hardStateChanged()
                || log.hasUnstable()
                || (messages.count() > 0 && isHardStateDurable())
                || log.applicable(config.applyingEntriesMax()) > log.applying()
                || !ready.readIds.isEmpty()
                || !ready.droppedReads.isEmpty()
                || membership.hasChanged()
                || roleChanged();
    }

    Ready take() {
        ready.hardStateChanged = hardStateChanged();
        savingTerm = raft.term();
        savingVote = raft.vote();
        ready.term = raft.term();
        ready.vote = raft.vote();
        ready.snapshotIndex = log.pendingSnapshotIndex();
        ready.snapshotTerm = log.pendingSnapshotTerm();
        ready.truncateFrom = log.pendingTruncation();
        ready.lostFrom = log.lostFrom();
        ready.entries = log.unstableEntries();
        ready.logEpoch = log.epoch();
        if (isHardStateDurable()) {
            MessageList filled = messages;
            messages = ready.messages;
            ready.messages = filled;
        }
        ready.committedFrom = log.applying() + 1;
        ready.committedTo = Math.max(log.applying(), log.applicable(config.applyingEntriesMax()));
        log.markApplyingTo(ready.committedTo);
        ready.roleChanged = roleChanged();
        reportedRole = raft.role();
        reportedTerm = raft.term();
        reportedLeaderId = raft.leaderId();
        membership.clearChanged();
        for (int i = 0; i < ready.messages.count(); i++) {
            raft.trace().onSend(ready.messages.get(i));
        }
        return ready;
    }

    /** The batch is done. */
    void advance() {
        ready.messages.clear();
        ready.readIds.clear();
        ready.readIndices.clear();
        ready.droppedReads.clear();
        log.onUnstableWritten();
    }

    /** Returns whether this report ends the wait for the current term and vote. */
    boolean onHardStateDurable(long term, long vote) {
        assert term >= durableTerm && term <= raft.term() : "term " + term + " is reported durable out of order";
        boolean wasDurable = isHardStateDurable();
        durableTerm = term;
        durableVote = vote;
        return !wasDurable && isHardStateDurable();
    }

    private boolean hardStateChanged() {
        return raft.term() != savingTerm || raft.vote() != savingVote;
    }

    boolean isHardStateDurable() {
        return raft.term() == durableTerm && raft.vote() == durableVote;
    }

    long logEpoch() {
        return ready.logEpoch;
    }

    private boolean roleChanged() {
        return raft.role() != reportedRole || raft.term() != reportedTerm || raft.leaderId() != reportedLeaderId;
    }
}
