package io.stele.node.write;

import io.stele.consensus.RaftStatus;
import io.stele.machine.HistoryHold;
import io.stele.machine.RequestLevel;
import io.stele.machine.auth.Principal;
import io.stele.machine.auth.PrincipalEntry;
import io.stele.machine.request.RequestType;
import io.stele.machine.request.RouteRule;
import io.stele.machine.request.Trait;
import io.stele.node.log.NodeConfig;
import io.stele.node.peer.Peers;
import io.stele.node.queue.Account;
import io.stele.node.queue.Envelope;
import io.stele.node.queue.Origin;
import io.stele.node.queue.PeerConnections;
import io.stele.node.queue.Responder;
import io.stele.node.queue.Stage;
import io.stele.protocol.ApiError;
import io.stele.protocol.LongBuffer;
import io.stele.protocol.MalformedMessageException;
import io.stele.protocol.MessageSequence;
import io.stele.protocol.ReplySplitter;
import io.stele.protocol.RequestFrame;
import io.stele.protocol.SendResult;
import io.stele.protocol.TraceParent;
import io.stele.protocol.codec.ErrorReplyDecoder;
import io.stele.protocol.codec.PingReplyDecoder;
import io.stele.transport.peer.StreamKind;
import io.stele.transport.peer.codec.ForwardedReplyDecoder;
import io.stele.transport.peer.codec.ForwardedRequestDecoder;
import io.stele.transport.peer.codec.ForwardedRequestEncoder;
import io.stele.transport.peer.codec.MessageHeaderDecoder;
import io.stele.transport.peer.codec.MessageHeaderEncoder;
import io.stele.transport.server.limit.MemoryAccount;
import java.nio.ByteOrder;
import java.util.ArrayDeque;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.MutableDirectBuffer;
import org.agrona.collections.Long2ObjectHashMap;

/**
 * Requests of this member's clients that only the leader can carry out, and requests that other members have sent here
 * because this one leads.
 *
 * <p>The leader carries out a forwarded request as if its client were connected here, and only once however often the
 * network repeats it, see {@link ForwardDeduplication}; {@link PeerConnections} sends the reply back.
 *
 * <p>A leader change does not end the wait at once. After a leadership transfer the former leader still answers what it
 * has proposed, and returns the rest ({@link ReturnedRequests}), which is then sent to its successor. The client is
 * told that the outcome is unknown only if the former leader has stopped, or has been silent for an election timeout.
 * After a transfer, a write also gets {@link #RETURN_NS_MAX} from when it was sent, or from the reply to the one before
 * it, since a busy member answers late. A request that is safe to repeat is sent to the next leader instead.
 */
public final class ForwardedRequests {

    /** What the requests in flight may take of the leader's heap. Urgent ones have as much again. */
    static final int BYTES_MAX = 8 * 1024 * 1024;

    /** A silent leader may return until a new term begins. etcd's followers do not notice a shorter pause. */
    private static final long RETURN_NS_MAX = TimeUnit.SECONDS.toNanos(1);

    private static final int LENGTH_LENGTH = Integer.BYTES;

    private static final int REQUEST_OVERHEAD_MAX = MessageHeaderEncoder.ENCODED_LENGTH
            + ForwardedRequestEncoder.BLOCK_LENGTH
            + LENGTH_LENGTH
            + PrincipalEntry.OVERHEAD_MAX;

    /** Every reply begins with the fields of a ping reply. */
    private static final int REPLY_LENGTH_MIN = MessageHeaderDecoder.ENCODED_LENGTH + PingReplyDecoder.BLOCK_LENGTH;

    private static final class Waiting {
        private long requestId;
        private Envelope envelope;
        private MemoryAccount account;

        /** When the leader answered it; until then, when it was sent. */
        private long answeredNs;

        private long leaderId;
        private long term;
        private int nextPiece;

        /** When its leader was last heard, once this member no longer follows it. */
        private long leaderContactNs;

        private boolean hasLeaderStopped;

        /** Whether its leader was still heard when the next term began. */
        private boolean wasHandedOver;

        /** Keeps what the outline of a long reply would need. */
        private HistoryHold history;
    }

