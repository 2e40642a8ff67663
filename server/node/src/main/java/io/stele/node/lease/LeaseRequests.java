package io.stele.node.lease;

import io.stele.machine.request.RequestType;
import io.stele.node.diagnostics.NodeCounters;
import io.stele.node.lease.LeaseTimers.State;
import io.stele.node.queue.Envelope;
import io.stele.node.queue.Origin;
import io.stele.node.queue.PipelineContext;
import io.stele.node.queue.Responder;
import io.stele.node.read.LongReplies;
import io.stele.node.state.StateView;
import io.stele.protocol.ApiError;
import io.stele.protocol.codec.ErrorCode;
import io.stele.protocol.codec.LeaseKeepAliveRequestEncoder;
import io.stele.protocol.codec.LeaseTimeToLiveRequestDecoder;
import io.stele.protocol.codec.MessageHeaderDecoder;
import io.stele.protocol.codec.MessageHeaderEncoder;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import org.agrona.ExpandableArrayBuffer;

/**
 * Keep-alives and time-to-live queries, which only the leader's clock can answer.
 *
 * <p>Each has waited for a read index, so a deposed leader renews nothing and a missing lease is really gone. Only the
 * renewal of a lease with a checkpointed TTL goes through the log.
 *
 * <p>A keep-alive that reaches the leader in time saves its lease, however late it is answered: no lease expires while
 * a keep-alive from before its deadline waits, and one that the leader fails for lack of time still restarts the TTL.
 */
public final class LeaseRequests {
    private final StateView state;
    private final LeaseKeeper keeper;
    private final KeepAliveQueue queue;
    private final Responder responder;
    private final NodeCounters counters;
    private final Consumer<Envelope> resubmit;
    private final UndecidedKeepAlives waiting;
    private final Consumer<Envelope> retry = this::retry;
    private final LongConsumer onDecided;
    private final ExpandableArrayBuffer buffer = new ExpandableArrayBuffer(128);
    private final MessageHeaderEncoder headerEncoder = new MessageHeaderEncoder();
    private final MessageHeaderDecoder header = new MessageHeaderDecoder();
    private final LeaseKeepAliveRequestEncoder keepAliveEncoder = new LeaseKeepAliveRequestEncoder();
    private final LeaseTimeToLiveRequestDecoder timeToLive = new LeaseTimeToLiveRequestDecoder();
    private long seenEndCount;
    private int retriedCount;

    public LeaseRequests(PipelineContext context, LeaseKeeper keeper, KeepAliveQueue queue, NodeCounters counters) {
        state = context.state();
        this.keeper = keeper;
        this.queue = queue;
        responder = context.responder();
        this.counters = counters;
        resubmit = context.submit();
        waiting = new UndecidedKeepAlives(queue.account());
        onDecided = leaseId -> waiting.drain(leaseId, retry);
    }

    /** Whether it is the read by which the lease clock confirms the leadership. */
    public static boolean isConfirmation(Envelope request) {
        return request.origin() == Origin.INTERNAL && request.type() == RequestType.LEASE_KEEP_ALIVE;
    }

    /** Takes over a keep-alive that has reached the leader. */
    public void onKeepAliveArrived(Envelope request, long nowNs) {
        if (!queue.unconfirmed().add(request, nowNs)) {
            failKeepAlive(request, ApiError.TOO_MANY_REQUESTS);
        }
    }

    /** Fails a keep-alive that the leader has no time or memory for. Its client gets a whole TTL to try again. */
    public void failKeepAlive(Envelope request, ApiError error) {
        keeper.extend(queue.leaseId(request));
        responder.fail(request, error);
    }

    public void keepAlive(Envelope request) {
        if (isConfirmation(request)) {
            if (keeper.isActive()) {
                keeper.clock().confirm(request.correlationId());
            }
            responder.release(request, ErrorCode.OK);
        } else if (isClockConfirmed()) {
            renew(request, queue.leaseId(request));
        } else {
            resubmit.accept(request);
        }
    }

    /** Returns the work done, in keys read. */
    public int timeToLive(Envelope request, LongReplies replies, long nowNs) {
        if (!isClockConfirmed()) {
            resubmit.accept(request);
            return 1;
        }
        int slot = keeper.find(timeToLive
                .wrapAndApplyHeader(request.buffer(), request.offset(), header)
                .leaseId());
        long left = slot == LeaseTimers.NONE ? 0 : keeper.secondsLeft(slot);
        int keyCount = state.machine()
                .reads()
                .readTimeToLive(request.buffer(), request.offset(), request.length(), left, responder.beginReply());
        replies.complete(request, false, nowNs);
        return 1 + keyCount;
    }

    public int doWork(long nowNs) {
        if (keeper.isActive() && keeper.takePaused()) {
            confirmLeadership(nowNs);
        }
        retriedCount = 0;
        if (keeper.endCount() != seenEndCount) {
            seenEndCount = keeper.endCount();
            waiting.drainAll(retry);
        }
        keeper.takeDecided(onDecided);
        return retriedCount;
    }

    private void retry(Envelope request) {
        retriedCount++;
        if (keeper.isActive()) {
            renew(request, queue.leaseId(request));
        } else {
            resubmit.accept(request);
        }
    }

    /** An entry may stay undecided for long: a leader whose disk hangs may have no successor. */
    public int expire(long nowNs) {
        int count = 0;
        for (Envelope late = waiting.pollExpired(nowNs); late != null; late = waiting.pollExpired(nowNs)) {
            responder.fail(late, ApiError.TIMEOUT);
            count++;
        }
        return count;
    }

    /** The read index that was to confirm the leadership after a pause has failed. */
    public void onConfirmationFailed(Envelope request) {
        responder.release(request, ErrorCode.UNAVAILABLE);
        if (keeper.isActive()) {
            keeper.retryConfirmation();
        }
    }

    /** After a pause the lease clock waits for a read index, which an internal keep-alive requests. */
    private void confirmLeadership(long nowNs) {
        keepAliveEncoder
                .wrapAndApplyHeader(buffer, 0, headerEncoder)
                .correlationId(keeper.clock().pauseCount())
                .leaseId(0);
        Envelope request = responder.openInternal(buffer, keepAliveEncoder.limit(), nowNs);
        if (!queue.unconfirmed().add(request, nowNs)) {
            onConfirmationFailed(request);
        }
    }

    /** A read index from before a pause or a leader change confirms nothing. */
    private boolean isClockConfirmed() {
        return keeper.isActive() && keeper.clock().isConfirmed();
    }

    private void renew(Envelope request, long leaseId) {
        int slot = keeper.find(leaseId);
        if (slot == LeaseTimers.NONE) {
            answer(request, leaseId, 0);
        } else if (keeper.timers().state(slot) != State.LIVE) {
            await(request, leaseId);
        } else if (!keeper.timers().isCheckpointed(slot)) {
            keeper.renew(slot);
            counters.onLeaseRenewed();
            answer(request, leaseId, keeper.timers().ttl(slot));
        } else {
            keeper.renewThroughLog(slot);
            await(request, leaseId);
        }
    }

    private void answer(Envelope request, long leaseId, long ttl) {
        responder
                .beginReply()
                .leaseKeepAlive(request.correlationId(), state.machine().revision(), leaseId, ttl);
        responder.complete(request);
    }

    private void await(Envelope request, long leaseId) {
        if (!waiting.offer(request, leaseId)) {
            responder.fail(request, ApiError.TOO_MANY_REQUESTS);
        }
    }
}
