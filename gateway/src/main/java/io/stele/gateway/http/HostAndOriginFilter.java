package io.stele.gateway.http;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.stele.transport.client.ChannelCaller;
import io.stele.transport.client.HttpAccess;

/**
 * Keeps browsers from being used: whoever asks for this member by a name that it does not have was led here, and pages
 * of other sites learn from each answer whether they may read it.
 */
final class HostAndOriginFilter extends ChannelOutboundHandlerAdapter {
    private static final HttpResponseStatus MISDIRECTED = HttpResponseStatus.MISDIRECTED_REQUEST;

    private final HttpAccess access;
    /** Who may read the answers to the request that was let in last, or null. */
    private String reader;

    HostAndOriginFilter(HttpAccess access) {
        this.access = access;
    }

    /** Lets a request in, or refuses it. */
    boolean admits(Channel channel, HttpRequest request, boolean keepAlive) {
        String host = host(request.headers().get(HttpHeaderNames.HOST, ""));
        // Over TLS the client has checked the host name against the certificate, which rules out DNS rebinding.
        if (!ChannelCaller.isTls(channel) && !access.knowsHost(host)) {
            reader = null;
            HttpReplies.send(channel, keepAlive, MISDIRECTED, HttpReplies.TEXT, unknown(host));
            return false;
        }
        reader = access.allowedOrigin(request.headers().get(HttpHeaderNames.ORIGIN));
        return true;
    }

    /** Whether a page may talk over a web socket: browsers ask nobody before they let it. */
    boolean allowsWebSocket(HttpRequest request) {
        return reader != null || !request.headers().contains(HttpHeaderNames.ORIGIN);
    }

    /** Without the port; what is no address is left as it is. */
    private static String host(String header) {
        int colon = header.lastIndexOf(':');
        if (header.startsWith("[")) {
            int end = header.indexOf(']');
            return end > 0 && colon == end + 1 ? header.substring(1, end) : header;
        }
        return colon >= 0 && header.indexOf(':') == colon ? header.substring(0, colon) : header;
    }

    private static String unknown(String host) {
        return "\netcd received your request, but the Host header was unrecognized.\n\n"
                + "To fix this, choose one of the following options:\n"
                + "- Enable TLS, then any HTTPS request will be allowed.\n"
                + "- Add the hostname you want to use to the whitelist in settings.\n"
                + "  - e.g. etcd --host-whitelist " + Json.quoted(host) + "\n\n"
                + "This requirement has been added to help prevent \"DNS Rebinding\" attacks (CVE-2018-5702).\n\n";
    }

    @Override
    public void write(ChannelHandlerContext context, Object message, ChannelPromise promise) {
        if (reader != null && message instanceof HttpResponse response) {
            response.headers()
                    .set(HttpHeaderNames.ACCESS_CONTROL_ALLOW_METHODS, "POST, GET, OPTIONS, PUT, DELETE")
                    .set(HttpHeaderNames.ACCESS_CONTROL_ALLOW_ORIGIN, reader)
                    .set(HttpHeaderNames.ACCESS_CONTROL_ALLOW_HEADERS, "accept, content-type, authorization");
        }
        var unused = context.write(message, promise);
    }
}
