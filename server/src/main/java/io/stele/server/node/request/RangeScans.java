package io.stele.server.node.request;

import io.stele.machine.kv.SlicedRead;
import io.stele.server.node.agent.CycleQuota;
import io.stele.server.node.agent.CycleTime;
import io.stele.server.node.envelope.Envelope;
import io.stele.server.node.envelope.Responder;
import io.stele.server.node.envelope.Stage;
import io.stele.server.node.state.StateView;
import io.stele.storage.file.StorageException;
import io.stele.transport.ApiError;
import io.stele.transport.codec.ErrorCode;
import java.util.ArrayDeque;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.agrona.collections.Long2ObjectHashMap;
import org.agrona.concurrent.NanoClock;

/**
 * Serves reads, long ranges one slice at a time.
 *
 * <p>The first slice is sent at once, so a short range takes one reply. Longer ones continue between the node's other
 * work, one slice per connection in turn, and only while the connection has capacity. A long list therefore delays no
 * put, and only its unsent slices are in memory. A read that arrives while its connection is full is deferred and reads
 * a later state, which is still linearizable. A list that its client stops reading is aborted, because it blocks the
 * removal of compacted versions.
 *
 * <p>While the store is cold, a read or slice runs only once its blocks are cached. A read that has not begun waits for
 * them among the {@link ColdReads}, and is authorized again.
 */
final class RangeScans {
    /** Bytes of one slice, roughly: a slice ends with the pair that reaches it. */
    static final int SLICE_BYTES = 128 * 1024;

    /** A connection with more than this unsent gets no further slice. */
    static final long QUEUED_BYTES_MAX = 1024 * 1024;

    /** Shared by all connections with reads, so that other replies never queue behind a crowd of lists. */
    static final long ALL_QUEUED_BYTES = 4 * 1024 * 1024;

    /** Scans open at once; each delays the removal of the compacted versions that it reads. */
    static final int SCANS_MAX = 1024;

    /** Heap bytes of the deferred reads of all connections. */
    static final int WAITING_BYTES_MAX = 32 * 1024 * 1024;

    /** Slices sent in one duty cycle, which bounds the memory of its unflushed replies. */
    private static final int SLICES_PER_CYCLE = 16;

    private static final long GIVE_UP_NS = TimeUnit.SECONDS.toNanos(60);

    /** Slows the long reads of some clients. */
    interface Pace {
        boolean mustRest(Envelope read, long nowNs);
    }

    private final StateView state;
    private final Pace pace;
    private final Responder responder;
    private final NanoClock clock;
    private final CycleQuota quota;
    private final ColdReads cold = new ColdReads();
    private final Long2ObjectHashMap<ConnectionReads> byConnection = new Long2ObjectHashMap<>();

    /** Connections in round-robin order; one that is served again goes to the back. */
    private final ArrayDeque<ConnectionReads> all = new ArrayDeque<>();

    private final ArrayDeque<ConnectionReads> resting = new ArrayDeque<>();

    /** Connections with deferred reads, likewise. They come before all slices, as most reads are short. */
    private final ArrayDeque<ConnectionReads> deferring = new ArrayDeque<>();

    /** Whether reads wait for the node's time, so that a new one must not overtake them. */
    private boolean isBehind;

    private long cycleNs;
    private long beganInCycleNs;
    /** When a probe last missed, which takes time but sends no reply. */
    private long probedNs;

    private int openCount;
    private int waitingBytes;

    RangeScans(StateView state, Responder responder, CycleTime time, Pace pace) {
        this.pace = pace;
        this.state = state;
        this.responder = responder;
        clock = time.source();
        quota = time.quota();
    }

