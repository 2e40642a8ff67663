package io.stele.node.request;

import io.stele.node.auth.AccessControl;
import io.stele.node.diagnostics.NodeCounters;
import io.stele.node.diagnostics.Reports;
import io.stele.node.lease.LeaseRequests;
import io.stele.node.queue.Envelope;
import io.stele.node.queue.PipelineContext;
import io.stele.node.queue.Responder;
import io.stele.node.queue.Stage;
import io.stele.node.queue.UsageMeter;
import io.stele.node.read.HistoryHashes;
import io.stele.node.read.LinearizableReads;
import io.stele.node.read.LongReplies;
import io.stele.node.read.RangeScans;
import io.stele.node.read.SnapshotRequests;
import io.stele.node.read.WaitingReads;
import io.stele.node.read.WaitingReads.Need;
import io.stele.node.recovery.TimelineRequests;
import io.stele.node.state.StateView;
import io.stele.node.write.HeldRequests;
import io.stele.node.write.MemberRequests;
import io.stele.protocol.ApiError;
import io.stele.protocol.codec.ErrorCode;
import io.stele.storage.file.StorageException;
import org.agrona.DirectBuffer;

/** Executes the requests that do not go through the log. The state machine executes the others when it applies them. */
final class Handlers {
    private final Shared shared;
    private final Reports reports;
    private final Responder responder;
    private final NodeCounters counters;
    private final RangeScans scans;

    private final SnapshotRequests snapshotRequests;
    private final HistoryHashes hashes;
    private final WaitingReads waiting;

    /** The handlers that the pipeline also drives itself. */
    record Shared(
            WatchRequests watches,
            LeaseRequests leases,
            MemberRequests members,
            LinearizableReads reads,
            LinearizableReads committedReads,
            HeldRequests held,
            HeldRequests heldChanges,
            AccessControl access,
            UsageMeter usage,
            LongReplies longReplies,
            TimelineRequests timelineRequests) {}

    Handlers(PipelineContext context, Shared shared, Reports reports, NodeCounters counters) {
        StateView state = context.state();
        this.shared = shared;
        this.reports = reports;
        responder = context.responder();
        this.counters = counters;
        scans = new RangeScans(state, responder, context.time(), shared.longReplies);
        snapshotRequests = new SnapshotRequests(context.config(), shared.longReplies, state, responder);
        hashes = new HistoryHashes(state, responder);
        waiting = shared.longReplies.waiting();
    }

    /** Returns the work done, in keys read. */
    int execute(Envelope request, long nowNs) {
        long connectionId = request.connectionId();
        DirectBuffer buffer = request.buffer();
        int offset = request.offset();
        switch (request.type()) {
            case RANGE, SELECT, INDEX_LIST, TXN, LEASE_LEASES, AUTH_READ, ACCESS_CHECK, ALARM, DOWNGRADE -> {
                counters.onRange();
                scans.start(request, nowNs);
            }
            case LEASE_KEEP_ALIVE -> shared.leases.keepAlive(request);
            case LEASE_TIME_TO_LIVE -> {
                return shared.leases.timeToLive(request, shared.longReplies, nowNs);
            }
            case MEMBER_LIST -> shared.members.list(request);
            case MOVE_LEADER -> {
                if (shared.members.awaitsAuthState()) {
                    shared.held.hold(request, ApiError.NO_LEADER, nowNs);
                } else {
                    shared.members.moveLeader(request, nowNs);
                }
            }
            case STATUS -> reports.status(request);
            case AUTHENTICATE -> shared.access.login(request, nowNs);
            case LOGOUT -> shared.access.logout(request, nowNs);
            case DIAGNOSTICS -> reports.diagnostics(request, shared.usage.accounts(), nowNs);
            case LINEAGE -> shared.timelineRequests.answer(request, nowNs);
            case METRICS -> reports.metrics(request);
            case DEFRAGMENT -> reports.defragmented(request);
            case WATCH_CREATE -> stream(request, () -> shared.watches.create(request, nowNs));
            case SELECT_WATCH -> refusableStream(request, () -> shared.watches.createSelecting(request, nowNs));
            case WATCH_CANCEL -> stream(request, () -> shared.watches.cancel(connectionId, buffer, offset));
            case WATCH_PROGRESS -> stream(request, () -> shared.watches.progress(connectionId, buffer, offset, nowNs));
            case SNAPSHOT -> streamInTurn(request, Need.SNAPSHOT, () -> snapshotRequests.start(request, nowNs), nowNs);
            case HASH_KV -> streamInTurn(request, Need.HASH, () -> hashes.start(connectionId, buffer, offset), nowNs);
            case CANCEL -> stream(request, () -> cancel(connectionId, request.correlationId()));
            default -> throw new IllegalStateException(request.type() + " has no handler outside the log");
        }
        return 1;
    }

