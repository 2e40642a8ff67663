package io.stele.gateway.http;

import com.google.protobuf.InvalidProtocolBufferException;
import io.grpc.Status;
import io.grpc.StatusException;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.handler.codec.http.FullHttpRequest;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaderValues;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.QueryStringDecoder;
import io.netty.handler.codec.http.websocketx.WebSocketFrameAggregator;
import io.netty.handler.codec.http.websocketx.WebSocketFrameDecoder;
import io.netty.handler.codec.http.websocketx.WebSocketServerHandshakerFactory;
import io.netty.handler.timeout.IdleStateEvent;
import io.stele.gateway.call.Method;
import io.stele.gateway.call.MethodTable;
import io.stele.gateway.call.Requests;
import io.stele.gateway.json.Json;
import io.stele.gateway.json.JsonRoutes;
import io.stele.gateway.port.PartialRequests;
import io.stele.gateway.port.UnreadResponses;
import io.stele.protocol.Limit;
import io.stele.transport.server.limit.ClientBudget;
import java.util.ArrayDeque;
import java.util.List;
import java.util.function.Consumer;

/** Routes the HTTP requests of one connection, one at a time. */
final class HttpHandler extends SimpleChannelInboundHandler<FullHttpRequest> {
    /** The heap that a queued request takes besides its body. */
    private static final int WAITING_REQUEST_BYTES = 1024;

    /** A page's requests to the node are short, so there is nothing to cancel. */
    private static final HttpExchange PAGE = () -> {};

    private static final String BEARER = "Bearer ";

    /** The WebSocket message limit. Longer values need plain HTTP requests, which are metered as they arrive. */
    private static final int SOCKET_MESSAGE_BYTES_MAX = 64 * 1024;

    /** One connection's accounts in the memory budgets. */
    record Budgets(PartialRequests partial, UnreadResponses unread, ClientBudget.Holder heap, HeldInput held) {}

    private final MethodTable methods;
    private final JsonRoutes routes;
    private final PageRoutes pages;
    private final List<HttpSite> sites;
    private final HostAndOriginFilter originFilter;
    private final PartialRequests reading;
    private final UnreadResponses.Reservation reservation;
    private final ClientBudget.Holder heap;
    private final HeldInput held;
    private final boolean onlyMetrics;
    /** Pipelined requests. Reading stops during a request, so this holds at most what one read brought. */
    private final ArrayDeque<FullHttpRequest> waiting = new ArrayDeque<>();

    private long waitingBytes;
    private HttpExchange current;
    private boolean isStarting;

    HttpHandler(
            MethodTable methods,
            JsonRoutes routes,
            PageRoutes pages,
            List<HttpSite> sites,
            HostAndOriginFilter originFilter,
            Budgets budgets,
            boolean onlyMetrics) {
        this.methods = methods;
        this.routes = routes;
        this.pages = pages;
        this.sites = sites;
        this.originFilter = originFilter;
        reading = budgets.partial();
        reservation = budgets.unread().open();
        heap = budgets.heap();
        held = budgets.held();
        this.onlyMetrics = onlyMetrics;
    }

    @Override
    protected void channelRead0(ChannelHandlerContext context, FullHttpRequest request) {
        waiting.add(request.retain());
        startNext(context.channel());
        if (!waiting.isEmpty()) {
            waitingBytes +=
                    reading.hold(WAITING_REQUEST_BYTES + request.content().readableBytes());
        }
    }

    private void done(Channel channel) {
        current = null;
        startNext(channel);
    }

    /** Starts each queued request once the previous response is written and the client has read most of it. */
    private void startNext(Channel channel) {
        if (isStarting) {
            return; // re-entered by a request that completed immediately
        }
        isStarting = true;
        while (current == null && hasBeenRead(channel) && !waiting.isEmpty()) {
            FullHttpRequest next = waiting.poll();
            try {
                handle(channel, next);
            } catch (RuntimeException | Error e) { // the caller may be delivering other calls' replies
                channel.pipeline().fireExceptionCaught(e);
            } finally {
                next.release();
            }
        }
        isStarting = false;
        if (waiting.isEmpty()) {
            reading.release(waitingBytes);
            waitingBytes = 0;
        }
        if (current == null && channel.isWritable()) {
            reading.idle();
        } else if (current == null) {
            reading.busy();
        }
    }

