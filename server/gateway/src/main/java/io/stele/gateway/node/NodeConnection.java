package io.stele.gateway.node;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

import com.google.protobuf.ByteString;
import io.grpc.Status;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.EventLoop;
import io.stele.protocol.ApiError;
import io.stele.protocol.Budget;
import io.stele.protocol.Limit;
import io.stele.protocol.LimitLog;
import io.stele.protocol.MessageSequence;
import io.stele.protocol.ReplySplitter;
import io.stele.protocol.RequestFrame;
import io.stele.protocol.SendResult;
import io.stele.protocol.codec.CancelRequestEncoder;
import io.stele.protocol.codec.ContinuationDecoder;
import io.stele.protocol.codec.ErrorReplyDecoder;
import io.stele.protocol.codec.MessageHeaderDecoder;
import io.stele.protocol.codec.MessageHeaderEncoder;
import io.stele.protocol.codec.RangeReplyDecoder;
import io.stele.protocol.codec.SnapshotReplyDecoder;
import io.stele.transport.server.LocalHandler;
import io.stele.transport.server.ReplyPace;
import io.stele.transport.server.SharedBytes;
import io.stele.transport.server.connection.LocalConnection;
import io.stele.transport.server.connection.LocalLink;
import io.stele.transport.server.limit.ClientBudget;
import io.stele.transport.server.limit.HeldWriters;
import io.stele.transport.server.limit.MemoryAccount;
import io.stele.transport.server.port.Caller;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.ExpandableDirectByteBuffer;
import org.agrona.MutableDirectBuffer;
import org.agrona.collections.Long2ObjectHashMap;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * An in-memory connection to the node, which matches replies to requests by correlation ID. Not thread-safe.
 *
 * <p>While the node's queue is full, requests wait here, as far as their memory account allows. Keep-alives and health
 * checks go first, and reads next. The node may hold back one client's writes for long, so each caller's writes wait in
 * their own order, and the callers take turns.
 */
public final class NodeConnection implements LocalHandler {
    private static final System.Logger LOG = System.getLogger(NodeConnection.class.getName());
    private static final int CORRELATION_OFFSET = MessageHeaderEncoder.ENCODED_LENGTH;

    /** The heap that an open connection takes here, in the link and in the node, without its watches. */
    private static final int HEAP_BYTES = 3 * 1024;

    private static final DirectBuffer NO_TAIL = new UnsafeBuffer(new byte[0]);
    private static final Status UNAVAILABLE = Statuses.of(ApiError.STOPPED);
    private static final Status BUSY = Statuses.of(ApiError.TOO_MANY_REQUESTS);
    /** etcd's clients retry a watch only on UNAVAILABLE. */
    private static final Status BUSY_FOR_WATCHES = Status.UNAVAILABLE.withDescription(BUSY.getDescription());

    private static final Status NOT_TAKEN =
            Status.INTERNAL.withDescription("stele: internal error while building the response; see the server log");

    private static final Status TOO_MANY_WATCHES = Statuses.of(ApiError.TOO_MANY_WATCHES);

    private static final LocalHandler NO_PUSHES = new LocalHandler() {
        @Override
        public void onReply(DirectBuffer buffer, int offset, int length) {
            throw new IllegalStateException("unexpected push on a connection without watches");
        }

        @Override
        public void onClosed(String reason) {
            // pending requests are failed one by one
        }
    };

    private final LocalLink link;
    private final ClientBudget.Holder holder;
    private final LocalHandler pushes;
    private final EventLoop eventLoop;
    private final MemoryAccount budget;
    private final LimitLog limits;
    private final Long2ObjectHashMap<Pending> pending = new Long2ObjectHashMap<>();
    private final ArrayDeque<Waiting> urgent = new ArrayDeque<>(0);
    private final ArrayDeque<Waiting> reads = new ArrayDeque<>(0);

    /** By caller, without its trace. No queue is empty. */
    private final Map<Caller, ArrayDeque<Waiting>> writes = new LinkedHashMap<>();

    private final MessageSequence sequence = new MessageSequence();
    private final MessageHeaderDecoder header = new MessageHeaderDecoder();
    private final ErrorReplyDecoder error = new ErrorReplyDecoder();
    private final UnsafeBuffer view = new UnsafeBuffer(0, 0);
    private LocalConnection connection;
    private boolean isCharged;
    private long nextCorrelationId = 1;

    /** A request that waits for capacity, and the call that it belongs to. */
    private record Waiting(Pending call, ByteBuf bytes) {}

