package io.stele.node.read;

import io.stele.node.auth.AccessControl;
import io.stele.node.platform.CycleQuota;
import io.stele.node.platform.CycleTime;
import io.stele.node.queue.Envelope;
import io.stele.node.queue.FairQueue;
import io.stele.node.queue.RequestQueue;
import io.stele.node.queue.Responder;
import io.stele.node.queue.Stage;
import io.stele.node.state.StateView;
import io.stele.protocol.ApiError;
import io.stele.protocol.Limit;
import io.stele.protocol.codec.ErrorCode;
import io.stele.storage.file.StorageException;
import io.stele.transport.server.limit.MemoryAccount;
import java.util.ArrayDeque;
import org.agrona.collections.Long2ObjectHashMap;
import org.agrona.concurrent.NanoClock;

/**
 * Begins reads. A short one takes one reply; {@link LongReplies} continues the others.
 *
 * <p>A read that arrives after the cycle's time is used up waits in a {@link FairQueue}. One whose connection is full
 * is deferred until its client has read more. Either reads a later state, which is still linearizable.
 *
 * <p>While the store is cold, a read runs only once its blocks are cached. A read that has not begun waits for
 * them among the {@link ColdReads}, and is authorized again.
 */
public final class RangeScans {
    private static final int SLICE_BYTES = LongReplies.SLICE_BYTES;

    /** Heap bytes of the queued and deferred reads of all connections. */
    static final int WAITING_BYTES_MAX = 32 * 1024 * 1024;

    /** The deferred reads of one connection. */
    private record ConnectionReads(long connectionId, RequestQueue<Envelope> waiting) {}

    private final MemoryAccount account = new MemoryAccount(WAITING_BYTES_MAX);
    private final StateView state;
    private final LongReplies longReplies;
    private final Responder responder;
    private final NanoClock clock;
    private final CycleQuota quota;
    private final ColdReads cold = new ColdReads();
    private final Long2ObjectHashMap<ConnectionReads> byConnection = new Long2ObjectHashMap<>();

    /** Connections with deferred reads, in round-robin order. They come before all slices, as most reads are short. */
    private final ArrayDeque<ConnectionReads> deferring = new ArrayDeque<>();

    private final FairQueue queued = new FairQueue(account);
    private long cycleNs;
    private long beganInCycleNs;
    /** When a dry run last missed, which takes time but sends no reply. */
    private long missedNs;

    public RangeScans(StateView state, Responder responder, CycleTime time, LongReplies longReplies) {
        this.longReplies = longReplies;
        this.state = state;
        this.responder = responder;
        clock = time.source();
        quota = time.quota();
    }

    /** Answers a read or sends its first slice, unless its connection or this cycle has no capacity left. */
    public void start(Envelope request, long nowNs) {
        if (request.isUrgent()) {
            restart(request, nowNs);
        } else if (mustQueue(request, nowNs)) {
            queue(request, nowNs);
        } else if (mustDefer(request)) {
            defer(request, nowNs);
        } else {
            begin(request, null, nowNs);
        }
    }

    /** When other accounts have filled the queue, the first read of this one begins at once. */
    private boolean mustQueue(Envelope request, long nowNs) {
        return account.isFull() ? queued.hasLineFor(request) : !queued.isEmpty() || isOverForNewReads(nowNs);
    }

    private void queue(Envelope request, long nowNs) {
        if (account.isFull()) {
            responder.refuse(request, Limit.DEFERRED_READS);
        } else {
            request.enter(Stage.QUEUE, nowNs);
            queued.add(request.retain());
        }
    }

    private boolean mustDefer(Envelope request) {
        ConnectionReads reads = byConnection.get(request.connectionId());
        return (reads != null && !reads.waiting.isEmpty()) || !hasCapacity(request.connectionId());
    }

    /** Begins a read that has had its turn here, and has then been among the {@link WaitingReads}. */
    public void restart(Envelope request, long nowNs) {
        if (hasCapacity(request.connectionId())) {
            begin(request, null, nowNs);
        } else {
            defer(request, nowNs);
        }
    }

    private boolean isOverForNewReads(long nowNs) {
        if (cycleNs == nowNs) {
            return isOver(beganInCycleNs);
        }
        cycleNs = nowNs;
        beganInCycleNs = clock.nanoTime();
        return false;
    }

    /** The time of the last reply saves reading the clock again. */
    private boolean isOver(long beganNs) {
        return quota.isUsedUp(beganNs, responder.lastReplyNs()) || (missedNs != 0 && quota.isUsedUp(beganNs, missedNs));
    }

    private boolean hasCapacity(long connectionId) {
        return longReplies.hasCapacity(connectionId);
    }

    /** {@code parked}: null unless the read has waited for the disk. */
    private void begin(Envelope request, ColdReads.Read parked, long nowNs) {
        if (!responder.isConnected(request.connectionId())) {
            responder.release(request, ErrorCode.CANCELLED); // a closed connection would apply no back pressure
            return;
        }
        if (request.isLate(nowNs)) {
            responder.refuseAsLate(request, nowNs);
            return;
        }
        if (state.machine().isCold() && !fetchOrPark(parked == null ? cold.open(request) : parked)) {
            return;
        }
        longReplies.read(request, nowNs);
    }

    /** True if the read's blocks are cached. Otherwise it has been parked or refused. */
    private boolean fetchOrPark(ColdReads.Read read) {
        Envelope request = read.request;
        if (state.machine()
                .reads()
                .fetch(request.buffer(), request.offset(), request.length(), SLICE_BYTES, read.fetch)) {
            return true;
        }
        missedNs = clock.nanoTime();
        if (cold.park(read)) {
            request.enter(Stage.DISK, missedNs);
        } else {
            read.fetch.cancel();
            responder.refuse(request, Limit.COLD_READS);
        }
        return false;
    }