    private boolean hasBeenRead(Channel channel) {
        if (channel.isWritable()) {
            reservation.end();
        }
        return channel.isWritable();
    }

    private void handle(Channel channel, FullHttpRequest request) {
        boolean keepAlive = HttpUtil.isKeepAlive(request);
        Status refusal = refusal(request);
        if ((refusal == null && request.decoderResult().isFailure())
                || request.uri().indexOf('\0') >= 0) {
            HttpReplies.send(channel, false, HttpResponseStatus.BAD_REQUEST, HttpReplies.TEXT, "400 Bad Request");
            return;
        }
        QueryStringDecoder uri = new QueryStringDecoder(request.uri());
        String path;
        try {
            path = uri.path();
        } catch (IllegalArgumentException e) {
            HttpReplies.send(channel, false, HttpResponseStatus.BAD_REQUEST, HttpReplies.TEXT, "400 Bad Request");
            return;
        }
        if (!originFilter.admits(channel, request, path, keepAlive)) {
            return;
        }
        if (request.method().equals(HttpMethod.OPTIONS)) {
            HttpReplies.send(channel, keepAlive, HttpResponseStatus.OK, HttpReplies.NOTHING, "");
            return;
        }
        HttpCall call = new HttpCall(channel, request, uri, keepAlive, reservation, () -> done(channel));
        for (HttpSite site : sites) {
            if (!onlyMetrics && path.startsWith(site.root())) {
                startSiteCall(refusal == null ? site.open(call) : site.refuse(call, refusal));
                return;
            }
        }
        String rawPath = uri.rawPath();
        String clean = routes.clean(rawPath);
        if (!clean.equals(rawPath)) {
            HttpReplies.redirect(channel, keepAlive, clean + request.uri().substring(rawPath.length()));
            return;
        }
        if (onlyMetrics) {
            servePage(pages::answerMetrics, call);
            return;
        }
        String name = routes.method(path);
        Method<?, ?> method = name == null ? null : methods.find(name);
        if (method != null) {
            if (wantsWebSocket(request.headers())) {
                upgradeToWebSocket(channel, method, request);
            } else if (request.method().equals(HttpMethod.POST)) {
                call(channel, method, request);
            } else {
                Status unknown = Status.UNIMPLEMENTED.withDescription("Method Not Allowed");
                HttpReplies.send(
                        channel,
                        keepAlive,
                        HttpResponseStatus.NOT_IMPLEMENTED,
                        HttpReplies.JSON,
                        Json.failure(unknown));
            }
        } else if (routes.isIn(path)) {
            Status unknown = Status.NOT_FOUND.withDescription("Not Found");
            HttpReplies.send(channel, keepAlive, HttpResponseStatus.NOT_FOUND, HttpReplies.JSON, Json.failure(unknown));
        } else {
            servePage(pages::answer, call);
        }
    }

    private void servePage(Consumer<HttpCall> page, HttpCall call) {
        try {
            call.uri().parameters();
        } catch (IllegalArgumentException e) {
            HttpReplies.send(
                    call.channel(), false, HttpResponseStatus.BAD_REQUEST, HttpReplies.TEXT, "400 Bad Request");
            return;
        }
        reading.busy();
        current = PAGE;
        page.accept(call);
    }

    /** Why {@link GatedBodies} has dropped the body; null if it has not. */
    private static Status refusal(FullHttpRequest request) {
        return request.decoderResult().cause() instanceof StatusException refused ? refused.getStatus() : null;
    }

    private void startSiteCall(HttpSite.Opened opened) {
        reading.busy();
        current = opened;
        opened.start();
    }

