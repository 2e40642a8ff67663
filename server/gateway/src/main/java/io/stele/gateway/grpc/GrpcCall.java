package io.stele.gateway.grpc;

import io.grpc.Status;
import io.grpc.StatusException;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelFuture;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.handler.codec.http2.Http2Stream;
import io.netty.util.AsciiString;
import io.stele.gateway.call.Requests;
import io.stele.gateway.call.ResponseSink;
import io.stele.gateway.etcdserverpb.PutRequest;
import io.stele.gateway.etcdserverpb.TxnRequest;
import io.stele.gateway.node.Statuses;
import io.stele.gateway.port.CallerGate;
import io.stele.gateway.port.PartialRequests;
import io.stele.gateway.port.UnreadResponses;
import io.stele.gateway.wire.WireMessage;
import io.stele.protocol.Limit;
import io.stele.transport.server.limit.ClientBudget;
import io.stele.transport.server.limit.ConcurrencyLimit;
import io.stele.transport.server.port.Caller;

/** One gRPC call: passes the messages of an HTTP/2 stream to a method, and its responses back. */
@SuppressWarnings("FutureReturnValueIgnored") // Netty resets the stream if a write fails
final class GrpcCall<Q, R> implements ResponseSink<R>, ConcurrencyLimit.Request {
    /** With this much unsent, the call sends no further message, and usually receives none. */
    private static final int UNSENT_BYTES_MAX = 32 * 1024;

    /** Shorter messages are copied, so that they do not keep a long shared buffer alive while they wait. */
    private static final int COPIED_LENGTH_MAX = 16 * 1024;

    private static final Status INCOMPLETE = Status.INTERNAL.withDescription("grpc: the stream ended within a message");
    private static final Status FAILED =
            Status.INTERNAL.withDescription("stele: internal error while handling the request; see the server log");
    static final Status LATE = Status.DEADLINE_EXCEEDED.withDescription("context deadline exceeded");

    private final GrpcConnection connection;
    private final Http2Stream stream;
    private final Routes.Route<Q, R> route;
    private final boolean requiresLeader;
    private final Caller caller;
    private final UnreadResponses.Reservation responseBudget;
    private final boolean isGzip;
    private final boolean isGoClient;
    private final long startedNs;
    private final long openedNs;
    private final long timeoutNs;

    private Requests<Q> requests;
    private RequestBuffer unparsed;
    private int unreturnedWindow;
    private boolean hasRequest;

    private boolean hasLastFrame;
    private boolean isInputDone;
    private boolean isPaused;
    /** Whether the call may send long requests, and whether the node is still checking that. */
    private boolean isCleared;

    private boolean isChecking;
    private long requestCharge;

    private long unsentBytes;

    /** What is missing of the message that is being sent in parts. */
    private long missingLength;

    private boolean awaitsCredit;
    private boolean hasSentHeaders;
    private boolean isOver;
    /** Whether its trailers have left, or its stream has closed. */
    private boolean isClosed;

    private Runnable onReady;
    private Runnable onCancel;

    GrpcCall(
            GrpcConnection connection,
            Http2Stream stream,
            Routes.Route<Q, R> route,
            Http2Headers headers,
            long timeoutNs) {
        this.timeoutNs = timeoutNs;
        openedNs = timeoutNs == GrpcHeaders.NO_TIMEOUT ? 0 : System.nanoTime();
        this.connection = connection;
        this.stream = stream;
        this.route = route;
        requiresLeader = AsciiString.contentEquals("true", headers.get(REQUIRE_LEADER));
        caller = GrpcHeaders.caller(connection.channel(), headers, connection.isTracing());
        responseBudget = connection.budgets().unread().open();
        isGzip = GrpcHeaders.GZIP.contentEquals(headers.get(GrpcHeaders.ENCODING));
        CharSequence clientVersion = headers.get(GrpcHeaders.CLIENT_VERSION);
        isGoClient = clientVersion != null;
        startedNs = route.counts().onStarted(clientVersion);
    }

    // ---- from the client

    void start() {
        requests = route.method().opener().apply(this);
        if (isLimited() && !isOver) {
            connection
                    .writes()
                    .add(this, openedNs); // before its body, which a client that waits for flow control keeps
        }
    }