    /** Answers a read or sends its first slice, unless its connection or this cycle has no capacity left. */
    void start(Envelope request, long nowNs) {
        ConnectionReads reads = byConnection.get(request.connectionId());
        if (!hasCapacity(request.connectionId())) {
            defer(request, Stage.SEND, nowNs);
        } else if ((reads != null && reads.hasWaiting()) || isBehind || isOverForNewReads(nowNs)) {
            defer(request, Stage.QUEUE, nowNs);
        } else {
            begin(request, null, nowNs);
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
        return quota.isUsedUp(beganNs, responder.lastReplyNs()) || (probedNs != 0 && quota.isUsedUp(beganNs, probedNs));
    }

    private boolean hasCapacity(long connectionId) {
        long share = ALL_QUEUED_BYTES / Math.max(1, byConnection.size());
        return responder.hasCapacity(connectionId, Math.max(SLICE_BYTES, Math.min(share, QUEUED_BYTES_MAX)));
    }

    /** {@code parked}: null unless the read has waited for the disk. */
    private void begin(Envelope request, ColdReads.Read parked, long nowNs) {
        if (!responder.isConnected(request.connectionId())) {
            responder.release(request, ErrorCode.CANCELLED); // a closed connection would apply no back pressure
            return;
        }
        if (state.machine().isCold() && !fetchOrPark(parked == null ? cold.open(request) : parked)) {
            return;
        }
        SlicedRead scan = state.machine()
                .reads()
                .read(
                        request.principal(),
                        request.buffer(),
                        request.offset(),
                        request.length(),
                        SLICE_BYTES,
                        responder.beginReply());
        if (scan == null) {
            responder.complete(request);
        } else if (openCount >= SCANS_MAX) {
            scan.close();
            responder.fail(request, ApiError.TOO_MANY_REQUESTS);
        } else {
            responder.sendPart(request);
            ConnectionReads reads = of(request.connectionId());
            reads.open(request, scan);
            reads.servedNs = nowNs;
            openCount++;
        }
    }

    /** True if the read's blocks are cached. Otherwise it has been parked or refused. */
    private boolean fetchOrPark(ColdReads.Read read) {
        Envelope request = read.request;
        if (state.machine()
                .reads()
                .fetch(request.buffer(), request.offset(), request.length(), SLICE_BYTES, read.fetch)) {
            return true;
        }
        probedNs = clock.nanoTime();
        if (cold.park(read)) {
            request.enter(Stage.DISK, probedNs);
            FairShare.settle(request); // it takes none of the node's time while it waits
        } else {
            read.fetch.cancel();
            responder.fail(request, ApiError.TOO_MANY_REQUESTS);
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
                defer(read.request, Stage.SEND, nowNs);
            }
        }
        return workCount;
    }

    private void defer(Envelope request, Stage stage, long nowNs) {
        if (waitingBytes + request.footprint() > WAITING_BYTES_MAX) {
            responder.fail(request, ApiError.TOO_MANY_REQUESTS);
            return;
        }
        waitingBytes += request.footprint();
        request.enter(stage, nowNs);
        if (stage == Stage.SEND) {
            FairShare.settle(request);
        }
        ConnectionReads reads = of(request.connectionId());
        reads.defer(request);
        if (!reads.isDeferring) {
            reads.isDeferring = true;
            deferring.add(reads);
        }
    }

    private ConnectionReads of(long connectionId) {
        ConnectionReads reads = byConnection.get(connectionId);
        if (reads == null) {
            reads = new ConnectionReads(connectionId);
            byConnection.put(connectionId, reads);
            all.add(reads);
        }
        return reads;
    }

    /** Serves each connection that has capacity: starts its deferred reads, then sends slices in turn. */
    int doWork(long nowNs) {
        try {
            return resumeParked(nowNs) + beginAllDeferred(nowNs) + takeTurns(nowNs);
        } finally {
            while (!resting.isEmpty()) { // they keep their turns
                all.addFirst(resting.pollLast());
            }
        }
    }

    private int beginAllDeferred(long nowNs) {
        int workCount = 0;
        int left = deferring.size();
        long beganNs = left == 0 ? nowNs : clock.nanoTime();
        for (; left > 0 && (workCount == 0 || !isOver(beganNs)); left--) {
            ConnectionReads reads = deferring.peek();
            while (reads.hasWaiting() && hasCapacity(reads.connectionId) && (workCount == 0 || !isOver(beganNs))) {
                workCount++;
                reads.servedNs = nowNs;
                beginDeferred(reads.pollWaiting(), nowNs);
                forgetIfEmpty(reads);
            }
            deferring.poll();
            reads.isDeferring = reads.hasWaiting();
            if (reads.isDeferring) {
                deferring.add(reads);
            }
        }
        isBehind = left > 0;
        return workCount;
    }