    private static final class Pending {
        final Caller caller;
        final ReplyHandler handler;
        final ReplyPace pace;

        /**
         * The frames so far of a reply that was built in one piece: a list of users or members, or the reply to
         * one of the gateway's own short transactions.
         */
        MutableDirectBuffer parts;

        int partsLength;

        Pending(Caller caller, ReplyHandler handler) {
            this.caller = caller;
            this.handler = handler;
            pace = handler.pace();
        }
    }

    NodeConnection(LocalLink link, EventLoop eventLoop, MemoryAccount budget, LimitLog limits) {
        this(link, eventLoop, budget, limits, NO_PUSHES, ClientBudget.UNCHARGED);
    }

    /**
     * {@code pushes} receives unsolicited messages, such as watch events, and is told when the connection closes.
     * {@code holder} pays for the connection and its watches.
     */
    NodeConnection(
            LocalLink link,
            EventLoop eventLoop,
            MemoryAccount budget,
            LimitLog limits,
            LocalHandler pushes,
            ClientBudget.Holder holder) {
        this.holder = holder;
        this.limits = limits;
        this.pushes = pushes;
        this.link = link;
        this.eventLoop = eventLoop;
        this.budget = budget;
    }

    /**
     * Sends a request on behalf of {@code caller}. A connection is shared by many users and has no identity of its own.
     *
     * @return the correlation ID, or 0 if the request has already failed
     */
    public long call(Caller caller, RequestWriter request, ReplyHandler handler) {
        return call(caller, request, ByteString.EMPTY, handler);
    }

    /** Likewise for a request that ends with the bytes of {@code last}. They are copied before this returns. */
    public long call(Caller caller, RequestWriter request, ByteString last, ReplyHandler handler) {
        MutableDirectBuffer buffer = request.buffer();
        int length = request.length();
        request.release();
        Status refusal = open(caller);
        if (refusal != null) {
            handler.onFailure(refusal);
            return 0;
        }
        if (length + last.size() > link.frameLengthMax()) {
            limits.onReached(Limit.REQUEST_LENGTH);
            handler.onFailure(Statuses.of(ApiError.REQUEST_TOO_LARGE));
            return 0;
        }
        long correlationId = nextCorrelationId++;
        buffer.putLong(CORRELATION_OFFSET, correlationId, LITTLE_ENDIAN);
        DirectBuffer tail = viewOf(last);
        Pending call = new Pending(caller, handler);
        if (call.pace != null) {
            connection.pace(correlationId, call.pace);
        }
        if (!sendOrHold(call, buffer, length, tail)) {
            connection.unpace(correlationId);
            limits.onReached(Limit.GATEWAY_QUEUE);
            handler.onFailure(pushes == NO_PUSHES ? BUSY : BUSY_FOR_WATCHES);
            return 0;
        }
        pending.put(correlationId, call);
        connection.flush();
        return correlationId;
    }

    /** False if the request has to wait, and there is no memory for that. */
    private boolean sendOrHold(Pending call, DirectBuffer head, int length, DirectBuffer tail) {
        if (!HeldWriters.isWrite(call.caller, head, 0)) {
            ArrayDeque<Waiting> queue = call.caller.isUrgent(head, 0) ? urgent : reads;
            return (queue.isEmpty() && trySend(call, head, length, tail)) || hold(queue, call, head, length, tail);
        }
        ArrayDeque<Waiting> ahead = writes.isEmpty() ? null : writes.get(call.caller.withTrace(null));
        if (ahead == null && trySend(call, head, length, tail)) {
            return true;
        }
        // Held writers leave memory for the other clients, whose requests wait only while the node's queue is full.
        if (connection.holdsBack(call.caller, head, 0)
                && Budget.room(budget.bytes(), budget.limitBytes() - budget.bytes()) <= 0) {
            return false;
        }
        ArrayDeque<Waiting> queue = ahead == null ? new ArrayDeque<>(1) : ahead;
        boolean isHeld = hold(queue, call, head, length, tail);
        if (isHeld && ahead == null) {
            keepWrites(queue);
        }
        return isHeld;
    }

    private boolean trySend(Pending call, DirectBuffer head, int length, DirectBuffer tail) {
        return connection.send(
                        call.caller,
                        call.handler.timeoutNs(),
                        call.handler.spentNs(),
                        head,
                        0,
                        length,
                        tail,
                        this::sendWaiting)
                == SendResult.QUEUED;
    }