    private int resumeParked(long nowNs) {
        int workCount = 0;
        long beganNs = cold.count() == 0 ? nowNs : clock.nanoTime();
        while (workCount == 0 || !isOver(beganNs)) {
            ColdReads.Read read = cold.pollReady();
            if (read == null) {
                break;
            }
            workCount++;
            if (hasCapacity(read.request.connectionId())) {
                read.request.enter(Stage.APPLY, nowNs);
                resume(read.request, read, nowNs);
            } else {
                defer(read.request, nowNs);
            }
        }
        return workCount;
    }

    private void defer(Envelope request, long nowNs) {
        if (account.isFull()) {
            responder.refuse(request, Limit.DEFERRED_READS);
            return;
        }
        request.enter(Stage.SEND, nowNs);
        of(request.connectionId()).waiting.add(request.retain());
    }

    private ConnectionReads of(long connectionId) {
        ConnectionReads reads = byConnection.get(connectionId);
        if (reads == null) {
            reads = new ConnectionReads(connectionId, RequestQueue.of(account));
            deferring.add(reads);
            byConnection.put(connectionId, reads);
        }
        return reads;
    }

    /** Starts the reads that have waited, for each connection that has capacity. */
    public int doWork(long nowNs) {
        return resumeParked(nowNs) + beginAllDeferred(nowNs) + beginQueued(nowNs);
    }

    private int beginQueued(long nowNs) {
        int workCount = 0;
        boolean hasBegun = false;
        long beganNs = queued.isEmpty() ? nowNs : clock.nanoTime();
        for (; !queued.isEmpty() && (!hasBegun || !isOver(beganNs)); workCount++) {
            if (queued.peek().isLate(nowNs)) {
                responder.refuseAsLate(queued.skip(), nowNs);
            } else if (responder.isAbandoned(queued.peek())) {
                queued.peek().onMissed(nowNs);
                responder.fail(queued.skip(), ApiError.CANCELLED);
            } else if (mustDefer(queued.peek())) {
                defer(queued.skip(), nowNs);
            } else {
                hasBegun = true;
                beginDeferred(queued.poll(), nowNs);
            }
        }
        return workCount;
    }

    private int beginAllDeferred(long nowNs) {
        int workCount = 0;
        int left = deferring.size();
        long beganNs = left == 0 ? nowNs : clock.nanoTime();
        for (; left > 0 && (workCount == 0 || !isOver(beganNs)); left--) {
            ConnectionReads reads = deferring.peek();
            while (!reads.waiting.isEmpty()
                    && hasCapacity(reads.connectionId)
                    && (workCount == 0 || !isOver(beganNs))) {
                workCount++;
                beginDeferred(reads.waiting.poll(), nowNs);
            }
            deferring.poll();
            if (reads.waiting.isEmpty()) {
                byConnection.remove(reads.connectionId);
            } else {
                deferring.add(reads);
            }
        }
        return workCount;
    }

    private void beginDeferred(Envelope request, long nowNs) {
        request.enter(Stage.APPLY, nowNs);
        resume(request, null, nowNs);
    }

    /** Begins a read that has waited, and whose client may have lost its permission meanwhile. */
    private void resume(Envelope request, ColdReads.Read parked, long nowNs) {
        try {
            ApiError denial = AccessControl.denial(state, request);
            if (denial == null) {
                begin(request, parked, nowNs);
            } else {
                responder.fail(request, denial);
            }
        } catch (StorageException e) { // a damaged page: no queue holds the request any more
            responder.fail(request, ApiError.UNHEALTHY);
            throw e;
        }
    }

    public void cancel(long connectionId, long correlationId) {
        if (cold.count() > 0) {
            cold.remove(request -> request.is(connectionId, correlationId))
                    .forEach(request -> responder.fail(request, ApiError.CANCELLED));
        }

        ConnectionReads reads = byConnection.get(connectionId);
        Envelope waiting = reads == null ? null : reads.waiting.remove(connectionId, correlationId);
        if (waiting == null && !responder.isLocal(connectionId)) { // the gateway's are found when their turn comes
            waiting = queued.remove(connectionId, correlationId);
        }
        if (waiting != null) {
            waiting.onMissed(clock.nanoTime());
            responder.fail(waiting, ApiError.CANCELLED);
        }
    }

    public void onDisconnected(long connectionId) {
        if (cold.count() > 0) {
            cold.remove(request -> request.connectionId() == connectionId)
                    .forEach(request -> responder.release(request, ErrorCode.CANCELLED));
        }
        ConnectionReads reads = byConnection.get(connectionId);
        if (reads != null) {
            reads.waiting.drain(request -> responder.release(request, ErrorCode.CANCELLED));
        }
    }

    /** Fails all reads, because the state is being replaced. */
    public void failAll() {
        cold.remove(request -> true).forEach(request -> responder.fail(request, ApiError.LEADER_CHANGED));
        queued.removeIf(request -> true, request -> responder.fail(request, ApiError.LEADER_CHANGED));
        for (ConnectionReads reads : deferring) {
            reads.waiting.drain(request -> responder.fail(request, ApiError.LEADER_CHANGED));
        }
    }

    /** Reads that wait for the disk before they begin. */
    public int parkedCount() {
        return cold.count();
    }
}
