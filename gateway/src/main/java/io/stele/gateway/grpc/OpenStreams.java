package io.stele.gateway.grpc;

import io.grpc.Status;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http2.Http2Connection;
import io.netty.handler.codec.http2.Http2EventAdapter;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.handler.codec.http2.Http2Stream;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/** The open streams of one connection: starts a call for each, routes its frames, and enforces its deadline. */
@SuppressWarnings("FutureReturnValueIgnored") // Netty resets the stream if a write fails
final class OpenStreams extends Http2EventAdapter {
    /** The objects of a call in Netty and the gateway. */
    private static final int CALL_BYTES = 1024;

    private static final int HEADER_BYTES = 128;

    /** A header is kept as bytes, and a token also as a string. */
    private static final int COPY_COUNT = 2;

    /** Clients enforce their deadlines exactly. The server only frees what a silent client has left behind. */
    private static final long DEADLINE_CHECK_MS = 500;

    /** One stream. Its call is null if the request was refused. */
    private static final class Entry {
        GrpcCall<?, ?> call;
        long heapBytes;
        long openedNs;
        long timeoutNs = GrpcHeaders.NO_TIMEOUT;
    }

    private final GrpcConnection connection;
    private final Routes routes;
    private final Http2Connection.PropertyKey key;
    private boolean isCheckingDeadlines;

    OpenStreams(GrpcConnection connection, Routes routes) {
        this.connection = connection;
        this.routes = routes;
        key = connection.connection().newKey();
    }

    @Override
    public void onHeadersRead(
            ChannelHandlerContext context,
            int streamId,
            Http2Headers headers,
            int dependency,
            short weight,
            boolean isExclusive,
            int padding,
            boolean isLast) {
        Http2Stream stream = connection.connection().stream(streamId);
        if (stream.getProperty(key) == null) {
            open(stream, headers);
        }
        if (isLast) {
            onDataRead(context, streamId, Unpooled.EMPTY_BUFFER, 0, true);
        }
    }

    private void open(Http2Stream stream, Http2Headers headers) {
        Entry entry = new Entry();
        stream.setProperty(key, entry);
        entry.heapBytes = CALL_BYTES;
        for (Map.Entry<CharSequence, CharSequence> header : headers) {
            entry.heapBytes += HEADER_BYTES
                    + COPY_COUNT
                            * ((long) header.getKey().length()
                                    + header.getValue().length());
        }
        connection.budgets().headers().hold(entry.heapBytes);
        Routes.Route<?, ?> route = headers.path() == null ? null : routes.find(headers.path());
        long timeoutNs = GrpcHeaders.timeoutNs(headers);
        Http2Headers refusal = refusal(headers, route, timeoutNs);
        if (refusal != null) {
            connection.writeHeaders(stream, refusal, true);
            return;
        }
        if (timeoutNs != GrpcHeaders.NO_TIMEOUT) {
            entry.openedNs = System.nanoTime();
            entry.timeoutNs = timeoutNs;
            checkDeadlinesLater();
        }
        entry.call = new GrpcCall<>(connection, stream, route, headers);
        entry.call.start();
    }

    /** The response to a request that cannot start a call, or null. */
    private Http2Headers refusal(Http2Headers headers, Routes.Route<?, ?> route, long timeoutNs) {
        CharSequence contentType = headers.get(HttpHeaderNames.CONTENT_TYPE);
        if (!GrpcHeaders.isGrpc(contentType)) {
            return GrpcHeaders.trailersOnly(
                    HttpResponseStatus.UNSUPPORTED_MEDIA_TYPE,
                    Status.INTERNAL.withDescription("invalid gRPC request content-type \"" + contentType + '"'));
        }
        if (!HttpMethod.POST.asciiName().contentEquals(headers.method())) {
            return GrpcHeaders.trailersOnly(
                    HttpResponseStatus.METHOD_NOT_ALLOWED,
                    Status.INTERNAL.withDescription("gRPC needs the method POST, not " + headers.method()));
        }
        if (timeoutNs == GrpcHeaders.MALFORMED_TIMEOUT) {
            return GrpcHeaders.trailersOnly(
                    HttpResponseStatus.BAD_REQUEST, Status.INTERNAL.withDescription("malformed grpc-timeout"));
        }
        if (route == null) {
            return GrpcHeaders.trailersOnly(HttpResponseStatus.OK, routes.unknown(String.valueOf(headers.path())));
        }
        CharSequence encoding = headers.get(GrpcHeaders.ENCODING);
        if (!GrpcHeaders.isSupported(encoding)) {
            return GrpcHeaders.trailersOnly(
                    HttpResponseStatus.OK,
                    Status.UNIMPLEMENTED.withDescription(
                            "grpc: Decompressor is not installed for grpc-encoding \"" + encoding + '"'));
        }
        return null;
    }

    @Override
    public int onDataRead(ChannelHandlerContext context, int streamId, ByteBuf data, int padding, boolean isLast) {
        GrpcCall<?, ?> call = call(streamId);
        return call == null ? data.readableBytes() + padding : call.onData(data, padding, isLast);
    }

    @Override
    public void onPingRead(ChannelHandlerContext context, long data) {
        connection.onPing();
    }

    @Override
    public void onPingAckRead(ChannelHandlerContext context, long data) {
        connection.onPingAck(data);
    }

    @Override
    public void onStreamClosed(Http2Stream stream) {
        Entry entry = stream.removeProperty(key);
        if (entry != null) {
            connection.budgets().headers().release(entry.heapBytes);
            if (entry.call != null) {
                entry.call.onClosed();
            }
        }
    }

    /** The call of this stream, or null. */
    GrpcCall<?, ?> call(int streamId) {
        Http2Stream stream = connection.connection().stream(streamId);
        Entry entry = stream == null ? null : stream.getProperty(key);
        return entry == null ? null : entry.call;
    }

    private void checkDeadlinesLater() {
        if (!isCheckingDeadlines) {
            isCheckingDeadlines = true;
            connection.channel().eventLoop().schedule(this::checkDeadlines, DEADLINE_CHECK_MS, TimeUnit.MILLISECONDS);
        }
    }

    private void checkDeadlines() {
        isCheckingDeadlines = false;
        long nowNs = System.nanoTime();
        List<GrpcCall<?, ?>> late = new ArrayList<>();
        try {
            connection.connection().forEachActiveStream(stream -> {
                Entry entry = stream.getProperty(key);
                if (entry == null || entry.call == null || entry.timeoutNs == GrpcHeaders.NO_TIMEOUT) {
                    return true;
                }
                if (nowNs - entry.openedNs >= entry.timeoutNs) {
                    late.add(entry.call);
                } else {
                    checkDeadlinesLater();
                }
                return true;
            });
        } catch (Http2Exception e) {
            connection.fail(e);
        }
        late.forEach(GrpcCall::onDeadline);
    }
}