    private final NodeConfig config;
    private final RaftStatus raft;
    private final Peers peers;
    private final Responder responder;
    private final Consumer<Envelope> submit;
    private final PeerConnections connections;
    private final DelayedReplies delayed;
    private final HeldRequests held;
    private final ReturnedRequests returned;
    private final Long2ObjectHashMap<Waiting> waiting = new Long2ObjectHashMap<>();
    private final ArrayDeque<Waiting> inOrder = new ArrayDeque<>();
    private final MemoryAccount ordinaryBytes = new MemoryAccount(BYTES_MAX);
    private final MemoryAccount urgentBytes = new MemoryAccount(BYTES_MAX);

    /** The requests that other members have forwarded here, by member. */
    private final Long2ObjectHashMap<ForwardDeduplication> taken = new Long2ObjectHashMap<>();

    private final ExpandableArrayBuffer buffer = new ExpandableArrayBuffer(4096);
    private final MessageHeaderEncoder headerEncoder = new MessageHeaderEncoder();
    private final MessageHeaderDecoder header = new MessageHeaderDecoder();
    private final ForwardedRequestEncoder requestEncoder = new ForwardedRequestEncoder();
    private final ForwardedRequestDecoder request = new ForwardedRequestDecoder();

    private final ForwardedReplyDecoder reply = new ForwardedReplyDecoder();

    private final ErrorReplyDecoder error = new ErrorReplyDecoder();
    private final PrincipalEntry principals = new PrincipalEntry();
    private long lastRequestId;

    /** The last very long request. Nothing follows it until it is answered, which bounds what the leader holds. */
    private long longRequestId;

    /** The leader and term as of the last cycle, and when that leader was last heard. */
    private long seenLeaderId;

    private long seenTerm;
    private long leaderContactNs;

    /** The first term in which this process led. */
    private long firstLedTerm = Long.MAX_VALUE;

    /** Nothing is forwarded to the leader of this term until {@link #resumeNs}. */
    private long pausedTerm = -1;

    private long resumeNs;
    private long ranNs;

    /** When the leader last answered one of the requests before the oldest. That one's timeout counts from then. */
    private long progressNs;

    ForwardedRequests(
            NodeConfig config,
            RaftStatus raft,
            Peers peers,
            Responder responder,
            Consumer<Envelope> submit,
            PeerConnections connections,
            DelayedReplies delayed,
            HeldRequests held) {
        this.config = config;
        this.raft = raft;
        this.peers = peers;
        this.responder = responder;
        this.submit = submit;
        this.connections = connections;
        this.delayed = delayed;
        this.held = held;
        returned = new ReturnedRequests(connections, responder);
    }

    /** Sends a request to the leader; null if it is on its way, else why not. */
    public ApiError forward(Envelope envelope, long nowNs) {
        waitAfterLongPause(nowNs);
        long leaderId = raft.leaderId();
        if (!peers.hasAcknowledged(leaderId) || !peers.isHeard(leaderId)) {
            return ApiError.NO_LEADER; // it has not accepted this boot ID yet, or cannot reply
        }
        MemoryAccount account = envelope.isUrgent() ? urgentBytes : ordinaryBytes;
        if (account.isFull()
                || (raft.term() == pausedTerm && nowNs - resumeNs < 0)
                || (envelope.type().queue().keepsOrder() && waiting.containsKey(longRequestId))
                || (envelope.length() > LongBuffer.HEAP_LENGTH_MAX && peers.isBackPressured(leaderId))) {
            return ApiError.TOO_MANY_REQUESTS;
        }
        long requestId = ++lastRequestId;
        if (envelope.length() > RequestLevel.BASE_LENGTH_MAX) {
            longRequestId = requestId;
        }
        MutableDirectBuffer frame = LongBuffer.orReused(buffer, REQUEST_OVERHEAD_MAX + envelope.length());
        requestEncoder
                .wrapAndApplyHeader(frame, 0, headerEncoder)
                .requestId(requestId)
                .term(raft.term())
                .bootId(config.bootId());
        encodeOptionalFields(envelope, nowNs);
        requestEncoder.putFrame(envelope.buffer(), envelope.offset(), envelope.length());
        boolean hasPrincipal = envelope.principal().kind() != Principal.Kind.ANONYMOUS;
        requestEncoder.hasPrincipal((short) (hasPrincipal ? 1 : 0));
        if (hasPrincipal) {
            int frameAt = requestEncoder.limit() - envelope.length();
            requestEncoder.limit(principals.append(envelope.principal(), frame, requestEncoder.limit()));
            frame.putInt(frameAt - LENGTH_LENGTH, requestEncoder.limit() - frameAt, ByteOrder.LITTLE_ENDIAN);
        }
        int result = peers.send(leaderId, StreamKind.BULK, frame, 0, requestEncoder.limit());
        if (result != SendResult.QUEUED) {
            return result == SendResult.BACK_PRESSURED ? ApiError.TOO_MANY_REQUESTS : ApiError.NO_LEADER;
        }
        Waiting added = new Waiting();
        added.requestId = requestId;
        envelope.enter(Stage.REPLICATION, nowNs);
        added.envelope = isRepeatable(envelope) ? envelope.retain() : envelope.keepHead();
        added.account = account;
        account.add(envelope.footprint());
        added.answeredNs = nowNs;
        added.leaderId = leaderId;
        added.leaderContactNs = nowNs;
        added.term = raft.term();
        added.history = delayed.holdHistory();

        waiting.put(requestId, added);
        progressNs = inOrder.isEmpty() ? nowNs : progressNs;
        inOrder.add(added);
        return null;
    }

