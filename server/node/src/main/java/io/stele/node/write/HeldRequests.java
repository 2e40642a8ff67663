package io.stele.node.write;

import io.stele.consensus.RaftStatus;
import io.stele.node.peer.Peers;
import io.stele.node.queue.Envelope;
import io.stele.node.queue.FairQueue;
import io.stele.node.queue.LeaderlessErrors;
import io.stele.node.queue.Origin;
import io.stele.node.queue.Responder;
import io.stele.node.queue.Stage;
import io.stele.protocol.ApiError;
import io.stele.transport.server.limit.HeldWriters;
import io.stele.transport.server.limit.MemoryAccount;
import java.util.function.Consumer;

/**
 * Requests that cannot reach the leader's log yet and have had no effect, in a {@link FairQueue}. {@linkplain
 * Envelope#isUrgent Urgent} ones have a line of their own.
 *
 * <pre>
 *   no leader is known        they wait for the election, as in etcd; requests that do not fit are refused
 *   the write window is full  they wait; the clients with the largest {@link Backlogs} get back pressure
 *   the leader link is full   likewise
 *   a long request is ahead   likewise
 *   the checkpoint is behind  likewise
 *   the WAL awaits a segment  likewise
 *   the leader is not ready   during a leadership transfer, or behind another membership change
 * </pre>
 *
 * <p>During a leadership transfer a full line causes back pressure instead of refusals. A request does not time out
 * while the writes ahead of it are answered.
 */
public final class HeldRequests {
    /** Heap bytes of the requests of this member's clients at which a line is full. */
    public static final int BYTES_MAX = 16 * 1024 * 1024;

    /** What the requests of a line wait for. */
    private enum Wait {
        /** A leader, if there is none. */
        LEADER,
        /** A very long request of this member's clients is ahead, which only they have to follow. */
        LONG_REQUEST,
        CAPACITY
    }

    private final class Line {
        private final MemoryAccount account = new MemoryAccount(Long.MAX_VALUE);
        private final FairQueue requests = new FairQueue(account);
        private long forwardedBytes;
        private Wait wait = Wait.LEADER;

        long clientBytes() {
            return account.bytes() - forwardedBytes;
        }

        Envelope counted(Envelope request, int sign) {
            if (request.origin() == Origin.FORWARDED) {
                forwardedBytes += (long) sign * request.footprint();
            } else {
                backlogs.count(request, sign);
            }
            return request;
        }
    }

    private final RaftStatus raft;
    private final Peers peers;
    private final WriteWindow window;
    private final Backlogs backlogs;
    private final Responder responder;
    private final Consumer<Envelope> resubmit;
    private final LeaderlessErrors leaderless;
    private final Line urgent = new Line();
    private final Line ordinary = new Line();

    /** The request being resubmitted: if it is held again, it keeps its place. */
    private Envelope retried;

    private long answeredCount;
    private long progressNs;

    HeldRequests(
            RaftStatus raft,
            Peers peers,
            WriteWindow window,
            Backlogs backlogs,
            Responder responder,
            Consumer<Envelope> resubmit) {
        this.raft = raft;
        this.peers = peers;
        this.window = window;
        this.backlogs = backlogs;
        this.responder = responder;
        this.resubmit = resubmit;
        leaderless = new LeaderlessErrors(responder);
    }

    private Line lineOf(Envelope request) {
        return request.isUrgent() ? urgent : ordinary;
    }

    /** Holds the request, or fails it with {@code ifFull}. */
    public void hold(Envelope request, ApiError ifFull, long nowNs) {
        if (!fits(request) && (!raft.isTransferring() || evadesBackPressure(request))) {
            responder.fail(request, ifFull);
        } else {
            keep(request, nowNs);
        }
    }

    /** Each follower bounds what it forwards, so their sum bounds what the leader holds. */
    private boolean fits(Envelope request) {
        Line line = lineOf(request);
        return request == retried
                || (request.origin() == Origin.FORWARDED
                        ? line.forwardedBytes
                                < (long) raft.membership().memberIds().length * ForwardedRequests.BYTES_MAX
                        : line.clientBytes() < BYTES_MAX);
    }

    /** The link holds back no read and no keep-alive, so those are refused where it holds back all writes. */
    private boolean evadesBackPressure(Envelope request) {
        return request.origin() == Origin.CLIENT
                && request != retried
                && lineOf(request).clientBytes() >= Backlogs.BYTES_MAX
                && !HeldWriters.isWrite(request.caller(), request.buffer(), request.offset());
    }

