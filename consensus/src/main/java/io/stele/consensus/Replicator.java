package io.stele.consensus;

import io.stele.consensus.log.LogReader;
import io.stele.consensus.log.RaftLog;
import io.stele.consensus.progress.Progress;
import io.stele.consensus.progress.ProgressTable;

/**
 * Sends the leader's log to each member, as fast as its {@link Progress} allows.
 *
 * <p>Appends are created only when a batch is taken, so the proposals of a duty cycle are sent together, and a leader
 * that is deposed within the cycle sends none.
 *
 * <p>A heartbeat reply makes the leader repeat no entries, because it may have overtaken them, and the copies would
 * fill a narrow link. So a lost append takes three round trips in a row to repair: a heartbeat, an empty append, and
 * the entries.
 */
final class Replicator {
    private final RaftState raft;
    private final RaftLog log;
    private final ProgressTable progress;
    private final long self;
    private final int appendBytesMax;
    private final int appendEntriesMax;
    private boolean awake;

    Replicator(RaftState raft, ProgressTable progress) {
        this.raft = raft;
        this.log = raft.log();
        this.progress = progress;
        this.self = raft.config().memberId();
        this.appendBytesMax = raft.config().appendBytesMax();
        this.appendEntriesMax = raft.config().appendEntriesMax();
    }

    /** Makes the next flush check for appends to send. */
    void wake() {
        awake = true;
    }

    boolean isAwake() {
        return awake;
    }

    void onReply(Progress member, Message message) {
        if (message.needsSnapshot()) {
            if (member.state() != Progress.State.SNAPSHOT) {
                sendSnapshot(member);
            }
            return;
        }
        if (message.refused()) {
            long agree = log.lastIndexOfTermAtMost(message.retryIndex(), message.retryTerm());
            if (isNewLoss(member, message)) {
                long agreed = log.matches(message.retryIndex(), message.retryTerm()) ? message.retryIndex() : 0;
                member.onShortened(agreed, agree, message.lossToken());
                awake = true;
            } else if (member.onRefused(message.logIndex(), agree)) {
                awake = true;
            }
            return;
        }
        if (message.logIndex() > log.lastIndex()) {
            throw new IllegalStateException("a follower acknowledged an entry beyond the leader's last index "
                    + log.lastIndex() + ": " + message);
        }
        if (isNewLoss(member, message)) {
            member.onShortened(message.logIndex(), message.logIndex(), message.lossToken());
        }
        member.onAcked(message.logIndex());
        switch (member.state()) {
            case PROBE -> {
                if (message.logIndex() == member.match()) {
                    member.becomeReplicate();
                }
            }
            case SNAPSHOT -> {
                if (member.match() + 1 >= log.firstIndex()) {
                    member.becomeReplicate(); // the member has caught up with the retained log
                }
            }
            case REPLICATE -> {}
        }
        awake = true;
    }

    /** Whether a member reports lost entries for the first time since its restart and in this term. */
    private static boolean isNewLoss(Progress member, Message message) {
        return message.lossToken() != 0 && member.token() != message.lossToken();
    }

    void onHeartbeatReply(Progress member, Message message) {
        member.onHeartbeatReply(message.round(), message.commit(), !message.lowPriority());
        // A member needs an append with the commit index to lift its vote floor, even if there are no writes.
        boolean needsLossConfirmation = member.token() != 0 && !member.hasNormalPriority();
        if (member.match() < log.lastIndex() || member.state() == Progress.State.PROBE || needsLossConfirmation) {
            probe(member);
        }
        awake = true;
    }

    /** Falls back to probing, because appends to the member may have been lost. */
    void onUnreachable(long memberId) {
        Progress member = progress.get(memberId);
        if (member != null && member.state() == Progress.State.REPLICATE) {
            member.becomeProbe();
        }
    }

    /**
     * Resets a restarted member's match index, because a disk that ignored fsync may have lost acknowledged entries. A
     * member that has acknowledged nothing is already being probed.
     */
    void onPeerRestarted(long memberId) {
        Progress member = progress.get(memberId);
        if (member != null && member.match() > 0) {
            member.onShortened(0, member.match(), member.token());
        }
    }

    void onSnapshotDone(long memberId, boolean installed) {
        Progress member = progress.get(memberId);
        if (member == null || member.state() != Progress.State.SNAPSHOT) {
            return;
        }
        if (installed) {
            member.becomeProbe();
            awake = true;
        } else {
            member.onSnapshotFailed();
        }
    }

    void flush() {
        awake = false;
        for (int i = 0; i < progress.count(); i++) {
            Progress member = progress.at(i);
            if (member.memberId() != self) {
                while (sendNext(member)) {
                    // until the member is up to date or the in-flight limit is reached
                }
            }
        }
    }

    private boolean sendNext(Progress member) {
        boolean hasEntries = member.next() <= log.lastIndex();
        boolean hasCommit = log.committed() > member.sentCommit() && member.sentCommit() < member.next() - 1;
        return (hasEntries || hasCommit)
                && member.maySend()
                && send(member, appendEntriesMax, member.state() == Progress.State.PROBE);
    }

    /**
     * Sends an empty append, unless entries are about to be sent. It queues behind the earlier appends, so its reply
     * shows whether those were lost. Repeating their entries instead would fill a narrow link with copies.
     */
    private void probe(Progress member) {
        boolean sendsEntries = member.maySend() && member.next() <= log.lastIndex();
        if (!sendsEntries && member.mayProbe()) {
            member.onProbe();
            send(member, 0, true);
        }
    }

    private boolean send(Progress member, int entriesMax, boolean answer) {
        long previous = member.next() - 1;
        long previousTerm = log.term(previous);
        if (previousTerm == LogReader.NO_TERM || member.next() < log.firstIndex()) {
            sendSnapshot(member);
            return false;
        }
        long bytes = 0;
        int count = 0;
        for (long at = member.next(); at <= log.lastIndex() && count < entriesMax; at++) {
            int length = log.entry(at).length();
            if (count > 0 && bytes + length > appendBytesMax) {
                break;
            }
            bytes += length;
            count++;
        }
        raft.send(MessageType.APPEND, member.memberId())
                .log(previous, previousTerm)
                .commit(log.committed())
                .lossToken(member.token())
                .wantsReply(answer)
                .entryCount(count);
        member.onSent(count, bytes, log.committed());
        return count > 0;
    }

    private void sendSnapshot(Progress member) {
        long covers = log.applied();
        if (!member.isActive() || covers == 0) {
            return; // the member is inactive, or nothing is applied yet
        }
        member.becomeSnapshot(covers);
        raft.send(MessageType.SNAPSHOT, member.memberId()).log(covers, log.term(covers));
    }
}