    /**
     * The leader ends the streams of a member that has been paused for a request's timeout. That member needs a moment
     * to notice, and what it sends meanwhile is lost.
     */
    private void waitAfterLongPause(long nowNs) {
        if (seenLeaderId != 0 && nowNs - ranNs >= Envelope.TIMEOUT_NS) {
            pausedTerm = raft.term();
            resumeNs = nowNs + RETURN_NS_MAX;
        }
        ranNs = nowNs;
    }

    private void encodeOptionalFields(Envelope envelope, long nowNs) {
        TraceParent span = envelope.span();
        Account address = envelope.addressAccount();
        long remainingUs = Math.max(1, TimeUnit.NANOSECONDS.toMicros(envelope.remainingNs(nowNs)));
        requestEncoder
                .traceIdHigh(span == null ? 0 : span.traceIdHigh())
                .traceIdLow(span == null ? 0 : span.traceIdLow())
                .spanId(span == null ? 0 : span.spanId())
                .timeoutUs(envelope.callerTimeoutNs() == 0 ? 0 : remainingUs)
                .addressHash(address == null ? 0 : address.name().hashCode());
    }

    /** Sends a request that another member forwarded, and that had no effect, back to that member. */
    public void sendBack(Envelope request) {
        returned.add(request);
    }

    /** Whether requests still have to be sent back. */
    public boolean isReturning() {
        return !returned.isEmpty();
    }

    /** The member's process has ended or restarted, so it will not answer after a leader change. */
    public void onPeerStopped(long memberId) {
        for (Waiting request : inOrder) {
            request.hasLeaderStopped |= request.leaderId == memberId;
        }
    }

    private void followLeader(long nowNs) {
        if (raft.leaderId() != seenLeaderId || raft.term() != seenTerm) {
            for (Waiting request : inOrder) {
                if (request.leaderId == seenLeaderId && request.term == seenTerm) {
                    request.leaderContactNs = leaderContactNs;
                    request.wasHandedOver =
                            raft.term() != seenTerm && nowNs - leaderContactNs < replyTimeoutNs(request) / 2;
                }
            }
            seenLeaderId = raft.leaderId();
            seenTerm = raft.term();
            firstLedTerm = raft.isLeader() ? Math.min(firstLedTerm, seenTerm) : firstLedTerm;
        }
        leaderContactNs = nowNs - raft.leaderSilentTicks() * config.tickNs();
    }

    private boolean isLeaderGone(Waiting request, long nowNs) {
        long timeoutNs = replyTimeoutNs(request);
        long silenceNsMax = request.term == raft.term() ? Math.max(timeoutNs, RETURN_NS_MAX) : timeoutNs;
        boolean mayStillAnswer =
                request.wasHandedOver && !isRepeatable(request.envelope) && nowNs - progressNs < RETURN_NS_MAX;
        return request.hasLeaderStopped || (!mayStillAnswer && nowNs - request.leaderContactNs >= silenceNsMax);
    }

    private long replyTimeoutNs(Waiting request) {
        return raft.replyTimeoutTicks(request.leaderId) * config.tickNs();
    }

