package io.stele.gateway.grpc;

import io.grpc.Status;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http2.Http2Connection;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2EventAdapter;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.handler.codec.http2.Http2Stream;
import io.netty.handler.codec.http2.HttpConversionUtil;
import io.stele.transport.server.limit.ClientBudget;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/** The open streams of one connection: starts a call for each, routes its frames, and enforces its deadline. */
@SuppressWarnings("FutureReturnValueIgnored") // Netty resets the stream if a write fails
final class OpenStreams extends Http2EventAdapter {
    /** The heap that one call's objects take in Netty and the gateway. */
    private static final int CALL_BYTES = 1536;

    /** What each header of a plain HTTP request takes besides its text. A gRPC call keeps only some of the text. */
    private static final int HTTP_HEADER_BYTES = 128;

    /** Clients enforce their deadlines exactly. The server only frees what a silent client has left behind. */
    private static final long DEADLINE_CHECK_MS = 500;

    /** Streams that a client may abandon unanswered in one second. Then it is not read for the rest of that second. */
    private static final int ABANDONED_MAX = 2000;

    /** One stream. It has a gRPC call or is plain HTTP, or neither if the request was refused. */
    private static final class Entry {
        GrpcCall<?, ?> call;
        HttpStream http;
        long heapBytes;
        /** Whether it is a watch or keep-alive stream, which lasts until the client ends it. */
        boolean isLasting;
    }

    private final GrpcConnection connection;
    private final Routes routes;
    private final Http2Connection.PropertyKey key;
    private final GrpcServer.Services services;

    private boolean isCheckingDeadlines;
    private int abandonedCount;

    OpenStreams(GrpcConnection connection, Routes routes, GrpcServer.Services services) {
        this.services = services;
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
            boolean isLast)
            throws Http2Exception {
        Http2Stream stream = connection.connection().stream(streamId);
        if (stream.getProperty(key) == null) {
            open(stream, headers);
        }
        if (isLast) {
            onDataRead(context, streamId, Unpooled.EMPTY_BUFFER, 0, true);
        }
    }

    private void open(Http2Stream stream, Http2Headers headers) throws Http2Exception {
        Entry entry = new Entry();
        stream.setProperty(key, entry);
        boolean isHttp = services.http() != null
                && !(services.grpc() && GrpcHeaders.isGrpc(headers.get(HttpHeaderNames.CONTENT_TYPE)));
        Routes.Route<?, ?> route = isHttp || headers.path() == null ? null : routes.find(headers.path());
        if (!charge(entry, heapBytes(headers, isHttp), route != null && !route.takesOneRequest())) {
            HttpResponseStatus status = isHttp ? HttpResponseStatus.TOO_MANY_REQUESTS : HttpResponseStatus.OK;
            Status full = route == null ? connection.refusal() : route.refusal(connection.refusal());
            connection.writeHeaders(stream, GrpcHeaders.trailersOnly(status, full), true);
            return;
        }
        if (isHttp) {
            entry.http = new HttpStream(connection, stream, httpRequest(stream, headers));
            entry.http.start(services.http());
            return;
        }
        long timeoutNs = GrpcHeaders.timeoutNs(headers);
        Http2Headers refusal = refusal(headers, route, timeoutNs);
        if (refusal != null) {
            connection.writeHeaders(stream, refusal, true);
            return;
        }
        if (timeoutNs != GrpcHeaders.NO_TIMEOUT) {
            checkDeadlinesLater();
        }
        entry.call = new GrpcCall<>(connection, stream, route, headers, timeoutNs);
        entry.call.start();
    }

    private static long heapBytes(Http2Headers headers, boolean isHttp) {
        long length = 0;
        for (Map.Entry<CharSequence, CharSequence> header : headers) {
            length += (long) header.getKey().length() + header.getValue().length();
        }
        // HTTP's handlers keep the headers, and the token once more as a string.
        return CALL_BYTES
                + length
                + (isHttp ? HttpStream.HEAP_BYTES + length + (long) HTTP_HEADER_BYTES * headers.size() : 0);
    }

    private boolean charge(Entry entry, long heapBytes, boolean isLasting) {
        ClientBudget.Holder heap = connection.budgets().heap();
        if (!(isLasting ? heap.tryHoldLasting(heapBytes) : heap.tryHold(heapBytes))) {
            return false;
        }
        entry.heapBytes = heapBytes;
        entry.isLasting = isLasting;
        return true;
    }

    private static HttpRequest httpRequest(Http2Stream stream, Http2Headers headers) throws Http2Exception {
        if (headers.method() == null || headers.path() == null) {
            throw Http2Exception.streamError(stream.id(), Http2Error.PROTOCOL_ERROR, "no :method or :path");
        }
        try {
            return HttpConversionUtil.toHttpRequest(stream.id(), headers, true);
        } catch (IllegalArgumentException e) {
            throw Http2Exception.streamError(stream.id(), Http2Error.PROTOCOL_ERROR, e, "malformed request");
        }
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
        if (timeoutNs == 0) {
            return GrpcHeaders.trailersOnly(HttpResponseStatus.OK, GrpcCall.LATE);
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
        Entry entry = entry(streamId);
        if (entry != null && entry.call != null) {
            return entry.call.onData(data, padding, isLast);
        }
        int length = data.readableBytes() + padding;
        if (entry != null && entry.http != null) {
            entry.http.onData(data, isLast);
        }
        return length;
    }

    @Override
    public void onPingRead(ChannelHandlerContext context, long data) {
        connection.onPing(data);
    }

    @Override
    public void onPingAckRead(ChannelHandlerContext context, long data) {
        connection.onPingAck(data);
    }

    @Override
    public void onStreamClosed(Http2Stream stream) {
        Entry entry = stream.removeProperty(key);
        if (entry != null) {
            if (entry.isLasting) {
                connection.budgets().heap().releaseLasting(entry.heapBytes);
            } else {
                connection.budgets().heap().release(entry.heapBytes);
            }
            if (entry.call != null) {
                countIfAbandoned(entry.call.hasResponded());
                entry.call.onClosed();
            } else if (entry.http != null) {
                countIfAbandoned(entry.http.hasResponded());
                entry.http.onClosed();
            }
        }
    }

    /** Resetting streams at once would start work faster than the stream limit allows (CVE-2023-44487). */
    private void countIfAbandoned(boolean hasResponded) {
        if (hasResponded || !connection.channel().isActive()) {
            return;
        }
        if (++abandonedCount == 1) {
            connection.channel().eventLoop().schedule(this::forgetAbandoned, 1, TimeUnit.SECONDS);
        } else if (abandonedCount == ABANDONED_MAX) {
            connection.budgets().partial().busy();
        }
    }

    private void forgetAbandoned() {
        if (abandonedCount >= ABANDONED_MAX) {
            connection.budgets().partial().idle();
        }
        abandonedCount = 0;
    }

    /** The call of this stream, or null. */
    GrpcCall<?, ?> call(int streamId) {
        Entry entry = entry(streamId);
        return entry == null ? null : entry.call;
    }

    private Entry entry(int streamId) {
        Http2Stream stream = connection.connection().stream(streamId);
        return stream == null ? null : stream.getProperty(key);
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
                if (entry == null || entry.call == null || !entry.call.hasDeadline()) {
                    return true;
                }
                if (entry.call.isLate(nowNs)) {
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
