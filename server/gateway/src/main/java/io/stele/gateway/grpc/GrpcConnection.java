package io.stele.gateway.grpc;

import io.grpc.Status;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPromise;
import io.netty.handler.codec.DecoderException;
import io.netty.handler.codec.http2.Http2CodecUtil;
import io.netty.handler.codec.http2.Http2ConnectionDecoder;
import io.netty.handler.codec.http2.Http2ConnectionEncoder;
import io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.handler.codec.http2.Http2LocalFlowController;
import io.netty.handler.codec.http2.Http2RemoteFlowController;
import io.netty.handler.codec.http2.Http2Settings;
import io.netty.handler.codec.http2.Http2Stream;
import io.stele.gateway.call.Traffic;
import io.stele.gateway.port.PartialRequests;
import io.stele.protocol.Limit;
import io.stele.protocol.LimitLog;
import io.stele.transport.server.limit.ConcurrencyLimit;
import io.stele.transport.server.limit.LoadShedder;
import io.stele.transport.server.port.ChannelCaller;
import java.io.IOException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

/** One client's HTTP/2 connection: writes and flushes for its calls, keepalive, and graceful shutdown. */
@SuppressWarnings("FutureReturnValueIgnored") // Netty closes the connection if a write fails
final class GrpcConnection extends Http2ConnectionHandler {
    private static final System.Logger LOG = System.getLogger(GrpcConnection.class.getName());

    private static final long KEEPALIVE_PING = 1;
    private static final long SHUTDOWN_PING = 2;
    private static final long SHUTDOWN_PING_TIMEOUT_SECONDS = 10;

    private final GrpcServer server;
    private final GrpcServer.Budgets budgets;
    private final ResponseBatch batch;
    private final OpenStreams streams;
    private final Keepalive keepalive;
    private final long openedNs = System.nanoTime();
    private final ConcurrencyLimit writes = new ConcurrencyLimit();
    private final Runnable flushTask = this::flushNow;

    private ChannelHandlerContext context;
    private PingAcks pingAcks;
    private Future<?> keepaliveTimer;
    private boolean isFlushDue;
    private int unsentFrameCount;
    private int window = GrpcServer.FLOW_CONTROL_WINDOW;

    /** While the first GOAWAY of a graceful shutdown is unconfirmed; else null. */
    private Future<?> shutdownTimer;

    GrpcConnection(
            GrpcServer server,
            GrpcServer.Budgets budgets,
            GrpcServer.Services services,
            Http2ConnectionDecoder decoder,
            Http2ConnectionEncoder encoder,
            Http2Settings settings) {
        super(decoder, encoder, settings);
        setDiscardAfterReads(1); // or the read buffer grows with a whole round of reads, and is copied as it does
        this.server = server;
        this.budgets = budgets;
        batch = new ResponseBatch(encoder);
        keepalive = new Keepalive(server.settings(), System.nanoTime());
        streams = new OpenStreams(this, server.routes(), services);
        decoder.frameListener(streams);
        connection().addListener(streams);
    }

    @Override
    public void handlerAdded(ChannelHandlerContext added) throws Exception {
        context = added;
        pingAcks = new PingAcks(added.executor(), this::acknowledgePing);
        added.pipeline().addBefore(added.name(), null, batch);
        super.handlerAdded(added);
        resizeWindow();
        scheduleKeepalive(System.nanoTime());
    }

    /**
     * Uploads were shed, so the link is saturated. The headers of new calls wait unseen behind all that the
     * connection's window has let into the socket. So the window starts again from HTTP/2's default.
     */
    void narrowWindow() {
        window = Http2CodecUtil.DEFAULT_WINDOW_SIZE;
    }

    /** The unseen wait grows by a tolerable part of the time that passes, whatever the link's speed is. */
    void widenWindow(int readLength) {
        window = Math.min(GrpcServer.FLOW_CONTROL_WINDOW, window + readLength / LoadShedder.TOLERANCE);
    }

    /** A smaller window takes effect once the client has used what it was given. */
    private void resizeWindow() throws Http2Exception {
        Http2LocalFlowController flow = decoder().flowController();
        Http2Stream all = connection().connectionStream();
        if (window != flow.initialWindowSize(all)) {
            flow.incrementWindowSize(all, window - flow.initialWindowSize(all));
        }
    }

    @Override
    public void channelReadComplete(ChannelHandlerContext ignored) throws Exception {
        keepalive.onRead(System.nanoTime());
        resizeWindow();
        if (budgets.partial().isBusy()) {
            discardSomeReadBytes();
            flush(context); // Netty's handler would read more although auto-read is off
        } else {
            super.channelReadComplete(context);
        }
    }

    @Override
    public void channelInactive(ChannelHandlerContext ignored) throws Exception {
        keepaliveTimer.cancel(false);
        pingAcks.cancel();
        if (shutdownTimer != null) {
            shutdownTimer.cancel(false);
        }
        super.channelInactive(context);
    }

    // ---- for the calls

    boolean isTracing() {
        return server.isTracing();
    }