    /** These are the requests that need the leader but not the log. */
    private static boolean isRepeatable(Envelope request) {
        return request.type().routeRule() == RouteRule.LEADER_READ_INDEX;
    }

    private void repeatOrFail(Waiting request, ApiError error, long nowNs) {
        if (isRepeatable(request.envelope) && request.nextPiece == 0 && !request.envelope.isExpired(nowNs)) {
            held.hold(request.envelope, error, nowNs);
        } else {
            responder.fail(request.envelope, error);
        }
    }

    /** Repeats or fails the requests whose reply will not come. */
    public int doWork(long nowNs) {
        waitAfterLongPause(nowNs);
        followLeader(nowNs);
        int workCount = returned.doWork(nowNs);
        while (!inOrder.isEmpty()) {
            Waiting oldest = inOrder.peek();
            boolean leaderChanged = oldest.leaderId != raft.leaderId() || oldest.term != raft.term();
            boolean answered = !waiting.containsKey(oldest.requestId);
            progressNs = oldest.answeredNs - progressNs > 0 ? oldest.answeredNs : progressNs;
            boolean isOverdue = nowNs - progressNs >= Envelope.TIMEOUT_NS;
            if (!answered && !(leaderChanged && isLeaderGone(oldest, nowNs)) && !isOverdue) {
                break;
            }
            inOrder.poll();
            if (!answered) {
                remove(oldest);
                oldest.history.release();
                ApiError error = leaderChanged ? ApiError.TIMEOUT_LEADER_LOST : ApiError.TIMEOUT;
                repeatOrFail(oldest, error, nowNs);
                workCount++;
            }
        }
        return workCount;
    }

    private void remove(Waiting request) {
        waiting.remove(request.requestId);
        request.account.add(-request.envelope.footprint());
    }

    /** The writes that wait here have the leader's queue still before them, so they share its misses and shedding. */
    private static void shedIfLate(Envelope write, boolean wasShed, long nowNs) {
        if (write.hasDeadline() && write.remainingNs(nowNs) <= 0) {
            write.onMissed(nowNs);
        } else if (wasShed && write.account() != null && !write.isShed(nowNs)) {
            write.account().shedder().shed(write.callerTimeoutNs(), nowNs);
        }
    }

    private boolean isOverloaded(DirectBuffer frame, int offset) {
        return RequestFrame.templateId(frame, offset) == ErrorReplyDecoder.TEMPLATE_ID
                && error.wrap(frame, offset + MessageHeaderDecoder.ENCODED_LENGTH, ErrorReplyDecoder.BLOCK_LENGTH, 0)
                        .flags()
                        .more();
    }

    /** Handles a request from a member that believes this one to be the leader. */
    public void onRequest(long memberId, DirectBuffer source, int offset, int length, long nowNs) {
        header.wrap(source, offset);
        int blockAt = offset + MessageHeaderDecoder.ENCODED_LENGTH;
        int frameAt = blockAt + header.blockLength() + LENGTH_LENGTH;
        int frameLength = frameLength(source, frameAt, offset + length);
        requireBlock(ForwardedRequestDecoder.BLOCK_LENGTH);
        request.wrap(source, blockAt, header.blockLength(), header.version());
        if (!taken.computeIfAbsent(memberId, id -> new ForwardDeduplication())
                .isFirst(request.bootId(), request.requestId())) {
            return; // no reply to a duplicate: the original may have been applied
        }
        boolean isForThisLeader = raft.isLeader() && request.term() == raft.term();
        if (!isForThisLeader && request.term() < firstLedTerm) {
            return; // meant for an earlier process of this member, which may have applied it
        }
        boolean hasPrincipal = request.hasPrincipal() == 1;
        Principal principal = hasPrincipal ? principals.principal(source, frameAt, frameLength) : Principal.ANONYMOUS;
        int requestLength = hasPrincipal
                ? PrincipalEntry.requestLength(PrincipalEntry.TYPE, source, frameAt, frameLength)
                : frameLength;
        if (!isForwardable(source, frameAt, requestLength)) {
            throw new MalformedMessageException("a forwarded frame is not a valid request");
        }
        long connectionId = connections.open(memberId, request.bootId(), request.requestId());
        Envelope envelope = responder.open(Origin.FORWARDED, connectionId, source, frameAt, requestLength, nowNs);
        envelope.authenticated(principal);
        envelope.parentSpan(TraceParent.of(request.traceIdHigh(), request.traceIdLow(), request.spanId(), true));
        if (request.timeoutUs() > 0) {
            envelope.callerWaits(TimeUnit.MICROSECONDS.toNanos(request.timeoutUs()), 0);
        }
        envelope.addressHash(request.addressHash());
        if (isForThisLeader) {
            submit.accept(envelope);
        } else {
            sendBack(envelope);
        }
    }

