package io.stele.gateway.node;

import io.grpc.Status;
import io.stele.gateway.call.ResponseSink;
import io.stele.gateway.port.UnreadResponses;
import io.stele.protocol.CutFrameDescriptor;
import io.stele.protocol.MessageSequence;
import io.stele.protocol.ReplyLengths;
import io.stele.protocol.ReplySplitter;
import io.stele.protocol.codec.SnapshotReplyDecoder;
import io.stele.transport.server.ReplyPace;
import io.stele.transport.server.port.Caller;
import java.util.function.IntSupplier;
import java.util.function.Supplier;

/**
 * Takes one reply from the node as fast as the client reads it, and passes its frames to a handler.
 *
 * <p>The node may send one window of the reply at a time. The next is allowed when the client has taken the last, and
 * its memory has been reserved in the budget for unread responses. So a reply of any length holds about one window.
 *
 * <p>While memory is plentiful, a window is read ahead of the client. Otherwise it is a single frame, no longer than
 * the client's flow-control credit, and long values come in pieces. A client that does not read then holds a few KiB.
 */
public final class PacedReply implements ReplyHandler {
    /** The node exceeds a window by less than one frame. */
    private static final int WINDOW_BYTES = 256 * 1024;

    private static final int FRAME_BYTES_ESTIMATE = 128 * 1024;

    /**
     * A client without credit still gets a frame of this length. When that frame leaves, the client has credit again.
     */
    private static final int FRAME_LENGTH_MIN = 4 * 1024;

    /** A shorter response is never dropped. */
    private static final int SHORT_LENGTH_MAX = 16 * 1024;

    /** The text that an HTTP connection buffers before it stops being ready. */
    private static final int JSON_BUFFER_BYTES = 64 * 1024;

    private final NodeConnection connection;
    private final Caller caller;
    private final UnreadResponses.Reservation reservation;
    private final IntSupplier credit;
    private final int bufferBytes;
    private final ReplyHandler handler;

    private Kind kind;

    /** Null unless the request is a read that can be repeated. */
    private Supplier<RequestWriter> read;

    private ReplyPace pace;
    private long correlationId;

    /** What remains of the window; zero or less once it has arrived. */
    private long allowedBytes;

    private int frameBytes = FRAME_BYTES_ESTIMATE;
    private boolean hasBegun;
    private boolean awaitsMemory;
    private boolean isOver;

    /** What a reply can be. */
    public enum Kind {
        /** One frame. */
        SHORT,
        /** One message. If it takes several frames, the first is empty, and its {@link #lengths} are known. */
        MEASURED,
        /** Frames that each stand alone. */
        STREAM
    }

    /** The owner calls {@link #resume} whenever the sink becomes ready. */
    public PacedReply(NodeCalls node, ResponseSink<?> sink, ReplyHandler handler) {
        this(node, sink.caller(), sink.reservation(), sink::credit, sink.isJson(), handler);
    }

    /** {@code credit}: see {@link ResponseSink#credit}. */
    public PacedReply(
            NodeCalls node,
            Caller caller,
            UnreadResponses.Reservation reservation,
            IntSupplier credit,
            boolean isJson,
            ReplyHandler handler) {
        connection = node.connection();
        this.caller = caller;
        this.reservation = reservation;
        this.credit = credit;
        bufferBytes = isJson ? JSON_BUFFER_BYTES : 0;
        this.handler = handler;
    }

    /** Sends a request that must not be repeated. */
    public void send(Kind replyKind, RequestWriter request) {
        kind = replyKind;
        pace = kind == Kind.SHORT ? null : newPace();
        correlationId = connection.call(caller, request, this);
    }

    /** Sends a read. If there is no memory for its first frame, that is dropped, and the read is repeated. */
    public void read(Kind replyKind, Supplier<RequestWriter> request) {
        read = request;
        reservation.end(); // an HTTP connection uses one for all its responses
        send(replyKind, request.get());
    }

    private ReplyPace newPace() {
        return new ReplyPace(kind != Kind.STREAM, handler.takesCutFrames());
    }

    public boolean isRepeatable() {
        return read != null;
    }

