package io.stele.consensus;

import io.stele.consensus.log.Entry;
import io.stele.consensus.log.EntryList;
import io.stele.consensus.log.RaftLog;

/**
 * The follower role: accepts entries and snapshots from the leader, acknowledges durable entries and runs the election
 * timer, which candidates use too.
 *
 * <p>An acknowledgement names the last entry that matches the leader's log and is durable here. It is created when a
 * batch is taken, so one reply covers all the entries of one fsync.
 */
final class FollowerRole {
    private final RaftState raft;
    private final RaftConfig config;
    private final RaftLog log;
    private final ElectionTimer timer;
    private final ForwardedReads reads;

    private long matched; // the last index known to match the log of this term's leader
    private long acked;
    private boolean wantsAck;

    FollowerRole(RaftState raft) {
        this.raft = raft;
        this.config = raft.config();
        this.log = raft.log();
        Jitter jitter = new Jitter(config.seed() ^ config.memberId());
        this.reads = new ForwardedReads(config.readsMax(), jitter.next() >>> 2);
        this.timer = new ElectionTimer(config, jitter);
    }

    ElectionTimer timer() {
        return timer;
    }

    // Role changes

    /** Resets the state for a new term, leader or campaign: nothing is known about the leader's log. */
    void begin() {
        matched = 0;
        acked = 0;
        wantsAck = false;
        timer.reset();
        dropReads(reads.count());
    }

    // Time

    void tick() {
        boolean isSaving = !raft.outbox().isHardStateDurable();
        timer.tick(isSaving);
        if (isSaving) {
            return;
        }
        reads.repeatIfBegunBy(raft.ticks() - timer.baseTicks());
        boolean repeats = raft.role() == Role.CANDIDATE || (raft.role() == Role.PRE_CANDIDATE && timer.isInFirstHalf());
        if (timer.isDue() && raft.mayCampaign()) {
            raft.campaign(false);
        } else if (repeats && timer.elapsed() % config.heartbeatTicks() == 0) {
            raft.resendVoteRequests();
        }
    }

    // Messages from the leader

    void onAppend(Message message) {
        timer.onLeader(raft.syncTicks());
        long previous = message.logIndex();
        if (raft.membership().isEmpty()) {
            raft.send(MessageType.APPEND_REPLY, message.from())
                    .log(previous, 0)
                    .needsSnapshot(true)
                    .refused(true);
            return;
        }
        if (previous > log.committed() && !log.matches(previous, message.logTerm())) {
            refuse(message);
            return;
        }
        long last = accept(message.entries(), previous);
        matched = Math.max(matched, last);
        raft.commitTo(Math.min(message.commit(), matched));
        raft.voteFloor().onAppend(message);
        if (message.entryCount() == 0 && !message.wantsReply() && acked == matched) {
            return; // the append only carries the commit index
        }
        wantsAck |= matched <= log.durable(); // else wait for the fsync: an early reply causes a resend
    }

    /** Truncates conflicting entries and appends new ones. Returns the last index that matches the leader's log. */
    private long accept(EntryList entries, long previous) {
        int place = 0;
        while (place < entries.count() && matchesLog(entries.get(place))) {
            place++;
        }
        if (place == entries.count()) {
            return previous + place; // a later leader may have committed more here
        }
        long at = previous + place + 1;
        if (at <= log.lastIndex()) {
            log.truncateFrom(at);
            raft.trace().onTruncate(config.memberId(), at);
        }
        for (; place < entries.count(); place++) {
            Entry entry = entries.get(place);
            if (!log.hasCapacityFor(entry.length())) {
                break; // the leader resends the rest
            }
            log.append(entry.term(), entry.type(), entry.buffer(), entry.offset(), entry.length());
            raft.trace().onAppend(config.memberId(), entry.logIndex(), entry.term());
        }
        return log.lastIndex();
    }

    /** A committed entry matches every later leader's log, even if it has been released here. */
    private boolean matchesLog(Entry entry) {
        return entry.logIndex() <= log.committed() || log.matches(entry.logIndex(), entry.term());
    }

    private void refuse(Message message) {
        long retryIndex = Math.max(log.committed(), log.lastIndexOfTermAtMost(message.logIndex(), message.logTerm()));
        Message refusal = raft.send(MessageType.APPEND_REPLY, message.from())
                .log(message.logIndex(), 0)
                .retryIndex(retryIndex)
                .retryTerm(log.term(retryIndex))
                .refused(true);
        reportLostEntries(refusal);
    }

    private void reportLostEntries(Message reply) {
        if (raft.hasVoteFloor()) {
            reply.lossToken(raft.voteFloor().token());
        }
    }

    void onHeartbeat(Message message) {
        timer.roundTripTicks(message.roundTripTicks());
        timer.onLeader(raft.syncTicks());
        raft.commitTo(Math.min(message.commit(), matched));
        raft.send(MessageType.HEARTBEAT_REPLY, message.from())
                .syncTicks(raft.syncTicks())
                .delayTicks(raft.delayTicks())
                .round(message.round())
                .commit(log.committed())
                .leaderPriority(config.leaderPriority())
                .ineligible(!raft.isEligible())
                .lowPriority(raft.electionPriority() != ElectionPriority.NORMAL || !raft.isEligible());
    }

    /** The log was replaced by a snapshot. Its entries are committed, so they match every leader's log. */
    void onSnapshotInstalled() {
        matched = log.lastIndex();
        wantsAck = true;
    }

    // Linearizable reads

    boolean requestRead(long requestId) {
        return reads.add(requestId);
    }

    void onReadReply(Message message) {
        int confirmed = reads.confirmedBy(message.readAttempt());
        if (message.refused()) {
            dropReads(confirmed);
            return;
        }
        for (int i = 0; i < confirmed; i++) {
            raft.outbox().confirmRead(reads.requestId(i), config.memberId(), message.logIndex());
        }
        reads.removeOldest(confirmed);
    }

    private void dropReads(int dropped) {
        for (int i = 0; i < dropped; i++) {
            raft.outbox().dropRead(reads.requestId(i));
        }
        if (dropped > 0) {
            reads.removeOldest(dropped);
        }
    }

    // Outgoing messages

    void onOwnDurable() {
        if (Math.min(matched, log.durable()) > acked) {
            wantsAck = true;
        }
    }

    boolean wantsFlush() {
        return (wantsAck || reads.wantsAttempt()) && raft.outbox().isHardStateDurable();
    }

    void flush() {
        if (!wantsFlush()) {
            return;
        }
        if (wantsAck) {
            wantsAck = false;
            acknowledge();
        }
        if (reads.wantsAttempt()) {
            raft.send(MessageType.READ, raft.leaderId()).readAttempt(reads.begin(raft.ticks()));
        }
    }

    private void acknowledge() {
        long agreed = Math.min(matched, log.durable());
        if (raft.leaderId() != 0) {
            acked = agreed;
            reportLostEntries(
                    raft.send(MessageType.APPEND_REPLY, raft.leaderId()).log(agreed, 0));
        }
    }
}
