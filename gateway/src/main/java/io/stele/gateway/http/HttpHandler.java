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
import io.stele.gateway.port.HeaderBudget;
import io.stele.gateway.port.PartialRequests;
import io.stele.gateway.port.UnreadResponses;
import java.util.ArrayDeque;
import java.util.List;
import java.util.function.Consumer;

/** One connection's requests over HTTP, one after the other. */
final class HttpHandler extends SimpleChannelInboundHandler<FullHttpRequest> {
    /** What a request that waits takes of the heap beside its body. */
    private static final int WAITING_REQUEST_BYTES = 1024;

    /** What a page asks the node is short, and ends by itself. */
    private static final HttpExchange PAGE = () -> {};

    private static final String BEARER = "Bearer ";

    /** Those who put values that are longer have HTTP's requests for it, which are metered while they come. */
    private static final int SOCKET_MESSAGE_BYTES_MAX = 64 * 1024;

    /** One connection's accounts in the memory budgets of its thread. */
    record Budgets(PartialRequests partial, UnreadResponses unread, HeaderBudget.Account heap, HeldInput held) {}

    private final MethodTable methods;
    private final JsonRoutes routes;
    private final Pages pages;
    private final List<HttpSite> sites;
    private final HostAndOriginFilter originFilter;
    private final PartialRequests reading;
    private final UnreadResponses.Reservation room;
    private final HeaderBudget.Account heap;
    private final HeldInput held;
    private final boolean onlyMetrics;
    /** Requests that came before the answer to the one before: no more than one read may bring. */
    private final ArrayDeque<FullHttpRequest> waiting = new ArrayDeque<>();

    private long waitingBytes;
    private HttpExchange current;
    private boolean isTakingUp;

