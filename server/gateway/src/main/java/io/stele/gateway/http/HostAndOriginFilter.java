package io.stele.gateway.http;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.stele.transport.JsonString;
import io.stele.transport.client.ChannelCaller;
import io.stele.transport.client.HttpAccess;

/**
 * Applies {@code --host-whitelist} and {@code --cors}: refuses unknown Host headers, against DNS rebinding, and adds
 * CORS headers to the responses for allowed origins.
 */
final class HostAndOriginFilter extends ChannelOutboundHandlerAdapter {
    private static final HttpResponseStatus MISDIRECTED = HttpResponseStatus.MISDIRECTED_REQUEST;

    private final HttpAccess access;
    /** The Access-Control-Allow-Origin value for the last admitted request, or null. */
    private String allowedOrigin;

    HostAndOriginFilter(HttpAccess access) {
        this.access = access;
    }

    /** Returns false, after sending the error response, if the request's host is not allowed. */
    boolean admits(Channel channel, HttpRequest request, boolean keepAlive) {
        String host = host(request.headers().get(HttpHeaderNames.HOST, ""));
        // Over TLS the client has checked the host name against the certificate, which rules out DNS rebinding.
        if (!ChannelCaller.isTls(channel) && !access.knowsHost(host)) {
            allowedOrigin = null;
            HttpReplies.send(channel, keepAlive, MISDIRECTED, HttpReplies.TEXT, unknownHostText(host));
            return false;
        }
        allowedOrigin = access.allowedOrigin(request.headers().get(HttpHeaderNames.ORIGIN));
        return true;
    }

    /** Whether the request's origin may open a WebSocket. Browsers do not enforce CORS there, so the server must. */
    boolean allowsWebSocket(HttpRequest request) {
        return allowedOrigin != null || !request.headers().contains(HttpHeaderNames.ORIGIN);
    }

    /** Strips the port from a Host header. A malformed header is returned unchanged. */
    private static String host(String header) {
        int colon = header.lastIndexOf(':');
        if (header.startsWith("[")) {
            int end = header.indexOf(']');
            return end > 0 && colon == end + 1 ? header.substring(1, end) : header;
        }
        return colon >= 0 && header.indexOf(':') == colon ? header.substring(0, colon) : header;
    }

    private static String unknownHostText(String host) {
        return "\netcd received your request, but the Host header was unrecognized.\n\n"
                + "To fix this, choose one of the following options:\n"
                + "- Enable TLS, then any HTTPS request will be allowed.\n"
                + "- Add the hostname you want to use to the whitelist in settings.\n"
                + "  - e.g. etcd --host-whitelist " + JsonString.quoted(host) + "\n\n"
                + "This requirement has been added to help prevent \"DNS Rebinding\" attacks (CVE-2018-5702).\n\n";
    }

    @Override
    public void write(ChannelHandlerContext context, Object message, ChannelPromise promise) {
        if (allowedOrigin != null && message instanceof HttpResponse response) {
            response.headers()
                    .set(HttpHeaderNames.ACCESS_CONTROL_ALLOW_METHODS, "POST, GET, OPTIONS, PUT, DELETE")
                    .set(HttpHeaderNames.ACCESS_CONTROL_ALLOW_ORIGIN, allowedOrigin)
                    .set(HttpHeaderNames.ACCESS_CONTROL_ALLOW_HEADERS, "accept, content-type, authorization");
        }
        var unused = context.write(message, promise);
    }
}