    /** Whether it may carry values, and so counts towards its connection's {@link ConcurrencyLimit}. */
    private boolean isLimited() {
        return hasDeadline() && (route.requestType() == PutRequest.class || route.requestType() == TxnRequest.class);
    }

    /** Returns how much of the stream's flow control window the client gets back now. */
    int onData(ByteBuf data, int padding, boolean isLast) {
        connection.widenWindow(data.readableBytes());
        unreturnedWindow += data.readableBytes() + padding;
        hasLastFrame |= isLast;
        // Taken out first: a handler can end the call, which releases this field.
        RequestBuffer before = unparsed;
        unparsed = null;
        ByteBuf bytes = data;
        boolean keepsBuffer = false;
        try {
            bytes = before == null ? data : before.append(data);
            int available = bytes.readableBytes();
            deliver(bytes);
            if (before != null && !isOver) {
                keepsBuffer = isPaused || (bytes.readableBytes() == available && !before.isBacklog());
            }
            if (!isOver && bytes.isReadable()) {
                keep(keepsBuffer ? before : newBuffer(bytes));
            }
        } finally {
            if (before != null && !keepsBuffer) {
                before.release();
            }
        }
        return isPaused && !isOver ? 0 : takeWindow();
    }

    @Override
    public long callerTimeoutNs() {
        return timeoutNs;
    }

    @Override
    public long remainingNs(long nowNs) {
        return timeoutNs - (nowNs - openedNs);
    }

    @Override
    public void refuse() {
        if (!hasRequest) {
            connection.limits().onReached(Limit.OVERLOAD);
            abort(Statuses.OVERLOADED);
        }
    }

    private void deliver(ByteBuf bytes) {
        try {
            while (!isOver && bytes.isReadable()) {
                isPaused = awaitsCheck(bytes) || (hasRequest && !route.takesOneRequest() && !takesMore());
                MessageDecoder.Decoded decoded =
                        isPaused ? null : connection.messages().next(bytes, route, isGzip, requests.borrowsRequests());
                if (decoded == null) {
                    break;
                }
                hasRequest = true;
                route.counts().onReceived();
                if (isLimited()) {
                    connection.writes().onLeftResource(this);
                }
                if (route.takesOneRequest()) {
                    chargeRequest(decoded.size());
                }
                requests.onRequest(route.requestType().cast(decoded.message()));
            }
            if (hasLastFrame && !isOver && !isPaused && !isInputDone) {
                isInputDone = true;
                if (bytes.isReadable()) {
                    abort(INCOMPLETE);
                } else {
                    requests.onEnd();
                }
            }
        } catch (StatusException e) {
            abort(e.getStatus());
        } catch (RuntimeException e) {
            onFault(e);
        }
    }

    private void chargeRequest(long decodedBytes) throws StatusException {
        long charge = holder().chargeOf(decodedBytes);
        if (!holder().tryHold(charge)) {
            throw route.refusal(connection.refusal()).asException();
        }
        requestCharge += charge;
    }

    /** Whether the node has to authenticate the client before more of the call is buffered or decoded. */
    private boolean awaitsCheck(ByteBuf bytes) throws StatusException {
        CallerGate gate = connection.budgets().gate();
        if (isChecking || isCleared || gate.isOpenFor(caller.token())) {
            return isChecking;
        }
        boolean hasBacklog = bytes.readableBytes() > MessageDecoder.PREFIX_LENGTH + CallerGate.UNCHECKED_LENGTH_MAX;
        if (hasBacklog || connection.messages().isLong(bytes, isGzip)) {
            isChecking = true;
            gate.check(caller.token(), (then, onFailure) -> then.accept(caller), this::onChecked);
        }
        return isChecking;
    }

    private void onChecked(Status result) {
        isChecking = false;
        isCleared = result.isOk();
        if (!isCleared) {
            abort(result);
        } else if (!isOver) {
            connection.returnWindow(stream, onData(Unpooled.EMPTY_BUFFER, 0, false));
        }
    }

    @Override
    public void releaseRequest() {
        if (requestCharge > 0) {
            holder().release(requestCharge);
            requestCharge = 0;
        }
    }

    private boolean takesMore() {
        return !isOver && requests.takesMore(isReady());
    }

    private RequestBuffer newBuffer(ByteBuf bytes) {
        return new RequestBuffer(bytes, connection.budgets().partial(), holder());
    }