    HttpHandler(
            MethodTable methods,
            JsonRoutes routes,
            Pages pages,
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
        room = budgets.unread().open();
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

    /** Each in its turn: when the one before was answered, and its client has taken most of what it was answered. */
    private void startNext(Channel channel) {
        if (isTakingUp) {
            return; // one that was answered at once
        }
        isTakingUp = true;
        while (current == null && hasBeenRead(channel) && !waiting.isEmpty()) {
            FullHttpRequest next = waiting.poll();
            try {
                handle(channel, next);
            } catch (RuntimeException | Error e) { // it may be its turn because of a reply: others wait behind that
                channel.pipeline().fireExceptionCaught(e);
            } finally {
                next.release();
            }
        }
        isTakingUp = false;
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
            room.end();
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
        if (!onlyMetrics && !originFilter.admits(channel, request, keepAlive)) {
            return;
        }
        if (request.method().equals(HttpMethod.OPTIONS)) {
            HttpReplies.send(channel, keepAlive, HttpResponseStatus.OK, HttpReplies.NOTHING, "");
            return;
        }
        HttpCall call = new HttpCall(channel, request, uri, keepAlive, () -> done(channel));
        for (HttpSite site : sites) {
            if (!onlyMetrics && path.startsWith(site.root())) {
                visit(refusal == null ? site.open(call) : site.refuse(call, refusal));
                return;
            }
        }
        String asked = uri.rawPath();
        String clean = routes.clean(asked);
        if (!clean.equals(asked)) {
            HttpReplies.redirect(channel, keepAlive, clean + request.uri().substring(asked.length()));
            return;
        }
        if (onlyMetrics) {
            show(pages::answerMetrics, call);
            return;
        }
        String name = routes.method(path);
        Method<?, ?> method = name == null ? null : methods.find(name);
        if (method != null) {
            if (wantsSocket(request.headers())) {
                socket(channel, method, request);
            } else if (request.method().equals(HttpMethod.POST)) {
                call(channel, method, request, keepAlive);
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
            show(pages::answer, call);
        }
    }

    private void show(Consumer<HttpCall> page, HttpCall call) {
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

    private void visit(HttpSite.Opened opened) {
        reading.busy();
        current = opened;
        opened.start();
    }

    private <Q, R> void call(Channel channel, Method<Q, R> method, FullHttpRequest request, boolean keepAlive) {
        HttpHeaders headers = request.headers();
        // One at a time: what the client sends meanwhile waits in its socket.
        reading.busy();
        JsonSink<R> answer = new JsonSink<>(
                channel,
                method,
                keepAlive,
                new JsonCall(channel, headers, methods.counts(method)),
                room,
                () -> done(channel));
        current = answer;
        String timeout = headers.get(Timeout.HEADER);
        if (timeout != null && !Timeout.isValid(timeout)) {
            answer.fail(Status.INVALID_ARGUMENT.withDescription("invalid grpc-timeout: " + timeout));
            return;
        }
        if (refusal(request) != null) {
            answer.fail(refusal(request));
            return;
        }
        Json.Parsed<Q> parsed;
        try {
            parsed = Json.requests(method, request.content());
        } catch (InvalidProtocolBufferException e) {
            answer.fail(Status.INVALID_ARGUMENT.withDescription(e.getMessage()));
            return;
        }
        Requests<Q> requests = method.opener().apply(answer);
        if (timeout != null) {
            answer.expireIn(Timeout.nanos(timeout));
        }
        answer.take(new JsonRequests<>(parsed.requests(), requests, answer));
        answer.charge(heap, parsed.size());
    }

    private static boolean wantsSocket(HttpHeaders headers) {
        return headers.containsValue(HttpHeaderNames.UPGRADE, HttpHeaderValues.WEBSOCKET, true)
                && headers.containsValue(HttpHeaderNames.CONNECTION, HttpHeaderValues.UPGRADE, true);
    }

    /** The connection is one call's from here on. */
    private <Q, R> void socket(Channel channel, Method<Q, R> method, FullHttpRequest request) {
        if (!originFilter.allowsWebSocket(request)) {
            HttpReplies.send(channel, false, HttpResponseStatus.FORBIDDEN, HttpReplies.TEXT, "Forbidden\n");
            return;
        }
        HttpHeaders headers = request.headers();
        if (!headers.contains(HttpHeaderNames.SEC_WEBSOCKET_KEY)) {
            HttpReplies.send(channel, false, HttpResponseStatus.BAD_REQUEST, HttpReplies.TEXT, "Bad Request\n");
            return;
        }
        String protocol = headers.get(HttpHeaderNames.SEC_WEBSOCKET_PROTOCOL);
        if (protocol != null) { // where a browser can say who it is
            headers.set(HttpHeaderNames.AUTHORIZATION, protocol.replaceFirst("^Bearer, *", BEARER));
        }
        var handshaker = new WebSocketServerHandshakerFactory(
                        request.uri(), BEARER.trim(), false, SOCKET_MESSAGE_BYTES_MAX)
                .newHandshaker(request);
        if (handshaker == null) {
            var unused = WebSocketServerHandshakerFactory.sendUnsupportedVersionResponse(channel);
            return;
        }
        WebSocketSink<Q, R> answer = new WebSocketSink<>(
                channel, method, new JsonCall(channel, headers, methods.counts(method)), room, reading);
        current = answer;
        GatedFrames frames = new GatedFrames(held, reading, answer);
        channel.pipeline()
                .addLast(frames.afterDecoder())
                .addLast(new WebSocketFrameAggregator(SOCKET_MESSAGE_BYTES_MAX))
                .addLast(answer);
        var unused = handshaker.handshake(channel, request);
        channel.pipeline()
                .addBefore(
                        channel.pipeline().context(WebSocketFrameDecoder.class).name(), null, frames.beforeDecoder());
        answer.open();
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
        room.end();
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext context, Object event) {
        // That a client takes what it was answered, but slowly, is only known from the second time on.
        if (event instanceof IdleStateEvent idle
                && current == null
                && (context.channel().isWritable() || !idle.isFirst())) {
            var unused = context.close();
        }
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        var unused = context.close();
    }
}
