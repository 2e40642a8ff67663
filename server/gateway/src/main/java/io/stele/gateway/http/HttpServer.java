package io.stele.gateway.http;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.handler.codec.http.HttpDecoderConfig;
import io.netty.handler.codec.http.HttpServerCodec;
import io.netty.handler.timeout.IdleStateHandler;
import io.stele.gateway.call.MethodTable;
import io.stele.gateway.json.JsonRoutes;
import io.stele.gateway.node.NodeCalls;
import io.stele.gateway.port.CallerGate;
import io.stele.gateway.port.PartialRequests;
import io.stele.gateway.port.UnreadResponses;
import io.stele.transport.frontend.FrontEndContext;
import io.stele.transport.server.limit.ClientBudget;
import io.stele.transport.server.port.HttpAccess;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/** Serves the JSON API, health checks, version and metrics on HTTP/1.1 connections and HTTP/2 streams. */
public final class HttpServer {
    /** v2 clients put keys and previous values into the URL. */
    private static final int LINE_LENGTH_MAX = 256 * 1024;

    private static final int HEADERS_LENGTH_MAX = 16 * 1024;
    private static final int CHUNK_LENGTH_MAX = 64 * 1024;
    private static final HttpDecoderConfig DECODING = new HttpDecoderConfig()
            .setMaxInitialLineLength(LINE_LENGTH_MAX)
            .setMaxHeaderSize(HEADERS_LENGTH_MAX)
            .setMaxChunkSize(CHUNK_LENGTH_MAX);

    private static final int IDLE_SECONDS_MAX = 60;

    private final MethodTable methods;
    private final Supplier<NodeCalls> calls;
    private final JsonRoutes routes;
    private final HttpAccess access;
    private final BrowserRules browsers;
    private final PageRoutes pages;
    private final List<HttpSite> sites;
    private final int bodyLengthMax;

    /** {@code more}: sites that are served besides the v3 API. */
    public HttpServer(MethodTable methods, Supplier<NodeCalls> calls, FrontEndContext context, List<HttpSite> more) {
        this.methods = methods;
        this.calls = calls;
        sites = List.copyOf(more);
        access = context.settings().http();
        browsers = new BrowserRules(access, context.advertisedUrls());
        routes = new JsonRoutes(access.servesJson());
        pages = new PageRoutes(calls, context, methods);
        // Base64 takes four bytes for every three, and field names and quotes add to that.
        bodyLengthMax = context.requestBytesMax() / 3 * 4 + 512 * 1024;
    }

    /** Serves a connection that is registered, is not being read and has an empty pipeline. */
    public void serve(Channel channel, PartialRequests requests, UnreadResponses unread, ByteBuf received) {
        serve(channel, requests, unread, received, false);
    }

    /** Like {@link #serve}, for a metrics listener: only health checks, metrics and the status page. */
    public void serveMetrics(Channel channel, PartialRequests requests, UnreadResponses unread, ByteBuf received) {
        serve(channel, requests, unread, received, true);
    }

    private void serve(
            Channel channel, PartialRequests requests, UnreadResponses unread, ByteBuf received, boolean onlyMetrics) {
        ClientBudget.Holder heap = ClientBudget.holderOf(channel);
        HeldInput held = new HeldInput(calls.get().gate(requests), requests);
        HttpHandler.Budgets budgets = new HttpHandler.Budgets(requests, unread, heap, held);
        MeteredHeaders headers = new MeteredHeaders(heap, LINE_LENGTH_MAX + HEADERS_LENGTH_MAX, methods.limits());
        // The codec does not limit pipelined requests, because a memory budget does.
        channel.pipeline()
                .addLast(unread)
                .addLast(new IdleStateHandler(true, 0, 0, IDLE_SECONDS_MAX, TimeUnit.SECONDS))
                .addLast(headers.beforeCodec(), new HttpServerCodec(DECODING, Integer.MAX_VALUE), headers.afterCodec());
        addHandlers(channel, requests, budgets, onlyMetrics);
        requests.idle();
        channel.pipeline().fireChannelRead(received);
        channel.pipeline().fireChannelReadComplete();
    }

    /**
     * Serves one HTTP/2 stream, whose channel carries decoded messages. {@code own}: an account of that channel, so
     * that one request does not stop the connection from being read. The others are the connection's.
     */
    public void serveStream(
            Channel stream,
            PartialRequests own,
            PartialRequests requests,
            UnreadResponses unread,
            CallerGate gate,
            boolean onlyMetrics) {
        ClientBudget.Holder heap = ClientBudget.holderOf(stream.parent());
        addHandlers(
                stream,
                requests,
                new HttpHandler.Budgets(own, unread, heap, new HeldInput(gate, requests)),
                onlyMetrics);
    }

    private void addHandlers(
            Channel channel, PartialRequests bodies, HttpHandler.Budgets budgets, boolean onlyMetrics) {
        HostAndOriginFilter originFilter = new HostAndOriginFilter(access, browsers, onlyMetrics);
        channel.pipeline()
                .addLast(new OversizedBodies(bodyLengthMax, methods.limits()))
                .addLast(new GatedBodies(budgets.held(), calls.get()))
                .addLast(new MeteredAggregator(bodyLengthMax, bodies))
                .addLast(originFilter)
                .addLast(new HttpHandler(methods, routes, pages, sites, originFilter, budgets, onlyMetrics));
    }
}