    /** Connects if necessary. Returns the reason if that fails, else null. */
    private Status open(Caller caller) {
        if (connection != null && !connection.isClosed()) {
            return null;
        }
        if (!isCharged && !holder.tryHoldLasting(HEAP_BYTES)) {
            limits.onReached(Limit.CLIENTS, "client " + caller.address());
            return TOO_MANY_WATCHES;
        }
        isCharged = true;
        connection = link.connect(eventLoop, this);
        if (connection != null) {
            connection.chargeTo(holder);
            return null;
        }
        releaseCharge();
        limits.onReached(Limit.GATEWAY_QUEUE);
        return pushes == NO_PUSHES ? BUSY : BUSY_FOR_WATCHES;
    }

    private static DirectBuffer viewOf(ByteString bytes) {
        if (bytes.isEmpty()) {
            return NO_TAIL;
        }
        ByteBuffer view = bytes.asReadOnlyByteBuffer();
        return new UnsafeBuffer(view, view.position(), view.remaining());
    }

    private boolean hold(
            ArrayDeque<Waiting> queue, Pending call, DirectBuffer head, int headLength, DirectBuffer tail) {
        int length = headLength + tail.capacity();
        if (!budget.tryAdd(length + call.caller.token().length())) {
            return false;
        }
        ByteBuf copy = ByteBufAllocator.DEFAULT.directBuffer(length, length);
        view.wrap(copy.memoryAddress(), length);
        view.putBytes(0, head, 0, headLength);
        view.putBytes(headLength, tail, 0, tail.capacity());
        queue.add(new Waiting(call, copy.writerIndex(length)));
        return true;
    }

    private void sendWaiting() {
        if (sendAll(urgent) && sendAll(reads)) {
            sendWrites();
        }
        connection.flush();
    }

    /** Returns false if the node's queue is full again. */
    private boolean sendAll(ArrayDeque<Waiting> queue) {
        while (!queue.isEmpty()) {
            if (!sendFirst(queue)) {
                return false;
            }
        }
        return true;
    }

    /** Sends a write of each caller in turn. The first caller whose write is not taken will be the first next time. */
    private void sendWrites() {
        ArrayDeque<ArrayDeque<Waiting>> turns = new ArrayDeque<>(writes.values());
        writes.clear();
        try {
            while (!turns.isEmpty()) {
                boolean isSent = sendFirst(turns.peek());
                ArrayDeque<Waiting> queue = turns.poll();
                if (!isSent) {
                    keepWrites(queue);
                } else if (!queue.isEmpty()) {
                    turns.add(queue);
                }
            }
        } finally { // a send fails if there is no memory for its copy
            turns.forEach(this::keepWrites);
        }
    }

    private void keepWrites(ArrayDeque<Waiting> queue) {
        writes.put(queue.element().call.caller.withTrace(null), queue);
    }

    private boolean sendFirst(ArrayDeque<Waiting> queue) {
        Waiting first = queue.peek();
        view.wrap(first.bytes.memoryAddress(), first.bytes.readableBytes());
        boolean isSent = trySend(first.call, view, view.capacity(), NO_TAIL);
        if (isSent) {
            forgetFirst(queue);
        }
        return isSent;
    }

    /** Lets the node send this many more bytes of a paced reply. */
    void allow(ReplyPace pace, long bytes) {
        connection.allow(pace, bytes);
    }

    /** Drops the reply to this request. The node begins no write that still waits, nor with {@code isRead} a read. */
    public void forget(long correlationId, boolean isRead) {
        Pending call = pending.remove(correlationId);
        if (call != null) {
            ReplyPace pace = call.pace == null ? new ReplyPace(false) : call.pace;
            connection.pace(correlationId, pace);
            connection.cancel(pace);
        }
        if (call == null || !isRead || connection.isClosed()) {
            return;
        }
        CancelRequestEncoder cancel = new CancelRequestEncoder()
                .wrapAndApplyHeader(new ExpandableArrayBuffer(32), 0, new MessageHeaderEncoder());
        cancel.correlationId(correlationId);
        if (sendOrHold(call, cancel.buffer(), cancel.limit(), NO_TAIL)) {
            connection.flush();
        }
    }

    /** Whether no request waits for its reply. */
    public boolean isIdle() {
        return pending.isEmpty();
    }

    /** Stops the delivery of replies, which applies back pressure to the node. */
    public void pause() {
        if (connection != null) {
            connection.pause();
        }
    }

    public void unpause() {
        if (connection != null) {
            connection.unpause();
        }
    }