    /** Continues long reads by a bounded number of slices. */
    int doWork(long nowNs) {
        int workCount =
                waiting.isEmpty() ? 0 : waiting.resume(this::isMet, (request, need) -> resume(request, need, nowNs));
        return workCount + hashes.doWork() + scans.doWork(nowNs) + shared.longReplies.doWork(nowNs);
    }

    private boolean isMet(Need need) {
        return switch (need) {
            case HEAP -> shared.longReplies.hasHeapForRead();
            case SORTED_ROWS -> shared.longReplies.maySortAgain();
            case UNSENT_REPLIES -> shared.longReplies.hasLinkMemory();
            case SNAPSHOT -> snapshotRequests.hasCapacity();
            case HASH -> hashes.hasCapacity();
        };
    }

    /** Its client may have lost its permission while it waited. */
    private void resume(Envelope request, Need need, long nowNs) {
        request.enter(Stage.APPLY, nowNs);
        try {
            if (!shared.access.confirm(request)) {
                return;
            }
            switch (need) {
                case SNAPSHOT, HASH -> execute(request, nowNs);
                case HEAP, SORTED_ROWS, UNSENT_REPLIES -> scans.restart(request, nowNs);
            }
        } catch (StorageException e) { // a damaged page: no queue holds the request any more
            responder.fail(request, ApiError.UNHEALTHY);
            throw e;
        }
    }

    private void streamInTurn(Envelope request, Need need, Runnable handler, long nowNs) {
        if (isMet(need) && !waiting.isAheadOf(request, need)) {
            refusableStream(request, handler);
        } else {
            waiting.add(request, need, nowNs);
        }
    }

    void onDisconnected(long connectionId) {
        shared.longReplies.onDisconnected(connectionId);
        waiting.removeIf(
                request -> request.connectionId() == connectionId,
                request -> responder.release(request, ErrorCode.CANCELLED));
        hashes.onDisconnected(connectionId);
        scans.onDisconnected(connectionId);
        shared.watches.onDisconnected(connectionId);
    }

    /** Fails the long reads, because the pages that they pin are going away. */
    void abortScans() {
        shared.longReplies.failAll();
        waiting.removeIf(request -> true, request -> responder.fail(request, ApiError.LEADER_CHANGED));
        hashes.failAll();
        scans.failAll();
    }

    int openScanCount() {
        return shared.longReplies.openCount();
    }

    int parkedReadCount() {
        return scans.parkedCount();
    }

    /** Runs a handler that sends its replies by connection, for as long as its stream lasts. */
    private void stream(Envelope request, Runnable handler) {
        handler.run();
        responder.release(request, ErrorCode.OK);
    }

    /** The same for a handler that may send an error at once, which the audit log and the metrics must see. */
    private void refusableStream(Envelope request, Runnable handler) {
        responder.release(request, responder.outcomeOf(handler));
    }

    private void cancel(long connectionId, long correlationId) {
        Envelope found = shared.reads.remove(connectionId, correlationId);
        if (found == null) {
            found = shared.committedReads.remove(connectionId, correlationId);
        }
        if (found == null) {
            found = shared.held.remove(connectionId, correlationId);
        }
        if (found == null) {
            found = shared.heldChanges.remove(connectionId, correlationId);
        }
        if (found != null) {
            responder.fail(found, ApiError.CANCELLED);
        } else if (!hashes.cancel(connectionId, correlationId)) {
            waiting.removeIf(
                    request -> request.is(connectionId, correlationId),
                    request -> responder.fail(request, ApiError.CANCELLED));
            scans.cancel(connectionId, correlationId);
            shared.access.cancelLogin(connectionId, correlationId);
            shared.longReplies.cancel(connectionId, correlationId);
        }
    }
}
