package io.stele.node.queue;

import io.stele.consensus.RaftStatus;
import io.stele.machine.kv.ReplyEncoder;
import io.stele.machine.request.RequestType;
import io.stele.node.state.StateView;
import io.stele.protocol.ApiError;
import io.stele.protocol.Limit;
import io.stele.protocol.LimitLog;
import io.stele.protocol.ReplySplitter;
import io.stele.protocol.RequestFrame;
import io.stele.protocol.SendResult;
import io.stele.protocol.codec.ErrorCode;
import io.stele.protocol.codec.ErrorReplyDecoder;
import io.stele.protocol.codec.MessageHeaderDecoder;
import io.stele.protocol.codec.RangeReplyDecoder;
import io.stele.transport.server.ClientLink;
import io.stele.transport.server.ReplyPace;
import io.stele.transport.server.SharedBytes;
import io.stele.transport.server.SharedPool;
import io.stele.transport.server.limit.ClientBudget;
import java.util.ArrayDeque;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.NanoClock;
import org.slf4j.LoggerFactory;

/** The reply side of the request pipeline: opens envelopes, sends their replies and completes them. */
public final class Responder {
    private static final int POOLED_MAX = 8192;
    private static final int ERROR_CODE_OFFSET =
            MessageHeaderDecoder.ENCODED_LENGTH + ErrorReplyDecoder.codeEncodingOffset();

    private final ClientLink link;
    private final RaftStatus raft;
    private final StateView state;
    private final int frameLengthMax;
    private final NanoClock clock;
    private final RequestObserver observer;
    private final Replies replies;
    private final LimitLog limits;
    private final ArrayDeque<Envelope> pool = new ArrayDeque<>();
    private final ReplyEncoder reply = new ReplyEncoder();

    /** Separate from {@link #reply}: errors are also sent in the middle of a long apply. */
    private final ReplyEncoder refusal = new ReplyEncoder();

    private final ReplySplitter splitter = new ReplySplitter();
    private ErrorCode streamOutcome = ErrorCode.OK;
    private int openCount;
    private long lastReplyNs;
    private long replyBeganNs;
    private ReplyMeter meter = (request, executionNs, length, isLast, nowNs) -> {};

    public Responder(
            ClientLink link,
            RaftStatus raft,
            StateView state,
            int frameLengthMax,
            NanoClock clock,
            RequestObserver observer) {
        this.link = link;
        this.raft = raft;
        this.state = state;
        this.frameLengthMax = frameLengthMax;
        this.clock = clock;
        this.observer = observer;
        replies = new Replies(link);
        limits = new LimitLog(LoggerFactory.getLogger(LimitLog.class)::warn, clock);
        lastReplyNs = clock.nanoTime();
    }

    public void meter(ReplyMeter value) {
        meter = value;
    }

    public Envelope open(Origin origin, long connectionId, DirectBuffer buffer, int offset, int length, long nowNs) {
        Envelope envelope = pool.isEmpty() ? new Envelope() : pool.pollLast();
        openCount++;
        return envelope.open(origin, connectionId, buffer, offset, length, nowNs);
    }

    public Envelope openInternal(DirectBuffer buffer, int length, long nowNs) {
        return open(Origin.INTERNAL, PeerConnections.INTERNAL, buffer, 0, length, nowNs);
    }

    /** Whether a request has yet to get its last reply. */
    public boolean hasOpenRequest() {
        return openCount > 0;
    }

    /** The term for reply headers. */
    public long raftTerm() {
        return raft.term();
    }

    /** When the last reply or part of one was sent. It saves a loop over requests a clock reading of its own. */
    public long lastReplyNs() {
        return lastReplyNs;
    }

    /** Resets and returns the shared encoder. */
    public ReplyEncoder beginReply() {
        replyBeganNs = clock.nanoTime();
        reply.reset();
        reply.raftTerm(raft.term());
        return reply;
    }

    /** The shared encoder, with the reply that was begun last. */
    public ReplyEncoder reply() {
        return reply;
    }

