package io.stele.gateway.grpc;

import com.google.protobuf.MessageLite;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.http2.DefaultHttp2FrameReader;
import io.netty.handler.codec.http2.DefaultHttp2FrameWriter;
import io.netty.handler.codec.http2.DefaultHttp2Headers;
import io.netty.handler.codec.http2.Http2CodecUtil;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2FrameAdapter;
import io.netty.handler.codec.http2.Http2FrameReader;
import io.netty.handler.codec.http2.Http2FrameWriter;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.handler.codec.http2.Http2Settings;
import io.stele.gateway.call.MethodTable;
import io.stele.gateway.port.Budgets;
import io.stele.gateway.port.CallerGate;
import io.stele.gateway.port.PartialRequests;
import io.stele.transport.server.limit.ClientBudget;
import io.stele.transport.server.port.FrontEndSettings;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** An HTTP/2 client on an embedded connection to a {@link GrpcServer}. It sends only the frames that a test names. */
@SuppressWarnings("FutureReturnValueIgnored") // an embedded channel completes its writes at once
final class EmbeddedClient extends Http2FrameAdapter implements AutoCloseable {
    static final int MESSAGE_LENGTH_MAX = 100_000;
    static final int HEAP_BUDGET = 2 << 20;

    /** What has arrived on one stream. */
    static final class Response {
        final Http2Headers headers = new DefaultHttp2Headers(false);
        final ByteArrayOutputStream data = new ByteArrayOutputStream();
        long returnedWindow;
        boolean hasEnded;
        /** The error code of the first RST_STREAM; -1 without one. */
        long resetCode = -1;

        String status() {
            return headers.get("grpc-status") + " " + headers.get("grpc-message", "");
        }
    }

    /** Runs tasks only when told to. An embedded channel would run them within a write, which no event loop does. */
    static final class ServerChannel extends EmbeddedChannel {
        @Override
        public void runPendingTasks() {}

        void runTasks() {
            super.runPendingTasks();
            super.runPendingTasks(); // those that scheduled tasks have added
        }
    }

    final ServerChannel server = new ServerChannel();
    final ClientBudget heap = new ClientBudget(HEAP_BUDGET);
    final List<String> goAways = new ArrayList<>();
    final List<Long> pings = new ArrayList<>();
    long dataLength;
    /** The buffers that the server has written, without empty ones. */
    long bufferCount;

    private final EmbeddedChannel client = new EmbeddedChannel(new ChannelInboundHandlerAdapter());
    private final ChannelHandlerContext out = client.pipeline().firstContext();
    private final Http2FrameWriter writer = new DefaultHttp2FrameWriter();
    private final Http2FrameReader reader = new DefaultHttp2FrameReader(true);
    private final Map<Integer, Response> responses = new HashMap<>();
    private int nextStreamId = 1;

    EmbeddedClient(MethodTable methods, int streamWindow) {
        server.freezeTime();
        PartialRequests partial = Budgets.open(Budgets.partial(4 * MESSAGE_LENGTH_MAX, MESSAGE_LENGTH_MAX), server);
        GrpcServer.Budgets budgets = new GrpcServer.Budgets(
                partial, Budgets.unread(1 << 24).open(server), heap.open(null), CallerGate.open(partial));
        new GrpcServer(methods, FrontEndSettings.DEFAULT, MESSAGE_LENGTH_MAX, server.eventLoop())
                .serve(server, budgets, Http2CodecUtil.connectionPrefaceBuf());
        writer.writeSettings(out, new Http2Settings().initialWindowSize(streamWindow), out.newPromise());
        writer.writeSettingsAck(out, out.newPromise());
        exchange();
    }

    static Http2Headers headers(String path) {
        return new DefaultHttp2Headers()
                .method("POST")
                .scheme("http")
                .authority("x")
                .path(path)
                .set("content-type", "application/grpc");
    }

    static byte[] framed(int flag, byte[] message) {
        return ByteBuffer.allocate(MessageDecoder.PREFIX_LENGTH + message.length)
                .put((byte) flag)
                .putInt(message.length)
                .put(message)
                .array();
    }

    static byte[] framed(MessageLite message) {
        return framed(0, message.toByteArray());
    }

    int open(Http2Headers headers) {
        int streamId = nextStreamId;
        nextStreamId += 2;
        writer.writeHeaders(out, streamId, headers, 0, false, out.newPromise());
        exchange();
        return streamId;
    }

    Response call(Http2Headers headers, byte[] data) {
        int streamId = open(headers);
        send(streamId, data, true);
        return response(streamId);
    }

    void send(int streamId, byte[] data, boolean isLast) {
        writer.writeData(out, streamId, Unpooled.wrappedBuffer(data), 0, isLast, out.newPromise());
        exchange();
    }

    void reset(int streamId) {
        writer.writeRstStream(out, streamId, 8, out.newPromise());
        exchange();
    }

    void returnWindow(int streamId, int length) {
        writer.writeWindowUpdate(out, streamId, length, out.newPromise());
        exchange();
    }

    void ping(boolean isAck, long payload) {
        writer.writePing(out, isAck, payload, out.newPromise());
        exchange();
    }

    Response response(int streamId) {
        return responses.computeIfAbsent(streamId, absent -> new Response());
    }

    /** Delivers all that either side has written. */
    void exchange() {
        client.flush();
        for (ByteBuf piece = client.readOutbound(); piece != null; piece = client.readOutbound()) {
            if (server.isOpen()) {
                server.writeInbound(piece);
            } else {
                piece.release();
            }
        }
        server.runTasks();
        ByteBuf received = Unpooled.buffer();
        for (ByteBuf piece = server.readOutbound(); piece != null; piece = server.readOutbound()) {
            bufferCount += piece.isReadable() ? 1 : 0;
            received.writeBytes(piece);
            piece.release();
        }
        try {
            reader.readFrame(out, received, this);
        } catch (Http2Exception e) {
            throw new AssertionError("the server sent an invalid frame", e);
        } finally {
            received.release();
        }
    }

    @Override
    public void onHeadersRead(
            ChannelHandlerContext context, int streamId, Http2Headers headers, int padding, boolean isLast) {
        response(streamId).headers.add(headers);
        response(streamId).hasEnded = isLast;
    }

    @Override
    public int onDataRead(ChannelHandlerContext context, int streamId, ByteBuf data, int padding, boolean isLast) {
        if (response(streamId).hasEnded || response(streamId).headers.isEmpty()) {
            throw new AssertionError("data outside of headers and trailers on stream " + streamId);
        }
        dataLength += data.readableBytes();
        response(streamId).data.writeBytes(ByteBufUtil.getBytes(data));
        return 0;
    }

    @Override
    public void onWindowUpdateRead(ChannelHandlerContext context, int streamId, int increment) {
        response(streamId).returnedWindow += increment;
    }

    @Override
    public void onRstStreamRead(ChannelHandlerContext context, int streamId, long errorCode) {
        if (response(streamId).resetCode < 0) {
            response(streamId).resetCode = errorCode;
        }
    }

    @Override
    public void onPingRead(ChannelHandlerContext context, long payload) {
        pings.add(payload);
    }

    @Override
    public void onGoAwayRead(ChannelHandlerContext context, int lastStreamId, long errorCode, ByteBuf text) {
        goAways.add(lastStreamId + " " + errorCode + " " + text.toString(StandardCharsets.US_ASCII));
    }

    @Override
    public void close() {
        server.unsafe().close(server.voidPromise());
        server.runTasks();
        server.finishAndReleaseAll();
        client.finishAndReleaseAll();
    }
}
