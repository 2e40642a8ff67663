package io.stele.gateway.http;

import com.google.gson.JsonPrimitive;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.stele.transport.server.port.ChannelCaller;
import io.stele.transport.server.port.HttpAccess;
import java.net.InetSocketAddress;

/**
 * Refuses the requests of other sites' pages by the {@link BrowserRules}, and hosts that {@code --host-whitelist}
 * lacks. Adds CORS headers to the responses for the origins of {@code --cors}.
 */
final class HostAndOriginFilter extends ChannelOutboundHandlerAdapter {
    private static final String FOREIGN_ORIGIN =
            "stele: refused a request from the page of another site; to allow that site, add its origin to --cors\n";

    private final HttpAccess access;
    private final BrowserRules browsers;

    /** As in etcd, {@code --host-whitelist} does not restrict the monitors that use such a listener. */
    private final boolean isMetricsListener;

    /** The Access-Control-Allow-Origin value for the last admitted request, or null. */
    private String allowedOrigin;

    HostAndOriginFilter(HttpAccess access, BrowserRules browsers, boolean isMetricsListener) {
        this.access = access;
        this.browsers = browsers;
        this.isMetricsListener = isMetricsListener;
    }

    /** Returns false, after sending the error response, if the request's host or origin is not allowed. */
    boolean admits(Channel channel, HttpRequest request, String path, boolean keepAlive) {
        allowedOrigin = null;
        String host = BrowserRules.host(request.headers().get(HttpHeaderNames.HOST, ""));
        int port = channel.localAddress() instanceof InetSocketAddress local ? local.getPort() : 0;
        // Over TLS the client has checked the host name against the certificate, which rules out DNS rebinding.
        if (!ChannelCaller.isTls(channel) && !admitsHost(channel, request, path, host, port)) {
            HttpReplies.send(
                    channel,
                    keepAlive,
                    HttpResponseStatus.MISDIRECTED_REQUEST,
                    HttpReplies.TEXT,
                    unknownHostText(host));
            return false;
        }
        // CORS would only hide the response, and only outside WebSockets: the request itself would still run.
        if (browsers.isFromForeignPage(request, port)) {
            HttpReplies.send(channel, keepAlive, HttpResponseStatus.FORBIDDEN, HttpReplies.TEXT, FOREIGN_ORIGIN);
            return false;
        }
        allowedOrigin = access.allowedOrigin(request.headers().get(HttpHeaderNames.ORIGIN));
        return true;
    }

    private boolean admitsHost(Channel channel, HttpRequest request, String path, String host, int port) {
        if (!access.hosts().isEmpty() && (access.knowsHost(host) || !isMetricsListener)) {
            return access.knowsHost(host);
        }
        // No browser reaches a Unix domain socket.
        return !(channel.localAddress() instanceof InetSocketAddress && browsers.mayBeRebound(request, path, port));
    }

    private static String unknownHostText(String host) {
        return "\netcd received your request, but the Host header was unrecognized.\n\n"
                + "To fix this, choose one of the following options:\n"
                + "- Enable TLS, then any HTTPS request will be allowed.\n"
                + "- Add the hostname you want to use to the whitelist in settings.\n"
                + "  - e.g. etcd --host-whitelist " + new JsonPrimitive(host) + "\n\n"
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