    private <Q, R> void call(Channel channel, Method<Q, R> method, FullHttpRequest request) {
        HttpHeaders headers = request.headers();
        // One request at a time: whatever the client sends meanwhile stays in the socket.
        reading.busy();
        JsonSink<R> sink = new JsonSink<>(
                channel,
                method,
                request,
                new JsonCall(channel, headers, method, methods),
                reservation,
                () -> done(channel));
        current = sink;
        String timeout = headers.get(Timeout.HEADER);
        if (timeout != null && !Timeout.isValid(timeout)) {
            sink.refuse(Status.INVALID_ARGUMENT.withDescription("invalid grpc-timeout: " + timeout));
            return;
        }
        if (refusal(request) != null) {
            sink.refuse(refusal(request));
            return;
        }
        Json.Parsed<Q> parsed;
        try {
            parsed = Json.requests(method, request.content());
        } catch (InvalidProtocolBufferException e) {
            if (e instanceof Json.TooManyValuesException) {
                methods.limits().onReached(Limit.REQUEST_ELEMENTS);
            }
            sink.refuse(Status.INVALID_ARGUMENT.withDescription(e.getMessage()));
            return;
        }
        if (!sink.charge(heap, parsed.size())) {
            methods.limits().onReached(Limit.CLIENTS, "client " + sink.caller().address());
            sink.refuse(PartialRequests.REFUSAL);
            return;
        }
        Requests<Q> requests = method.opener().apply(sink);
        if (timeout != null) {
            sink.expireIn(Timeout.nanos(timeout));
        }
        sink.take(new JsonRequests<>(parsed.requests(), requests, sink));
    }

    private static boolean wantsWebSocket(HttpHeaders headers) {
        return headers.containsValue(HttpHeaderNames.UPGRADE, HttpHeaderValues.WEBSOCKET, true)
                && headers.containsValue(HttpHeaderNames.CONNECTION, HttpHeaderValues.UPGRADE, true);
    }

    /** Upgrades the connection to a WebSocket, which carries this one call. */
    private <Q, R> void upgradeToWebSocket(Channel channel, Method<Q, R> method, FullHttpRequest request) {
        HttpHeaders headers = request.headers();
        if (!headers.contains(HttpHeaderNames.SEC_WEBSOCKET_KEY)) {
            HttpReplies.send(channel, false, HttpResponseStatus.BAD_REQUEST, HttpReplies.TEXT, "Bad Request\n");
            return;
        }
        String protocol = headers.get(HttpHeaderNames.SEC_WEBSOCKET_PROTOCOL);
        if (protocol != null) { // browsers cannot set Authorization on a WebSocket
            headers.set(HttpHeaderNames.AUTHORIZATION, protocol.replaceFirst("^Bearer, *", BEARER));
        }
        var handshaker = new WebSocketServerHandshakerFactory(
                        request.uri(), BEARER.trim(), false, SOCKET_MESSAGE_BYTES_MAX)
                .newHandshaker(request);
        if (handshaker == null) {
            var unused = WebSocketServerHandshakerFactory.sendUnsupportedVersionResponse(channel);
            return;
        }
        WebSocketSink<Q, R> sink = new WebSocketSink<>(
                channel, method, new JsonCall(channel, headers, method, methods), reservation, reading);
        current = sink;
        GatedFrames frames = new GatedFrames(held, reading, sink);
        channel.pipeline()
                .addLast(frames.afterDecoder())
                .addLast(new WebSocketFrameAggregator(SOCKET_MESSAGE_BYTES_MAX))
                .addLast(sink);
        var unused = handshaker.handshake(channel, request);
        channel.pipeline()
                .addBefore(
                        channel.pipeline().context(WebSocketFrameDecoder.class).name(), null, frames.beforeDecoder());
        sink.open();
    }

    @Override
    public void channelWritabilityChanged(ChannelHandlerContext context) {
        if (current == null) {
            startNext(context.channel());
        } else if (context.channel().isWritable()) {
            current.ready();
        }
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        if (current != null) {
            current.cancel();
        }
        waiting.forEach(FullHttpRequest::release);
        waiting.clear();
        reservation.end();
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext context, Object event) {
        // Netty notices that a client is reading slowly only from the second idle event on.
        if (event instanceof IdleStateEvent idle
                && current == null
                && (context.channel().isWritable() || !idle.isFirst())) {
            var unused = context.close();
        }
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        var unused = context.close();
        if (cause instanceof Error) { // not the client's doing, such as a class that cannot be loaded
            context.fireExceptionCaught(cause); // Netty logs it
        }
    }
}