    Channel channel() {
        return context.channel();
    }

    GrpcServer.Budgets budgets() {
        return budgets;
    }

    /** Logs that the client holds too much heap for another call or request, and returns the error for it. */
    Status refusal() {
        server.limits()
                .onReached(
                        Limit.CLIENTS,
                        "client " + ChannelCaller.address(channel().remoteAddress()));
        return PartialRequests.REFUSAL;
    }

    ConcurrencyLimit writes() {
        return writes;
    }

    LimitLog limits() {
        return server.limits();
    }

    MessageDecoder messages() {
        return server.messages();
    }

    Traffic traffic() {
        return server.traffic();
    }

    ChannelFuture writeHeaders(Http2Stream stream, Http2Headers headers, boolean isLast) {
        flushLater();
        keepalive.onResponse();
        return encoder().writeHeaders(context, stream.id(), headers, 0, isLast, promise(stream, isLast));
    }

    ChannelFuture writeData(Http2Stream stream, ByteBuf bytes, boolean isLast) {
        beforeData(bytes);
        return encoder()
                .writeData(context, stream.id(), bytes, 0, isLast, promise(stream, isLast))
                .addListener(written -> afterData());
    }

    /** Writes a part of a long response, whose memory stays reserved until the write has ended. */
    ChannelFuture writePart(Http2Stream stream, ByteBuf bytes) {
        if (!batch.acceptsPart(stream, bytes.readableBytes())) {
            return writeData(stream, bytes, false);
        }
        beforeData(bytes);
        try {
            return batch.addPart(stream, bytes).addListener(written -> afterData());
        } catch (Http2Exception | RuntimeException | Error e) {
            onBatchLost(e);
            return context.newFailedFuture(e);
        }
    }

    private void beforeData(ByteBuf bytes) {
        flushLater();
        pingAcks.onData(bytes.readableBytes());
        unsentFrameCount++;
    }

    private void afterData() {
        unsentFrameCount--;
        keepalive.onResponse();
    }

    private ChannelPromise promise(Http2Stream stream, boolean isLast) {
        ChannelPromise promise = context.newPromise();
        if (isLast && stream.state().remoteSideOpen()) {
            promise.addListener(written -> resetLater(stream));
        }
        return promise;
    }

    /** A response that ends before its request is followed by RST_STREAM, which frees the stream (RFC 9113, 8.1). */
    private void resetLater(Http2Stream stream) {
        context.executor().execute(() -> reset(stream, Http2Error.NO_ERROR));
    }

    /** Does nothing if the stream is closed. */
    void reset(Http2Stream stream, Http2Error error) {
        if (stream.state() != Http2Stream.State.CLOSED) {
            encoder().writeRstStream(context, stream.id(), error.code(), context.newPromise());
            flushLater();
        }
    }

    /** The bytes that flow control and the socket would take of this stream now. */
    int window(Http2Stream stream) {
        Http2RemoteFlowController flow = encoder().flowController();
        return channel().isWritable()
                ? Math.min(flow.windowSize(stream), flow.windowSize(connection().connectionStream()))
                : 0;
    }

    boolean canBatch(Http2Stream stream, int messageLength) {
        return batch.accepts(stream, messageLength);
    }

    /** Sends a whole unary response, for which {@link #canBatch} holds, and closes its stream. */
    void batch(Http2Stream stream, Object message, int messageLength) {
        pingAcks.onData(MessageDecoder.PREFIX_LENGTH + messageLength);
        try {
            batch.add(stream, message, messageLength);
        } catch (Http2Exception | RuntimeException | Error e) {
            onBatchLost(e);
            return;
        }
        flushLater();
        keepalive.onResponse();
        closeStream(stream, context.newSucceededFuture());
    }

    /** Earlier responses were lost with the batch, and the client's HPACK table is now behind. */
    private void onBatchLost(Throwable cause) {
        logFault("a response", cause);
        cutOff();
    }

    void returnWindow(Http2Stream stream, int length) {
        try {
            if (decoder().flowController().consumeBytes(stream, length)) {
                flushLater();
            }
        } catch (Http2Exception e) {
            fail(e);
        }
    }

    /** One flush serves all responses that the node has handed over together. */
    private void flushLater() {
        if (!isFlushDue) {
            isFlushDue = true;
            context.executor().execute(flushTask);
        }
    }

    private void flushNow() {
        isFlushDue = false;
        flush(context);
    }

    // ---- keepalive

    void onPing(long payload) {
        pingAcks.onPing(payload);
        if (unsentFrameCount > 0) {
            keepalive.onResponse();
        }
        if (!keepalive.onPing(System.nanoTime(), connection().numActiveStreams() > 0)) {
            goAway(
                    context,
                    connection().remote().lastStreamCreated(),
                    Http2Error.ENHANCE_YOUR_CALM.code(),
                    ByteBufUtil.writeAscii(context.alloc(), "too_many_pings"),
                    context.newPromise());
            context.flush();
            cutOff();
        }
    }