    /** Sends the shared encoder's content as the final reply. */
    public void complete(Envelope request) {
        long nowNs = readClock();
        request.enter(Stage.SEND, nowNs);
        if (request.wantsTimings()) {
            reply.timings(
                    request.stageNs(Stage.QUEUE),
                    request.stageNs(Stage.FSYNC) + request.stageNs(Stage.REPLICATION),
                    request.stageNs(Stage.DISK) + request.stageNs(Stage.APPLY),
                    request.stageNs(Stage.SEND));
        }
        sendReply(request.connectionId());
        ErrorCode outcome = outcome(reply.buffer(), 0, reply.length());
        if (outcome == ErrorCode.RESOURCE_EXHAUSTED) {
            onRefusedByApply(request.type());
        } else if (reply.is(ApiError.TOO_MANY_OPERATIONS)) {
            limits.onReached(Limit.TXN_KEYS);
        }
        request.notifyListener(outcome, reply.buffer(), 0);
        meter.onReply(request, nowNs - replyBeganNs, reply.length(), true, nowNs);
        end(request, outcome, nowNs);
    }

    private void onRefusedByApply(RequestType type) {
        if (type == RequestType.OPEN_SESSION) {
            limits.onReached(Limit.SESSIONS);
        } else if (type == RequestType.TOKEN) {
            limits.onReached(Limit.TOKENS);
        }
    }

    /** Sends an encoded frame as the final reply. */
    public void complete(Envelope request, DirectBuffer frame, int offset, int length) {
        replies.send(request.connectionId(), frame, offset, length);
        ErrorCode outcome = outcome(frame, offset, length);
        request.notifyListener(outcome, frame, offset);
        endWithoutExecution(request, outcome, length);
    }

    /** Sends the shared encoder's content as a part of a longer reply. */
    public void sendPart(Envelope request) {
        long nowNs = readClock();
        request.enter(Stage.SEND, nowNs);
        meter.onReply(request, nowNs - replyBeganNs, reply.length(), false, nowNs);
        sendReply(request.connectionId());
    }

    /** Fails a request. "Too many requests" is logged as the limit of the queue that such a request waits in. */
    public void fail(Envelope request, ApiError error) {
        if (error != ApiError.TOO_MANY_REQUESTS) {
            sendFailure(request, error);
        } else {
            refuse(request, request.type().queue().limit());
        }
    }

    private void sendFailure(Envelope request, ApiError error) {
        if (request.isOneWay()) { // a reply to a cancellation would pass for that of its target
            release(request, error.code());
            return;
        }
        beginRefusal().error(error, request.correlationId(), state.machine().revision());
        complete(request, refusal.buffer(), 0, refusal.length());
    }

    /** Fails a request with etcd's "too many requests", and logs the limit that it has met. */
    public void refuse(Envelope request, Limit limit) {
        limits.onReached(limit);
        sendFailure(request, ApiError.TOO_MANY_REQUESTS);
    }

    /** Fails a request that {@linkplain Envelope#isLate is late}, and has had no effect. */
    public void refuseAsLate(Envelope request, long nowNs) {
        if (request.remainingNs(nowNs) > 0) {
            limits.onReached(Limit.OVERLOAD);
            sendFailure(request, ApiError.OVERLOADED);
        } else {
            request.onMissed(nowNs);
            sendFailure(request, ApiError.NOT_PROPOSED);
        }
    }

    /** Whether the client of a waiting request has disconnected or cancelled the call. */
    public boolean isAbandoned(Envelope request) {
        if (request.origin() != Origin.CLIENT || request.isUrgent()) {
            return false;
        }
        ReplyPace pace = link.pace(request.connectionId(), request.correlationId());
        return !isConnected(request.connectionId()) || (pace != null && pace.isCancelled());
    }

    /** Ends a reply that may have begun. The error leaves open whether the request, which may be null, was applied. */
    public void abort(Envelope request, long connectionId, long correlationId, String cause) {
        beginRefusal()
                .error(
                        ApiError.RESPONSE_ABORTED,
                        cause,
                        correlationId,
                        state.machine().revision());
        if (request == null) {
            replies.send(connectionId, refusal.buffer(), 0, refusal.length());
        } else {
            complete(request, refusal.buffer(), 0, refusal.length());
        }
    }

    /** The account for what the node keeps for this connection. */
    public ClientBudget.Holder holder(long connectionId) {
        return link.holder(connectionId);
    }

    /** The log for limits whose refusal has another error, or no envelope. */
    public LimitLog limits() {
        return limits;
    }

    /** Completes a request without a reply: a stream has taken it over, or its client is gone. */
    public void release(Envelope request, ErrorCode outcome) {
        request.notifyListener(outcome, null, 0);
        endWithoutExecution(request, outcome, 0);
    }

    private void endWithoutExecution(Envelope request, ErrorCode outcome, int replyLength) {
        long nowNs = readClock();
        request.enter(Stage.SEND, nowNs);
        meter.onReply(request, 0, replyLength, true, nowNs);
        end(request, outcome, nowNs);
    }