    private int takeTurns(long nowNs) {
        int workCount = 0;
        long beganNs = all.isEmpty() ? nowNs : clock.nanoTime();
        for (int i = all.size(); i > 0 && workCount < SLICES_PER_CYCLE && (workCount == 0 || !isOver(beganNs)); i--) {
            ConnectionReads reads = all.poll();
            if (reads.hasScans() && pace.mustRest(reads.nextRequest(), nowNs)) {
                resting.add(reads);
                continue;
            }
            all.add(reads);
            if (reads.hasScans() && hasCapacity(reads.connectionId)) {
                reads.servedNs = nowNs;
                if (reads.turnToReadyScan()) {
                    workCount++;
                    sendSlice(reads);
                }
            } else if (reads.hasScans() && nowNs - reads.servedNs >= GIVE_UP_NS) {
                workCount++;
                giveUp(reads);
            }
        }
        return workCount;
    }

    private void sendSlice(ConnectionReads reads) {
        ConnectionReads.Scan scan = reads.nextScan();
        if (!scan.read().fetch(scan.fetch(), SLICE_BYTES)) {
            probedNs = clock.nanoTime();
            return;
        }
        if (scan.read().next(responder.beginReply(), SLICE_BYTES)) {
            responder.sendPart(scan.request());
        } else {
            responder.complete(scan.request());
            close(reads, scan);
        }
        forgetIfEmpty(reads);
    }

    private void giveUp(ConnectionReads reads) {
        for (ConnectionReads.Scan scan = reads.nextScan(); scan != null; scan = reads.nextScan()) {
            close(reads, scan);
            responder.fail(scan.request(), ApiError.TIMEOUT);
        }
        forgetIfEmpty(reads);
    }

    private void beginDeferred(Envelope request, long nowNs) {
        waitingBytes -= request.footprint();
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

    private void close(ConnectionReads reads, ConnectionReads.Scan scan) {
        reads.close(scan);
        openCount--;
    }

    private void forgetIfEmpty(ConnectionReads reads) {
        if (reads.isEmpty()) {
            byConnection.remove(reads.connectionId);
            all.removeLastOccurrence(reads);
        }
    }

    void cancel(long connectionId, long correlationId) {
        if (cold.count() > 0) {
            cold.remove(request -> request.is(connectionId, correlationId))
                    .forEach(request -> responder.fail(request, ApiError.CANCELLED));
        }

        ConnectionReads reads = byConnection.get(connectionId);
        if (reads == null) {
            return;
        }
        Envelope waiting = reads.removeWaiting(correlationId);
        ConnectionReads.Scan scan = reads.find(correlationId);
        if (waiting != null) {
            waitingBytes -= waiting.footprint();
            responder.fail(waiting, ApiError.CANCELLED);
        } else if (scan != null) {
            close(reads, scan);
            responder.fail(scan.request(), ApiError.CANCELLED);
        }
        forgetIfEmpty(reads);
    }

    void onDisconnected(long connectionId) {
        if (cold.count() > 0) {
            cold.remove(request -> request.connectionId() == connectionId)
                    .forEach(request -> responder.release(request, ErrorCode.CANCELLED));
        }
        ConnectionReads reads = byConnection.get(connectionId);
        if (reads != null) {
            drop(reads, request -> responder.release(request, ErrorCode.CANCELLED));
            forgetIfEmpty(reads);
        }
    }

    /** Fails all reads, because the state is being replaced. */
    void failAll() {
        cold.remove(request -> true).forEach(request -> responder.fail(request, ApiError.LEADER_CHANGED));
        for (ConnectionReads reads : all) {
            drop(reads, request -> responder.fail(request, ApiError.LEADER_CHANGED));
        }
        byConnection.clear();
        all.clear();
    }

    private void drop(ConnectionReads reads, Consumer<Envelope> end) {
        for (Envelope waiting = reads.pollWaiting(); waiting != null; waiting = reads.pollWaiting()) {
            waitingBytes -= waiting.footprint();
            end.accept(waiting);
        }
        for (ConnectionReads.Scan scan = reads.nextScan(); scan != null; scan = reads.nextScan()) {
            close(reads, scan);
            end.accept(scan.request());
        }
    }

    /** The number of unfinished scans. */
    int openCount() {
        return openCount;
    }

    /** Reads that wait for the disk before they begin. */
    int parkedCount() {
        return cold.count();
    }

    /** Bytes of requests that are not begun yet. */
    int waitingBytes() {
        return waitingBytes;
    }
}