    /** See {@link LocalConnection#blocksOthers}. */
    public boolean blocksOthers() {
        return connection != null && connection.blocksOthers();
    }

    public void close() {
        if (connection != null) {
            connection.close();
            dropWaiting();
            releaseCharge();
        }
    }

    private void releaseCharge() {
        if (isCharged) {
            isCharged = false;
            holder.releaseLasting(HEAP_BYTES);
        }
    }

    private void dropWaiting() {
        dropAll(urgent);
        dropAll(reads);
        writes.values().forEach(this::dropAll);
        writes.clear();
    }

    private void dropAll(ArrayDeque<Waiting> queue) {
        while (!queue.isEmpty()) {
            forgetFirst(queue);
        }
    }

    private void forgetFirst(ArrayDeque<Waiting> queue) {
        Waiting first = queue.poll();
        int length = first.bytes.readableBytes() + first.call.caller.token().length();
        first.bytes.release();
        budget.add(-length);
    }

    @Override
    public void onReply(DirectBuffer buffer, int offset, int length) {
        long correlationId = ReplySplitter.correlationId(buffer, offset);
        if (correlationId == 0) {
            pushes.onReply(buffer, offset, length);
            return;
        }
        Pending call = pending.get(correlationId);
        boolean partial = ReplySplitter.isPartial(buffer, offset);
        if (!partial && (call == null || call.pace != null)) {
            connection.unpace(correlationId);
        }
        if (call == null) {
            return;
        }
        int templateId = RequestFrame.templateId(buffer, offset);
        if (!partial) {
            pending.remove(correlationId);
        }
        try {
            take(call, templateId, buffer, offset, length, partial);
        } catch (RuntimeException | Error e) { // one failing handler must not block other replies
            LOG.log(System.Logger.Level.ERROR, "failed to build a response; the request fails with INTERNAL", e);
            forget(correlationId, partial);
            fail(call, NOT_TAKEN);
        }
    }

    /** Only pushed events are shared. */
    @Override
    public void onReply(DirectBuffer head, int offset, int length, SharedBytes tail) {
        pushes.onReply(head, offset, length, tail);
    }

    private void take(Pending call, int templateId, DirectBuffer buffer, int offset, int length, boolean partial) {
        if (templateId == ErrorReplyDecoder.TEMPLATE_ID) {
            error.wrapAndApplyHeader(buffer, offset, header);
            call.handler.onError(errorStatus(), error.revision(), error.raftTerm());
        } else if (templateId == RangeReplyDecoder.TEMPLATE_ID
                || templateId == SnapshotReplyDecoder.TEMPLATE_ID
                || (call.pace != null && call.pace.lengths() != null)) {
            sequence.wrap(buffer, offset, length).next();
            if (partial) {
                call.handler.onPart(sequence);
            } else {
                call.handler.onReply(sequence);
            }
        } else {
            join(call, buffer, offset, length, partial);
        }
    }

    private Status errorStatus() {
        if (error.flags().more()) {
            return Statuses.OVERLOADED;
        }
        Status status = Status.fromCodeValue(error.code().value()).withDescription(error.text());
        return error.flags().learner() ? Statuses.sendingClientAway(status) : status;
    }

    private void join(Pending call, DirectBuffer buffer, int offset, int length, boolean partial) {
        if (call.parts == null && !partial) {
            sequence.wrap(buffer, offset, length).next();
            call.handler.onReply(sequence);
            return;
        }

        int skipped = 0;
        if (call.parts == null) {
            call.parts = new ExpandableDirectByteBuffer(length);
        } else {
            skipped = MessageHeaderDecoder.ENCODED_LENGTH + ContinuationDecoder.BLOCK_LENGTH;
        }
        call.parts.putBytes(call.partsLength, buffer, offset + skipped, length - skipped);
        call.partsLength += length - skipped;
        if (!partial) {
            sequence.wrap(call.parts, 0, call.partsLength).next();
            call.handler.onReply(sequence);
        }
    }

    @Override
    public void onClosed(String reason) {
        List<Pending> all = new ArrayList<>(pending.values());
        pending.clear();
        dropWaiting();
        releaseCharge();
        for (Pending call : all) {
            fail(call, UNAVAILABLE);
        }
        pushes.onClosed(reason);
    }

    private static void fail(Pending call, Status status) {
        try {
            call.handler.onFailure(status);
        } catch (RuntimeException | Error e) {
            LOG.log(System.Logger.Level.ERROR, "failed to send an error response", e);
        }
    }
}
