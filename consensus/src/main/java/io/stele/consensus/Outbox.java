package io.stele.consensus;

import io.stele.consensus.log.RaftLog;

/** Collects what the core has for the node, and hands it out as one {@link Ready} at a time. */
final class Outbox {
    private final RaftState raft;
    private final RaftConfig config;
    private final RaftLog log;
    private final MembershipTracker membership;
    private final Ready ready = new Ready();

    private MessageList messages = new MessageList();
    private long durableTerm;
    private long durableVote;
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
    }

    Message nextMessage() {
        return messages.next();
    }

    void confirmRead(long requestId, long reader, long readIndex) {
        if (reader == config.memberId()) {
            ready.readIds.addLong(requestId);
            ready.readIndices.addLong(readIndex);
        } else {
            raft.send(MessageType.READ_REPLY, reader).log(readIndex, 0).round(requestId);
        }
    }

    void refuseRead(long requestId, long reader) {
        if (reader == config.memberId()) {
            dropRead(requestId);
        } else {
            raft.send(MessageType.READ_REPLY, reader).round(requestId).flag(true);
        }
    }

    void dropRead(long requestId) {
        ready.droppedReads.addLong(requestId);
    }

    boolean hasWork() {
        return !isHardStateDurable()
                || log.hasUnstable()
                || messages.count() > 0
                || log.applicable(config.applyingEntriesMax()) > log.applying()
                || !ready.readIds.isEmpty()
                || !ready.droppedReads.isEmpty()
                || membership.hasChanged()
                || roleChanged();
    }

    Ready take() {
        ready.hardStateChanged = !isHardStateDurable();
        ready.term = raft.term();
        ready.vote = raft.vote();
        ready.snapshotIndex = log.pendingSnapshotIndex();
        ready.snapshotTerm = log.pendingSnapshotTerm();
        ready.truncateFrom = log.pendingTruncation();
        ready.lostFrom = log.lostFrom();
        ready.entries = log.unstableEntries();
        ready.logEpoch = log.epoch();
        MessageList filled = messages;
        messages = ready.messages;
        ready.messages = filled;
        ready.committedFrom = log.applying() + 1;
        ready.committedTo = Math.max(log.applying(), log.applicable(config.applyingEntriesMax()));
        log.markApplyingTo(ready.committedTo);
        ready.roleChanged = roleChanged();
        reportedRole = raft.role();
        reportedTerm = raft.term();
        reportedLeaderId = raft.leaderId();
        ready.membershipChanged = membership.takeChanged();
        for (int i = 0; i < filled.count(); i++) {
            raft.trace().onSend(filled.get(i));
        }
        return ready;
    }

    /** The batch is done. Returns whether it made a new term or vote durable. */
    boolean advance() {
        ready.messages.clear();
        ready.readIds.clear();
        ready.readIndices.clear();
        ready.droppedReads.clear();
        log.onUnstableWritten();
        durableTerm = ready.term;
        durableVote = ready.vote;
        return ready.hardStateChanged;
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