    private void keep(RequestBuffer buffer) {
        unparsed = buffer;
        if (isPaused ? !buffer.chargeAsBacklog() : !buffer.chargeAsPartial()) {
            abort(route.refusal(isPaused ? connection.refusal() : PartialRequests.REFUSAL));
        }
    }

    private int takeWindow() {
        int window = unreturnedWindow;
        unreturnedWindow = 0;
        return window;
    }

    /** Resumes in a separate task, because the method is sending and does not expect a request now. */
    private void resumeLater() {
        if (isPaused && takesMore()) {
            connection.channel().eventLoop().execute(() -> {
                if (isPaused && !isOver) {
                    connection.returnWindow(stream, onData(Unpooled.EMPTY_BUFFER, 0, false));
                }
            });
        }
    }

    boolean hasDeadline() {
        return timeoutNs != GrpcHeaders.NO_TIMEOUT;
    }

    boolean isLate(long nowNs) {
        return nowNs - openedNs >= timeoutNs;
    }

    @Override
    public long timeoutNs() {
        return hasDeadline() ? Math.max(1, remainingNs(System.nanoTime())) : 0;
    }

    @Override
    public long spentNs() {
        return hasDeadline() ? timeoutNs - timeoutNs() : 0;
    }

    void onDeadline() {
        abort(LATE);
        if (unsentBytes > 0) { // the trailers would wait behind data that the client does not read
            connection.reset(stream, Http2Error.CANCEL);
        }
    }

    boolean hasResponded() {
        return hasSentHeaders;
    }

    /** The client has reset the stream or disconnected, unless the call is over already. */
    void cancel() {
        if (finish(Status.Code.CANCELLED) && onCancel != null) {
            onCancel.run();
        }
    }

    /** The stream has closed. Its unsent data was dropped, except for parts that wait for the socket. */
    void onClosed() {
        isClosed = true;
        endReservationIfSent();
        cancel();
    }

    private void endReservationIfSent() {
        if (isClosed && unsentBytes == 0) {
            responseBudget.end();
        }
    }

    private void onFault(RuntimeException e) {
        connection.logFault(route.method().descriptor().getFullMethodName(), e);
        abort(FAILED);
    }

    // ---- to the client

    @Override
    public void send(R message) {
        if (isOver) {
            WireMessage.release(message);
            return;
        }
        int length = WireMessage.lengthOf(message);
        beginMessage(length);
        boolean isCopied = length <= COPIED_LENGTH_MAX || !(message instanceof WireMessage);
        try {
            ByteBuf first =
                    connection.channel().alloc().directBuffer(MessageDecoder.PREFIX_LENGTH + (isCopied ? length : 0));
            first.writeByte(0).writeInt(length);
            if (isCopied) {
                WireMessage.copy(message, first);
            }
            write(first, false);
            if (!isCopied) {
                ((WireMessage) message).takePieces(piece -> write(piece, false));
            }
        } finally {
            WireMessage.release(message);
        }
        resumeLater();
    }

    @Override
    public boolean begin(long length) {
        if (length > Integer.MAX_VALUE) {
            return false;
        }
        if (!isOver) {
            beginMessage((int) length);
            missingLength = length;
            ByteBuf prefix = connection.channel().alloc().directBuffer(MessageDecoder.PREFIX_LENGTH);
            write(prefix.writeByte(0).writeInt((int) length), true);
        }
        return true;
    }

    @Override
    public void sendPart(WireMessage part) {
        missingLength -= part.length();
        part.takePieces(piece -> write(piece, true));
    }

    private void beginMessage(int length) {
        countSent(length);
        if (!hasSentHeaders) {
            hasSentHeaders = true;
            connection.writeHeaders(stream, GrpcHeaders.RESPONSE, false);
        }
    }

    private void write(ByteBuf bytes, boolean isPart) {
        if (isOver) { // an earlier write has failed
            bytes.release();
            return;
        }
        int length = bytes.readableBytes();
        unsentBytes += length;
        ChannelFuture write = isPart ? connection.writePart(stream, bytes) : connection.writeData(stream, bytes, false);
        write.addListener(written -> {
            boolean wasReady = isReady();
            unsentBytes -= length;
            endReservationIfSent();
            if (written.isSuccess() && isReady() && (!wasReady || (awaitsCredit && unsentBytes == 0))) {
                awaitsCredit = false;
                becameReady();
            }
        });
    }