    /** Holds a request for which the link to the leader, or its log, has no capacity. */
    public void holdBackPressured(Envelope request, long nowNs) {
        if (request.origin() == Origin.FORWARDED ? !fits(request) : evadesBackPressure(request)) {
            responder.fail(request, ApiError.TOO_MANY_REQUESTS); // a full line stops clients, but not followers
        } else {
            lineOf(request).wait = Wait.CAPACITY;
            keep(request, nowNs);
        }
    }

    /** Holds a very long request that has to wait for the one before it, or a request that follows such a one. */
    void holdForLongRequest(Envelope request, long nowNs) {
        lineOf(request).wait = Wait.LONG_REQUEST;
        keep(request, nowNs);
    }

    /** Removes a request that its client has cancelled; null if it is not here. */
    public Envelope remove(long connectionId, long correlationId) {
        Envelope found = urgent.requests.remove(connectionId, correlationId);
        found = found == null ? ordinary.requests.remove(connectionId, correlationId) : found;
        return found == null ? null : lineOf(found).counted(found, -1);
    }

    /** Whether requests wait for capacity or for a long request, so that this one has to queue behind them. */
    public boolean isAheadOf(Envelope request) {
        return lineOf(request).wait != Wait.LEADER;
    }

    /** Likewise for capacity alone. */
    boolean awaitsCapacityBefore(Envelope request) {
        return lineOf(request).wait == Wait.CAPACITY;
    }

    boolean hasWaiting() {
        return !ordinary.requests.isEmpty();
    }

    /** Whether requests are held here even if their line is full, so that their clients have to be slowed. */
    boolean isBackPressured() {
        return ordinary.wait != Wait.LEADER || urgent.wait != Wait.LEADER || raft.isTransferring();
    }

    /** The log or the leader has answered one of this member's writes. */
    void onProgress(long nowNs) {
        answeredCount++;
        progressNs = nowNs;
    }

    public long answeredCount() {
        return answeredCount;
    }

    /** Removes the requests that other members have forwarded, and returns their number. */
    int removeForwarded(Consumer<Envelope> to) {
        return removeForwarded(urgent, to) + removeForwarded(ordinary, to);
    }

    private int removeForwarded(Line line, Consumer<Envelope> to) {
        if (line.forwardedBytes == 0) {
            return 0;
        }
        line.forwardedBytes = 0;
        return line.requests.removeIf(request -> request.origin() == Origin.FORWARDED, request -> {
            renew(request);
            to.accept(request);
        });
    }

    private void renew(Envelope request) {
        if (answeredCount > 0 && !request.isUrgent()) {
            request.onProgress(progressNs);
        }
    }

    /** Fails the requests that have timed out. */
    int expire(long nowNs) {
        return expire(urgent, nowNs) + expire(ordinary, nowNs);
    }

    private int expire(Line line, long nowNs) {
        if (line.requests.isEmpty()) {
            return 0;
        }
        return line.requests.removeOldestWhile(
                request -> hasExpired(request, nowNs), request -> timeOut(line.counted(request, -1)));
    }

    private boolean hasExpired(Envelope request, long nowNs) {
        renew(request);
        return request.isExpired(nowNs);
    }

    private void timeOut(Envelope request) {
        responder.fail(request, raft.leaderId() == 0 ? leaderless.errorFor(request) : ApiError.TIMEOUT);
    }

    /** Resubmits at most so many requests of each line once they can go on. */
    int doWork(int limit, long nowNs) {
        return doWork(urgent, limit, nowNs) + doWork(ordinary, limit, nowNs);
    }

    private int doWork(Line line, int limit, long nowNs) {
        line.wait = Wait.LEADER;
        if (line.requests.isEmpty() || !isLeaderReachable()) {
            return 0;
        }
        int workCount = 0;
        for (; !line.requests.isEmpty(); workCount++) {
            Envelope next = line.requests.peek();
            if (workCount >= limit || (window.isFullFor(next, nowNs) && !next.isShed(nowNs))) {
                line.wait = Wait.CAPACITY;
                break;
            }
            if (hasExpired(next, nowNs)) {
                timeOut(line.counted(line.requests.skip(), -1));
            } else if (next.isLate(nowNs)) {
                responder.refuseAsLate(line.counted(line.requests.skip(), -1), nowNs);
            } else if (responder.isAbandoned(next)) {
                next.onMissed(nowNs);
                responder.fail(line.counted(line.requests.skip(), -1), ApiError.CANCELLED);
            } else if (!retry(line.counted(line.requests.poll(), -1))) {
                break;
            }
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
        Line line = lineOf(request);
        request.retain().enter(Stage.QUEUE, nowNs);
        if (request == retried) {
            line.requests.addFirst(line.counted(request, 1));
            retried = null;
        } else {
            line.requests.add(line.counted(request, 1));
        }
    }
}
