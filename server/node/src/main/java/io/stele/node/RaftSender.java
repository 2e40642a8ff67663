package io.stele.node;

import io.stele.consensus.Message;
import io.stele.consensus.MessageType;
import io.stele.node.log.ReplicatedLog;
import io.stele.node.peer.CommitNotice;
import io.stele.node.peer.MessageWriter;
import io.stele.node.peer.Peers;
import io.stele.node.peer.PendingAppend;
import io.stele.node.peer.RoundTrips;
import io.stele.node.read.ViewPublisher;
import io.stele.node.snapshot.SnapshotSenders;
import io.stele.protocol.LongBuffer;
import io.stele.protocol.SendResult;
import io.stele.transport.peer.StreamKind;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import org.agrona.collections.LongArrayList;

/**
 * Sends Raft messages to peers. Messages that the link refuses are dropped, as Raft allows. Appends are queued instead:
 * losing one costs a round trip, and queueing is cheap because the entries stay in the WAL. A {@link CommitNotice} may
 * wait in that queue for the next append.
 */
final class RaftSender {
    /** Appends queued for one peer; Raft keeps fewer in flight. */
    private static final int APPENDS_WAITING_MAX = 1024;

    private static final class Outbox {
        private final long memberId;
        private final ArrayDeque<PendingAppend> appends = new ArrayDeque<>();
        private final CommitNotice notice = new CommitNotice();
        private int lastFrameLength;
        private boolean wasRefused;

        Outbox(long memberId) {
            this.memberId = memberId;
        }
    }

    private final ReplicatedLog log;
    private final ViewPublisher views;
    private final Peers peers;
    private final SnapshotSenders snapshots;
    private final RoundTrips roundTrips;
    private final MessageWriter writer;
    private final List<Outbox> outboxes = new ArrayList<>();
    private final ArrayDeque<PendingAppend> spare = new ArrayDeque<>();

    /** Reported later, because Raft takes no input while its output is being handled. */
    private final LongArrayList unreachable = new LongArrayList();

    RaftSender(ReplicatedLog log, ViewPublisher views, Peers peers, SnapshotSenders snapshots, RoundTrips roundTrips) {
        this.log = log;
        this.views = views;
        this.peers = peers;
        this.snapshots = snapshots;
        this.roundTrips = roundTrips;
        writer = new MessageWriter(log::verifyCopy);
    }

    /**
     * Sends the queued appends. The count leaves out commit notices: they wait for time and not for capacity, and one
     * for an idle follower must not use up the turn of a follower whose stream is full.
     */
    int doWork(long nowNs) {
        int workCount = 0;
        for (int i = 0; i < outboxes.size(); i++) {
            workCount += drain(outboxes.get(i), nowNs);
        }
        for (int i = 0; i < unreachable.size(); i++) {
            log.onPeerUnreachable(unreachable.getLong(i));
        }
        unreachable.clear();
        return workCount;
    }

    /** The time until a waiting commit notice is due; 0 if there is none. */
    long delayNs(long nowNs) {
        long earliestNs = 0;
        for (int i = 0; i < outboxes.size(); i++) {
            long delayNs = outboxes.get(i).notice.delayNs(nowNs);
            if (delayNs > 0 && (earliestNs == 0 || delayNs < earliestNs)) {
                earliestNs = delayNs;
            }
        }
        return earliestNs;
    }

    /** A follower has sent a request, for which it will need the commit index. */
    void onRequest(long memberId) {
        outbox(memberId).notice.onRequest(log.status().lastIndex());
    }

    void onAppendReply(Message reply) {
        outbox(reply.from()).notice.onAcknowledged(reply.logIndex(), reply.commitMayWait());
    }

    void send(Message message, long nowNs) {
        // A read probe must not return an older term or commit index than the peer is about to learn.
        views.publishRaft();
        if (!peers.maySend(message.to()) && message.type() != MessageType.SNAPSHOT) {
            if (message.type() == MessageType.APPEND) {
                unreachable.addLong(message.to());
            }
            return;
        }
        if (message.type() == MessageType.APPEND) {
            append(message, nowNs);
            return;
        }
        if (message.type() == MessageType.SNAPSHOT) {
            snapshots.start(message.to());
            return;
        }
        if (message.type() == MessageType.HEARTBEAT) {
            roundTrips.onSent(message.term(), message.round(), nowNs);
        }
        writer.write(message);
        peers.send(message.to(), StreamKind.URGENT, writer.buffer(), 0, writer.length());
    }

    private void append(Message message, long nowNs) {
        Outbox outbox = outbox(message.to());
        if (outbox.appends.size() >= APPENDS_WAITING_MAX) {
            return;
        }
        // Raft repeats an empty append until the follower answers, and a full link may take none for a long time.
        PendingAppend last = outbox.appends.peekLast();
        if (last != null && (last.isCommitNotice() || last.isRepeatedBy(message))) {
            spare.add(outbox.appends.pollLast());
        }
        PendingAppend append = spare.isEmpty() ? new PendingAppend() : spare.poll();
        outbox.appends.add(append.set(message));
        if (append.isCommitNotice()) {
            outbox.notice.onNotice(nowNs);
        } else if (message.entryCount() > 0) {
            outbox.notice.onEntries(nowNs);
        }
        if (log.status().isMembershipChangePending()) { // the commit index decides who may campaign and vote
            onRequest(message.to());
        }
        drain(outbox, nowNs);
    }

    /** Queued appends were meant for the member's previous process, which may have had another timeline ID. */
    void onPeerRestarted(long memberId) {
        forget(outbox(memberId));
    }

    private Outbox outbox(long memberId) {
        for (int i = 0; i < outboxes.size(); i++) {
            if (outboxes.get(i).memberId == memberId) {
                return outboxes.get(i);
            }
        }
        Outbox made = new Outbox(memberId);
        outboxes.add(made);
        return made;
    }

    private int drain(Outbox outbox, long nowNs) {
        int workCount = 0;
        while (!outbox.appends.isEmpty() && !isBlocked(outbox)) {
            PendingAppend append = outbox.appends.peek();
            if (append.isCommitNotice() && outbox.notice.delayNs(nowNs) > 0) {
                break;
            }
            boolean wanted = append.term() == log.status().term() && writer.writeAppend(append, log.reader());
            if (wanted) {
                outbox.lastFrameLength = writer.length();
                int result = peers.send(outbox.memberId, StreamKind.BULK, writer.buffer(), 0, writer.length());
                outbox.wasRefused = result == SendResult.BACK_PRESSURED;
                if (outbox.wasRefused) {
                    return workCount;
                }
                if (result != SendResult.QUEUED) {
                    forget(outbox);
                    unreachable.addLong(outbox.memberId);
                    return workCount;
                }
            }
            spare.add(outbox.appends.poll());
            workCount += append.isCommitNotice() ? 0 : 1;
        }
        return workCount;
    }

    /** Where entries are long or the link is slow, an append is encoded only when the link will take it. */
    private boolean isBlocked(Outbox outbox) {
        return (outbox.wasRefused || outbox.lastFrameLength > LongBuffer.HEAP_LENGTH_MAX)
                && peers.isBackPressured(outbox.memberId);
    }

    private void forget(Outbox outbox) {
        spare.addAll(outbox.appends);
        outbox.appends.clear();
    }
}