    /** Null unless the node has announced a long reply. */
    public ReplyLengths lengths() {
        return pace == null ? null : pace.lengths();
    }

    /** Allows the next window, if the client has taken the last. */
    public void resume() {
        if (isOver || !hasBegun || allowedBytes > 0 || awaitsMemory || credit.getAsInt() == 0) {
            return;
        }
        awaitsMemory = true;
        reservation.end();
        if (reservation.tryReadAhead(WINDOW_BYTES + frameBytes)) {
            pace.frameLength(ReplyPace.ANY_LENGTH);
            allow(WINDOW_BYTES);
        } else {
            reserveFrame(() -> allow(1));
        }
    }

    /** Reserves one frame that the client can take now. */
    private void reserveFrame(Runnable then) {
        int length = creditedLength();
        pace.frameLength(length);
        int excess = pace.takesCutFrames() ? CutFrameDescriptor.WHOLE_VALUE_LENGTH_MAX : frameBytes;
        if (reservation.reserve(length + excess + bufferBytes, then)) {
            then.run();
        }
    }

    private int creditedLength() {
        return Math.max(FRAME_LENGTH_MIN, Math.min(credit.getAsInt(), reservation.fairLength()));
    }

    private boolean isByCredit() {
        return pace != null && pace.frameLength() != ReplyPace.ANY_LENGTH;
    }

    private void allow(int windowBytes) {
        awaitsMemory = false;
        if (!isOver) {
            connection.allow(pace, windowBytes - allowedBytes);
            allowedBytes = windowBytes;
        }
    }

    /** The handler gets no further call. A write that has entered the log is still carried out. */
    public void cancel() {
        isOver = true;
        connection.forget(correlationId, read != null);
    }

    @Override
    public long timeoutNs() {
        return handler.timeoutNs();
    }

    @Override
    public long spentNs() {
        return handler.spentNs();
    }

    @Override
    public ReplyPace pace() {
        return pace;
    }

    @Override
    public void onPart(MessageSequence part) {
        if (admits(part)) {
            deliver(part);
            resume();
        }
    }

    @Override
    public void onReply(MessageSequence reply) {
        if (admits(reply)) {
            isOver = true;
            deliver(reply);
        }
    }

    private void deliver(MessageSequence frame) {
        if (frame.templateId() == SnapshotReplyDecoder.TEMPLATE_ID && handler.takesCutFrames()) {
            SnapshotReplyDecoder part = new SnapshotReplyDecoder();
            frame.decode(part);
            int offset = part.limit() + SnapshotReplyDecoder.dataHeaderLength();
            if (handler.awaitsValues()) {
                handler.onValuePiece(frame.buffer(), offset, part.dataLength());
                return;
            }
            frame.wrap(frame.buffer(), offset, part.dataLength()).next();
        }
        if (ReplySplitter.isPartial(frame.buffer(), frame.messageOffset()) && !isOver) {
            handler.onPart(frame);
        } else {
            handler.onReply(frame);
        }
    }

    /** Charges a frame to the budget. Returns false if it is dropped. */
    private boolean admits(MessageSequence frame) {
        int length = frame.limit() - frame.messageOffset();
        ReplyLengths lengths = lengths();
        frameBytes = Math.max(length, FRAME_BYTES_ESTIMATE + (lengths == null ? 0 : lengths.longestItem()));
        allowedBytes -= hasBegun ? length : 0;
        if (isByCredit()) {
            reservation.resize(length + bufferBytes);
        } else if (hasBegun) {
            reservation.resize(WINDOW_BYTES + (allowedBytes > 0 ? frameBytes : (int) -allowedBytes));
        } else if (read == null
                || length <= SHORT_LENGTH_MAX
                || length <= creditedLength()
                || reservation.tryReadAhead(length)) {
            reservation.resize(length);
        } else {
            connection.forget(correlationId, false);
            pace = newPace();
            reserveFrame(this::repeat);
            return false;
        }
        hasBegun = true;
        return true;
    }

    private void repeat() {
        if (!isOver) {
            correlationId = connection.call(caller, read.get(), this);
        }
    }

    @Override
    public void onFailure(Status status) {
        isOver = true;
        handler.onFailure(status);
    }
}