    // Streams, which outlive their envelopes

    /** Sends a frame, or queues it under back pressure. */
    public void send(long connectionId, DirectBuffer frame, int offset, int length) {
        replies.send(connectionId, frame, offset, length);
    }

    /** Sends a frame; false, with nothing queued, under back pressure. */
    public boolean trySend(long connectionId, DirectBuffer frame, int offset, int length) {
        return !replies.isBackPressured(connectionId)
                && link.send(connectionId, frame, offset, length) != SendResult.BACK_PRESSURED;
    }

    /** Likewise for a frame that continues in an entry of {@link #sharedPool}. */
    public boolean trySend(long connectionId, DirectBuffer head, int length, SharedBytes tail) {
        return !replies.isBackPressured(connectionId)
                && link.send(connectionId, head, 0, length, tail) != SendResult.BACK_PRESSURED;
    }

    /** See {@link ClientLink#sharedPool}. */
    public SharedPool sharedPool() {
        return link.sharedPool();
    }

    /** See {@link ClientLink#isPacing}. */
    public boolean isPacing(long connectionId) {
        return link.isPacing(connectionId);
    }

    /** Starts a stream; returns the code of the error that it sent with {@link #sendError}, or OK. */
    public ErrorCode outcomeOf(Runnable start) {
        streamOutcome = ErrorCode.OK;
        start.run();
        return streamOutcome;
    }

    public void sendError(long connectionId, long correlationId, ApiError error) {
        streamOutcome = error.code();
        beginRefusal().error(error, correlationId, state.machine().revision());
        replies.send(connectionId, refusal.buffer(), 0, refusal.length());
    }

    /** Whether earlier replies wait because the connection's queue is full. */
    public boolean isBackPressured(long connectionId) {
        return replies.isBackPressured(connectionId);
    }

    /** See {@link Replies#hasCapacity}. */
    public boolean hasCapacity(long connectionId, long unsentBytesMax) {
        return replies.hasCapacity(connectionId, unsentBytesMax);
    }

    /** Whether the connection is the gateway's. */
    public boolean isLocal(long connectionId) {
        return link.isLocal(connectionId);
    }

    public boolean isConnected(long connectionId) {
        return link.frameLengthMax(connectionId) != 0;
    }

    /** Retries the frames that were queued under back pressure. */
    public int retry() {
        return replies.retry();
    }

    public void onDisconnected(long connectionId) {
        replies.onDisconnected(connectionId);
    }

    private long readClock() {
        lastReplyNs = clock.nanoTime();
        return lastReplyNs;
    }

    private ReplyEncoder beginRefusal() {
        refusal.reset();
        refusal.raftTerm(raft.term());
        return refusal;
    }

    private void sendReply(long connectionId) {
        if (reply.length() == 0) {
            return; // a slice of a range without matches
        }

        if (reply.loan() != null) {
            replies.send(
                    connectionId,
                    reply.buffer(),
                    reply.length(),
                    new LentExtents(reply.loan().begin()));
            return;
        }
        if (reply.length() <= frameLengthMax || isSlice()) {
            replies.send(connectionId, reply.buffer(), 0, reply.length());
            return;
        }
        splitter.wrap(reply.buffer(), 0, reply.length(), frameLengthMax);
        while (splitter.next()) {
            replies.send(connectionId, reply.buffer(), splitter.frameOffset(), splitter.frameLength());
        }
    }

    /** A slice is not split. It exceeds the frame limit only by one long value. */
    private boolean isSlice() {
        return RequestFrame.templateId(reply.buffer(), 0) == RangeReplyDecoder.TEMPLATE_ID
                || ReplySplitter.isPartial(reply.buffer(), 0);
    }

    private static ErrorCode outcome(DirectBuffer frame, int offset, int length) {
        boolean isError =
                length > ERROR_CODE_OFFSET && RequestFrame.templateId(frame, offset) == ErrorReplyDecoder.TEMPLATE_ID;
        return isError ? ErrorCode.get((short) (frame.getByte(offset + ERROR_CODE_OFFSET) & 0xFF)) : ErrorCode.OK;
    }

    private void end(Envelope request, ErrorCode outcome, long nowNs) {
        if (!request.isOpen()) {
            throw new IllegalStateException("a " + request.type() + " request was completed twice");
        }
        observer.onCompleted(request, outcome, nowNs);
        request.close();
        openCount--;
        if (pool.size() < POOLED_MAX) {
            pool.addLast(request);
        }
    }
}