    private void acknowledgePing(long payload) {
        encoder().writePing(context, true, payload, context.newPromise());
        flushLater();
    }

    private void scheduleKeepalive(long nowNs) {
        keepaliveTimer =
                context.executor().schedule(this::onKeepaliveTimer, keepalive.delayNs(nowNs), TimeUnit.NANOSECONDS);
    }

    private void onKeepaliveTimer() {
        long nowNs = System.nanoTime();
        Keepalive.Action action = keepalive.onTimer(nowNs);
        if (action == Keepalive.Action.CLOSE) {
            cutOff();
            return;
        }
        if (action == Keepalive.Action.PING) {
            ping(KEEPALIVE_PING);
        }
        scheduleKeepalive(nowNs);
    }

    private void ping(long payload) {
        encoder().writePing(context, false, payload, context.newPromise());
        context.flush();
    }

    // ---- shutdown and errors

    /**
     * Shuts down gracefully. The first GOAWAY tells the client to start no more calls. Those already on their way are
     * still served: the second GOAWAY, which names the last stream, follows a round trip later.
     */
    @Override
    public void close(ChannelHandlerContext ignored, ChannelPromise promise) {
        channel().closeFuture().addListener(closed -> promise.trySuccess());
        if (channel().isActive() && !connection().goAwaySent()) {
            shutdownTimer =
                    context.executor().schedule(this::closeAfterCalls, SHUTDOWN_PING_TIMEOUT_SECONDS, TimeUnit.SECONDS);
            goAwayGracefully(Integer.MAX_VALUE);
            ping(SHUTDOWN_PING);
        }
    }

    /**
     * Asks the client to connect again, which may lead it to another member. Its open calls go on. Returns false if the
     * connection is too new for that.
     */
    boolean sendClientAway() {
        boolean isDue = System.nanoTime() - openedNs >= ReplicaRefusals.CONNECTION_AGE_MIN_NS;
        if (isDue) {
            var unused = channel().close();
        }
        return isDue;
    }

    void onPingAck(long payload) {
        if (payload == SHUTDOWN_PING && shutdownTimer != null) {
            shutdownTimer.cancel(false);
            closeAfterCalls();
        }
    }

    private void closeAfterCalls() {
        shutdownTimer = null;
        gracefulShutdownTimeoutMillis(-1); // watches may stay open; after an error Netty's timeout applies
        goAwayGracefully(connection().remote().lastStreamCreated());
        try {
            super.close(context, context.newPromise());
        } catch (Exception e) {
            fail(e);
        }
    }

    private void goAwayGracefully(int lastStreamId) {
        goAway(context, lastStreamId, Http2Error.NO_ERROR.code(), Unpooled.EMPTY_BUFFER, context.newPromise());
    }

    /** Closes the socket without waiting for calls. Clients see UNAVAILABLE, on which they try another member. */
    void cutOff() {
        channel().unsafe().close(channel().voidPromise());
    }

    void fail(Throwable cause) {
        onError(context, true, cause);
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext ignored, Throwable cause) {
        if (Http2CodecUtil.getEmbeddedHttp2Exception(cause) != null) {
            onError(context, false, cause);
            return;
        }
        if (!isCausedByClient(cause)) {
            logFault("a connection", cause);
        }
        cutOff();
    }

    @Override
    protected void onStreamError(
            ChannelHandlerContext ignored, boolean isOutbound, Throwable cause, Http2Exception.StreamException error) {
        GrpcCall<?, ?> call = streams.call(error.streamId());
        if (call != null) {
            call.cancel();
        }
        if (!isOutbound) {
            registerRefused(error.streamId());
        }
        super.onStreamError(context, isOutbound, cause, error);
    }

    /**
     * Netty does not record a stream whose headers it refuses, and would take the DATA frames that are already on their
     * way for a connection error.
     */
    private void registerRefused(int streamId) {
        var remote = connection().remote();
        if (!remote.isValidStreamId(streamId)
                || connection().streamMayHaveExisted(streamId)
                || connection().goAwaySent()) {
            return;
        }
        int streamsMax = remote.maxActiveStreams();
        remote.maxActiveStreams(Integer.MAX_VALUE);
        try {
            remote.createStream(streamId, false);
        } catch (Http2Exception e) {
            fail(e);
        } finally {
            remote.maxActiveStreams(streamsMax);
        }
    }

    @Override
    protected void onConnectionError(
            ChannelHandlerContext ignored, boolean isOutbound, Throwable cause, Http2Exception error) {
        if (error == null && channel().isActive() && !isCausedByClient(cause)) {
            logFault("a connection", cause);
        }
        super.onConnectionError(context, isOutbound, cause, error);
    }

    /** Broken sockets and bad TLS records are not logged, so that a client cannot fill the log. */
    private static boolean isCausedByClient(Throwable cause) {
        return cause instanceof IOException
                || (cause instanceof DecoderException && cause.getCause() instanceof IOException);
    }

    void logFault(String subject, Throwable cause) {
        LOG.log(System.Logger.Level.ERROR, "gRPC: failed to handle " + subject, cause);
    }
}