    private void becameReady() {
        try {
            if (onReady != null) {
                onReady.run();
            }
            resumeLater();
        } catch (RuntimeException e) {
            onFault(e);
        }
    }

    @Override
    public void reply(R message) {
        int length = WireMessage.lengthOf(message);
        if (!isOver) {
            responseBudget.hold(length);
        }
        if (isOver || hasSentHeaders || !connection.canBatch(stream, length)) {
            ResponseSink.super.reply(message);
            return;
        }
        countSent(length);
        hasSentHeaders = true;
        finish(Status.Code.OK);
        connection.batch(stream, message, length);
    }

    private void countSent(int length) {
        route.counts().onSent();
        connection.traffic().onSent(length);
    }

    @Override
    public void end() {
        fail(Status.OK);
    }

    @Override
    public void fail(Status status) {
        if (isOver || !Statuses.sendsClientAway(status)) {
            endWith(status);
            return;
        }
        boolean isSentAway = connection.sendClientAway();
        if (!isSentAway || isGoClient || hasSentHeaders || !route.takesOneRequest()) {
            endWith(ReplicaRefusals.status(status, route.method().descriptor(), isGoClient));
        } else if (finish(status.getCode())) {
            connection.reset(stream, Http2Error.REFUSED_STREAM); // gRPC repeats the call once, on another connection
        }
    }

    private void endWith(Status status) {
        if (isLimited() && status.equals(Statuses.OVERLOADED)) {
            connection.writes().onShed(this, System.nanoTime());
        }
        if (!finish(status.getCode())) {
            return;
        }
        boolean isWhole = !hasSentHeaders;
        hasSentHeaders = true;
        writeLast(isWhole ? GrpcHeaders.trailersOnly(HttpResponseStatus.OK, status) : GrpcHeaders.trailers(status));
        if (isPaused) { // the client may still be sending
            connection.channel().eventLoop().execute(() -> connection.returnWindow(stream, takeWindow()));
        }
    }

    private void writeLast(Http2Headers last) {
        connection.writeHeaders(stream, last, true).addListener(written -> {
            isClosed = true;
            endReservationIfSent();
        });
    }

    /**
     * gRPC's clients discard a status that follows half a message, and report an internal error. So the stream is
     * refused instead, which they report as UNAVAILABLE or retry at once.
     */
    @Override
    public void failRepeatable(Status status) {
        if (missingLength == 0) {
            fail(status);
        } else if (finish(status.getCode())) {
            connection.reset(stream, Http2Error.REFUSED_STREAM);
        }
    }

    @Override
    public int credit() {
        awaitsCredit = unsentBytes > 0;
        return isOver || awaitsCredit ? 0 : Math.max(1, connection.window(stream));
    }

    @Override
    public void abort(Status status) {
        if (!isOver) {
            endWith(status);
            if (onCancel != null) {
                onCancel.run();
            }
        }
    }

    /** Returns false if the call had already ended. */
    private boolean finish(Status.Code code) {
        if (isOver) {
            return false;
        }
        isOver = true;
        if (isLimited() && hasRequest) {
            connection.writes().onFinished(this);
        } else if (isLimited() && connection.writes().onMissed(this, System.nanoTime())) {
            connection.narrowWindow();
        }
        route.counts().onHandled(code, startedNs);
        releaseRequest();
        if (unparsed != null) {
            RequestBuffer dropped = unparsed;
            unparsed = null;
            dropped.release();
        }
        return true;
    }

    @Override
    public boolean isOver() {
        return isOver;
    }

    @Override
    public boolean isReady() {
        return !isOver && unsentBytes < UNSENT_BYTES_MAX;
    }

    @Override
    public void onReady(Runnable task) {
        onReady = task;
    }

    @Override
    public void onCancel(Runnable task) {
        onCancel = task;
    }

    @Override
    public Caller caller() {
        return caller;
    }

    @Override
    public boolean requiresLeader() {
        return requiresLeader;
    }

    @Override
    public ClientBudget.Holder holder() {
        return connection.budgets().heap();
    }

    @Override
    public UnreadResponses.Reservation reservation() {
        return responseBudget;
    }
}
