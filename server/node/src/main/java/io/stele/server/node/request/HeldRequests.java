package io.stele.server.node.request;

import io.stele.consensus.RaftStatus;
import io.stele.server.node.envelope.Envelope;
import io.stele.server.node.envelope.Origin;
import io.stele.server.node.envelope.Responder;
import io.stele.server.node.envelope.Stage;
import io.stele.server.node.member.Peers;
import io.stele.transport.ApiError;
import io.stele.transport.client.MemoryAccount;
import java.util.function.Consumer;

/**
 * Requests that cannot reach a leader yet and have had no effect, in order of arrival.
 *
 * <pre>
 *   no leader is known       they wait for the election, as in etcd; requests that do not fit are refused
 *   the leader link is full  they wait; when this queue is full too, the node applies back pressure to clients
 *   a long request is ahead  likewise
 *   the checkpoint is behind likewise
 *   the WAL awaits a segment likewise
 *   the leader is not ready  during a leadership transfer, or behind another membership change
 * </pre>
 *
 * <p>During a leadership transfer a full queue causes back pressure instead of refusals.
 */
final class HeldRequests {
    /** Heap bytes of the held requests, not counting the last one added. */
    static final int BYTES_MAX = 16 * 1024 * 1024;

    private final RaftStatus raft;
    private final Peers peers;
    private final PendingProposals pending;
    private final Responder responder;
    private final Consumer<Envelope> resubmit;
    private final LeaderlessErrors leaderless;
    private final RequestQueue<Envelope> held = RequestQueue.of(new MemoryAccount(BYTES_MAX));
    private boolean isBackPressured;
    private boolean mayHoldForwarded;

    /** The request being resubmitted: if it is held again, it keeps its place. */
    private Envelope retried;

    HeldRequests(
            RaftStatus raft, Peers peers, PendingProposals pending, Responder responder, Consumer<Envelope> resubmit) {
        this.raft = raft;
        this.peers = peers;
        this.pending = pending;
        this.responder = responder;
        this.resubmit = resubmit;
        leaderless = new LeaderlessErrors(responder);
    }

    /** Holds the request, or fails it with {@code ifFull}. */
    void hold(Envelope request, ApiError ifFull, long nowNs) {
        boolean fits = request == retried || !held.isFull();
        if (!fits && !raft.isTransferring()) {
            responder.fail(request, ifFull);
        } else {
            keep(request, nowNs);
        }
    }

    /** Holds a request for which the link to the leader, or its log, has no capacity. */
    void holdBackPressured(Envelope request, long nowNs) {
        isBackPressured = true;
        keep(request, nowNs);
    }

    /** Removes a request that its client has cancelled; null if it is not here. */
    Envelope remove(long connectionId, long correlationId) {
        return held.remove(connectionId, correlationId);
    }

    /** Whether requests wait for capacity, so that later ones have to queue behind them. */
    boolean isBackPressured() {
        return isBackPressured;
    }

    /** Whether the node has to stop polling clients. */
    boolean isFull() {
        return held.isFull() && (isBackPressured || raft.isTransferring());
    }

    /** Removes the requests that other members have forwarded, and returns their number. */
    int removeForwarded(Consumer<Envelope> to) {
        if (!mayHoldForwarded) {
            return 0;
        }
        mayHoldForwarded = false;
        return held.removeIf(request -> request.origin() == Origin.FORWARDED, to);
    }

    /** Resubmits the requests once a leader is reachable, and fails those that have timed out. */
    int doWork(long nowNs) {
        isBackPressured = false;
        if (held.isEmpty()) {
            return 0;
        }
        boolean hasLeader = isLeaderReachable();
        int workCount = 0;
        while (!held.isEmpty() && pending.hasCapacityFor(1) && (hasLeader || held.hasExpired(nowNs))) {
            Envelope oldest = held.poll();
            if (oldest.isExpired(nowNs)) {
                responder.fail(oldest, raft.leaderId() == 0 ? leaderless.errorFor(oldest) : ApiError.TIMEOUT);
            } else if (!retry(oldest)) {
                break;
            }
            workCount++;
        }
        return workCount;
    }

    private boolean isLeaderReachable() {
        long leaderId = raft.leaderId();
        return (raft.isLeader() && raft.transferTarget() == 0)
                || (peers.hasAcknowledged(leaderId) && peers.isConnected(leaderId) && peers.isHeard(leaderId));
    }

    /** False if the request is held again. */
    private boolean retry(Envelope request) {
        retried = request;
        try {
            resubmit.accept(request);
            return retried != null;
        } finally {
            retried = null;
        }
    }

    private void keep(Envelope request, long nowNs) {
        request.retain().enter(Stage.QUEUE, nowNs);
        mayHoldForwarded |= request.origin() == Origin.FORWARDED;
        if (request == retried) {
            held.addFirst(request);
            retried = null;
        } else {
            held.add(request);
        }
    }
}
