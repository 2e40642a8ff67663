package io.stele.gateway.node;

import io.grpc.Status;
import io.stele.gateway.port.UnreadResponses;
import io.stele.transport.MessageSequence;
import io.stele.transport.ReplyLengths;
import io.stele.transport.client.Caller;
import io.stele.transport.client.ReplyPace;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * Takes one reply from the node as fast as the client reads it, and passes its frames to a handler.
 *
 * <p>The node may send one window of the reply at a time. The next is allowed when the client has taken the last, and
 * its memory has been reserved in the budget for unread responses. So a reply of any length holds about one window.
 */
public final class PacedReply implements ReplyHandler {
    /** The node exceeds a window by less than one frame. */
    private static final int WINDOW_BYTES = 256 * 1024;

    private static final int FRAME_BYTES_ESTIMATE = 128 * 1024;

    private final NodeConnection connection;
    private final Caller caller;
    private final UnreadResponses.Reservation reservation;
    private final BooleanSupplier isClientReady;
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

    /** The owner calls {@link #resume} whenever {@code isClientReady} may have become true. */
    public PacedReply(
            NodeCalls node,
            Caller caller,
            UnreadResponses.Reservation reservation,
            BooleanSupplier isClientReady,
            ReplyHandler handler) {
        connection = node.connection();
        this.caller = caller;
        this.reservation = reservation;
        this.isClientReady = isClientReady;
        this.handler = handler;
    }

    /** Sends a request that must not be repeated. */
    public void send(Kind replyKind, RequestWriter request) {
        kind = replyKind;
        pace = kind == Kind.SHORT ? null : new ReplyPace(kind == Kind.MEASURED);
        correlationId = connection.call(caller, request, this);
    }

    /** Sends a read. If there is no memory for its first frame, that is dropped, and the read is repeated later. */
    public void read(Kind replyKind, Supplier<RequestWriter> request) {
        read = request;
        send(replyKind, request.get());
    }

    /** Null unless the node has announced a long reply. */
    public ReplyLengths lengths() {
        return pace == null ? null : pace.lengths();
    }

    /** Allows the next window, if the client has taken the last. */
    public void resume() {
        if (isOver || !hasBegun || allowedBytes > 0 || awaitsMemory || !isClientReady.getAsBoolean()) {
            return;
        }
        awaitsMemory = true;
        reservation.end();
        if (reservation.reserve(WINDOW_BYTES + frameBytes, this::allowWindow)) {
            allowWindow();
        }
    }

    private void allowWindow() {
        awaitsMemory = false;
        if (!isOver) {
            connection.allow(pace, WINDOW_BYTES - allowedBytes);
            allowedBytes = WINDOW_BYTES;
        }
    }

    /** The handler gets no further call. A write is still carried out. */
    public void cancel() {
        isOver = true;
        connection.forget(correlationId, read != null);
    }

    @Override
    public ReplyPace pace() {
        return pace;
    }

    @Override
    public void onPart(MessageSequence part) {
        if (admits(part)) {
            handler.onPart(part);
            resume();
        }
    }

    @Override
    public void onReply(MessageSequence reply) {
        if (admits(reply)) {
            isOver = true;
            handler.onReply(reply);
        }
    }

    /** Charges a frame to the budget. Returns false if it is dropped. */
    private boolean admits(MessageSequence frame) {
        int length = frame.limit() - frame.messageOffset();
        ReplyLengths lengths = lengths();
        frameBytes = Math.max(length, FRAME_BYTES_ESTIMATE + (lengths == null ? 0 : lengths.longestItem()));
        if (hasBegun) {
            allowedBytes -= length;
            reservation.resize(WINDOW_BYTES + (allowedBytes > 0 ? frameBytes : (int) -allowedBytes));
            return true;
        }
        if (read != null && !reservation.suffices(length, this::repeat)) {
            connection.forget(correlationId, false);
            return false;
        }
        hasBegun = true;
        reservation.hold(length);
        return true;
    }

    private void repeat() {
        if (!isOver) {
            send(kind, read.get());
        }
    }

    @Override
    public void onFailure(Status status) {
        isOver = true;
        handler.onFailure(status);
    }
}
