package io.stele.node.write;

import io.stele.consensus.RaftStatus;
import io.stele.machine.StateMachine;
import io.stele.machine.kv.ReplyEncoder;
import io.stele.node.diagnostics.NodeCounters;
import io.stele.node.queue.Envelope;
import io.stele.node.queue.Responder;
import io.stele.protocol.ApiError;
import io.stele.storage.wal.EntryView;

/** Completes proposed requests when the log has decided their outcome, or when it can no longer be learned. */
public final class Completions {
    private final RaftStatus raft;
    private final PendingProposals pending;
    private final WriteWindow window;
    private final HeldRequests held;
    private final MemberRequests members;
    private final DelayedReplies delayed;
    private final Responder responder;
    private final NodeCounters counters;

    Completions(
            RaftStatus raft,
            PendingProposals pending,
            WriteWindow window,
            HeldRequests held,
            MemberRequests members,
            DelayedReplies delayed,
            Responder responder,
            NodeCounters counters) {
        this.raft = raft;
        this.pending = pending;
        this.window = window;
        this.held = held;
        this.members = members;
        this.delayed = delayed;
        this.responder = responder;
        this.counters = counters;
    }

    public void onDurable(long logIndex, long nowNs) {
        pending.onDurable(logIndex, nowNs);
    }

    public void onCommitted(long logIndex, long nowNs) {
        pending.onCommitted(logIndex, nowNs);
    }

    /** The next committed entry has waited this long for the disk, and with it all later ones. */
    public void onDiskWait(long durationNs) {
        pending.onDiskWait(durationNs);
    }

    /** Returns the encoder for the entry's reply, or null if no client of this member waits for it. */
    public ReplyEncoder beforeApply(long logIndex, long term) {
        while (pending.isOvertaken(logIndex, term)) {
            responder.fail(pending.removeOldest(), ApiError.LEADER_CHANGED);
        }
        return pending.isNext(logIndex, term) ? responder.beginReply() : null;
    }

    /** Sends the reply, after {@link #beforeApply} has returned an encoder. */
    public void afterApply(EntryView entry, long nowNs) {
        long waitNs = pending.oldestAgeNs(nowNs);
        counters.onApplied(waitNs);
        Envelope request = pending.removeOldest();
        window.onAnswered(request, waitNs, held.hasWaiting());
        pending.onProgress(nowNs);
        held.onProgress(nowNs);

        if (entry.type() == StateMachine.MEMBERSHIP) {
            members.onApplied(request, entry);
        } else {
            delayed.onApplied(request, nowNs);
        }
    }

    /** Call for every entry, also if no client of this member waits for it. */
    public void onApplyTook(long durationNs) {
        window.onApplied(durationNs);
    }

    /** Another leader overwrote these entries. A third may still commit them, so the outcome is unknown. */
    public void onOverwritten(long logIndex) {
        while (pending.ends(logIndex)) {
            responder.fail(pending.removeNewest(), ApiError.TIMEOUT_LEADER_LOST);
        }
    }

    /** A snapshot does not show which proposals it includes. */
    public void onSnapshotInstalled(long logIndex) {
        while (pending.begins(logIndex)) {
            responder.fail(pending.removeOldest(), ApiError.TIMEOUT_LEADER_LOST);
        }
    }

    int expire(long nowNs) {
        int workCount = 0;
        while (pending.stalledNs(nowNs) >= Envelope.TIMEOUT_NS) {
            responder.fail(pending.removeOldest(), raft.isLeader() ? ApiError.TIMEOUT : ApiError.TIMEOUT_LEADER_LOST);
            workCount++;
        }
        return workCount;
    }
}