    /** A client's request, or an internal type that followers propose. */
    private static boolean isForwardable(DirectBuffer source, int offset, int length) {
        if (RequestFrame.isValid(source, offset, length)) {
            return true;
        }
        boolean isOneMessage = MessageSequence.measure(source, offset, offset + length) == length;
        RequestType type = isOneMessage ? RequestType.of(source, offset) : null;
        return type != null && type.has(Trait.FROM_FOLLOWERS);
    }

    /** Handles the leader's reply. */
    public void onReply(long memberId, DirectBuffer source, int offset, int length, long nowNs) {
        header.wrap(source, offset);
        int blockAt = offset + MessageHeaderDecoder.ENCODED_LENGTH;
        int frameAt = blockAt + header.blockLength() + LENGTH_LENGTH;
        int frameLength = frameLength(source, frameAt, offset + length);
        requireBlock(ForwardedReplyDecoder.BLOCK_LENGTH);
        reply.wrap(source, blockAt, header.blockLength(), header.version());
        if (reply.outcome() == 0 && frameLength < REPLY_LENGTH_MIN) {
            throw new MalformedMessageException("a forwarded reply is truncated");
        }
        Waiting answered = reply.bootId() == config.bootId() ? waiting.get(reply.requestId()) : null;
        if (answered == null || reply.piece() < answered.nextPiece) {
            return; // late, duplicate, or from before a restart
        }
        boolean isWhole = reply.piece() == answered.nextPiece;
        answered.nextPiece++;
        answered.answeredNs = nowNs;
        if (reply.outcome() == 0 && !isRepeatable(answered.envelope) && !answered.envelope.isUrgent()) {
            held.onProgress(nowNs);
            shedIfLate(answered.envelope, isOverloaded(source, frameAt), nowNs);
        }
        if (isWhole && reply.outcome() == 0 && ReplySplitter.isOutline(source, frameAt)) {
            remove(answered);
            delayed.holdOutline(answered.envelope, source, frameAt, frameLength, answered.history, nowNs);
            return;
        }
        if (reply.partial() == 0 || reply.outcome() != 0 || !isWhole) {
            remove(answered);
            answered.history.release();
        }
        if (!isWhole) {
            responder.fail(answered.envelope, ApiError.TIMEOUT_CONNECTION_LOST);
        } else if (reply.outcome() != 0) {
            onReturned(answered, source, frameAt, frameLength, nowNs);
        } else if (reply.partial() != 0) {
            responder.send(answered.envelope.connectionId(), source, frameAt, frameLength);
        } else if (!delayed.hold(answered.envelope, source, frameAt, frameLength, nowNs)) {
            responder.complete(answered.envelope, source, frameAt, frameLength);
        }
    }

    private void onReturned(Waiting request, DirectBuffer source, int offset, int length, long nowNs) {
        if (length != request.envelope.length()) { // the request no longer waits, so it must end here
            responder.fail(request.envelope, ApiError.LEADER_CHANGED);
            throw new MalformedMessageException("a returned request has another length");
        }
        if (request.term == raft.term()) {
            pausedTerm = request.term;
            resumeNs = nowNs + config.heartbeatNs();
        }
        held.holdBackPressured(request.envelope.restore(source, offset), nowNs);
    }

    private static int frameLength(DirectBuffer source, int frameAt, int limit) {
        if (frameAt > limit) {
            throw new MalformedMessageException("a forwarded message is truncated");
        }
        int frameLength = source.getInt(frameAt - LENGTH_LENGTH, ByteOrder.LITTLE_ENDIAN);
        if (frameLength != limit - frameAt) {
            throw new MalformedMessageException("a forwarded message has an invalid length");
        }
        return frameLength;
    }

    private void requireBlock(int lengthMin) {
        if (header.blockLength() < lengthMin) {
            throw new MalformedMessageException("a forwarded message is truncated");
        }
    }
}
