package io.stele.gateway.http;

import io.grpc.Status;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaderValues;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpVersion;

/** Writes complete HTTP responses. */
@SuppressWarnings("FutureReturnValueIgnored") // a failed write is reported as a channel event
public final class HttpReplies {
    static final String JSON = "application/json";
    static final String TEXT = "text/plain; charset=utf-8";
    /** The content type of a response without a body. */
    static final String NOTHING = "";

    private static final HttpResponseStatus CLIENT_CLOSED = new HttpResponseStatus(499, "Client Closed Request");

    private HttpReplies() {}

    /** The response to another method on a path that allows only GET. */
    static void notAllowed(Channel channel, boolean keepAlive) {
        FullHttpResponse response =
                response(channel, HttpResponseStatus.METHOD_NOT_ALLOWED, TEXT, "Method Not Allowed\n");
        response.headers().set(HttpHeaderNames.ALLOW, HttpMethod.GET);
        send(channel, keepAlive, response);
    }

    /** A redirect that keeps the method and the body. */
    static void redirect(Channel channel, boolean keepAlive, String location) {
        FullHttpResponse response = response(channel, HttpResponseStatus.TEMPORARY_REDIRECT, NOTHING, "");
        response.headers().set(HttpHeaderNames.LOCATION, location);
        send(channel, keepAlive, response);
    }

    static void send(Channel channel, boolean keepAlive, HttpResponseStatus status, String type, String body) {
        send(channel, keepAlive, response(channel, status, type, body));
    }

    static FullHttpResponse response(Channel channel, HttpResponseStatus status, String type, String body) {
        return response(status, type, bytes(channel, body));
    }

    static FullHttpResponse response(HttpResponseStatus status, String type, ByteBuf bytes) {
        FullHttpResponse response = new DefaultFullHttpResponse(HttpVersion.HTTP_1_1, status, bytes);
        response.headers().setInt(HttpHeaderNames.CONTENT_LENGTH, bytes.readableBytes());
        if (!type.equals(NOTHING)) {
            response.headers().set(HttpHeaderNames.CONTENT_TYPE, type);
        }
        if (type.equals(TEXT)) {
            response.headers().set("X-Content-Type-Options", "nosniff");
        }
        return response;
    }

    /** Marks a response whose length is unknown. Without chunks, the caller closes the connection after it. */
    public static void openBody(HttpResponse response, boolean takesChunks) {
        if (takesChunks) {
            response.headers().set(HttpHeaderNames.TRANSFER_ENCODING, HttpHeaderValues.CHUNKED);
        } else {
            response.headers().set(HttpHeaderNames.CONNECTION, HttpHeaderValues.CLOSE);
        }
    }

    /** Encodes the text into a buffer of exactly its length. */
    public static ByteBuf bytes(Channel channel, String text) {
        int length = ByteBufUtil.utf8Bytes(text);
        ByteBuf bytes = channel.alloc().buffer(length);
        ByteBufUtil.reserveAndWriteUtf8(bytes, text, length);
        return bytes;
    }

    static void send(Channel channel, boolean keepAlive, FullHttpResponse response) {
        if (!keepAlive) {
            response.headers().set(HttpHeaderNames.CONNECTION, HttpHeaderValues.CLOSE);
        }
        var written = channel.writeAndFlush(response);
        if (!keepAlive) {
            written.addListener(ChannelFutureListener.CLOSE);
        }
    }

    /** The HTTP status for a gRPC code. */
    static HttpResponseStatus status(Status.Code code) {
        return switch (code) {
            case OK -> HttpResponseStatus.OK;
            case CANCELLED -> CLIENT_CLOSED;
            case INVALID_ARGUMENT, FAILED_PRECONDITION, OUT_OF_RANGE -> HttpResponseStatus.BAD_REQUEST;
            case DEADLINE_EXCEEDED -> HttpResponseStatus.GATEWAY_TIMEOUT;
            case NOT_FOUND -> HttpResponseStatus.NOT_FOUND;
            case ALREADY_EXISTS, ABORTED -> HttpResponseStatus.CONFLICT;
            case PERMISSION_DENIED -> HttpResponseStatus.FORBIDDEN;
            case UNAUTHENTICATED -> HttpResponseStatus.UNAUTHORIZED;
            case RESOURCE_EXHAUSTED -> HttpResponseStatus.TOO_MANY_REQUESTS;
            case UNIMPLEMENTED -> HttpResponseStatus.NOT_IMPLEMENTED;
            case UNAVAILABLE -> HttpResponseStatus.SERVICE_UNAVAILABLE;
            case UNKNOWN, INTERNAL, DATA_LOSS -> HttpResponseStatus.INTERNAL_SERVER_ERROR;
        };
    }
}
