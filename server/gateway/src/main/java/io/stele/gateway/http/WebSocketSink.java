package io.stele.gateway.http;

import com.google.protobuf.InvalidProtocolBufferException;
import io.grpc.Status;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.handler.codec.http.websocketx.CloseWebSocketFrame;
import io.netty.handler.codec.http.websocketx.ContinuationWebSocketFrame;
import io.netty.handler.codec.http.websocketx.PingWebSocketFrame;
import io.netty.handler.codec.http.websocketx.PongWebSocketFrame;
import io.netty.handler.codec.http.websocketx.TextWebSocketFrame;
import io.netty.handler.codec.http.websocketx.WebSocketFrame;
import io.stele.gateway.call.Method;
import io.stele.gateway.call.Requests;
import io.stele.gateway.call.ResponseSink;
import io.stele.gateway.json.Json;
import io.stele.gateway.json.PacedOutput;
import io.stele.gateway.port.PartialRequests;
import io.stele.gateway.port.UnreadResponses;
import io.stele.gateway.wire.JsonPrinter;
import io.stele.gateway.wire.WireMessage;
import io.stele.transport.server.limit.ClientBudget;
import io.stele.transport.server.port.Caller;

/**
 * One call over its own WebSocket, with one text message per request or response. It gives browsers bidirectional
 * streams, which HTTP/1.1 lacks.
 */
@SuppressWarnings("FutureReturnValueIgnored") // a failed write is reported as a channel event
final class WebSocketSink<Q, R> extends SimpleChannelInboundHandler<WebSocketFrame>
        implements ResponseSink<R>, HttpExchange {
    private final Channel channel;
    private final Method<Q, R> method;
    private final JsonCall call;
    private final UnreadResponses.Reservation reservation;
    private final PartialRequests reading;
    private final boolean isStream;
    private final PacedOutput output;
    private Requests<Q> requests;
    /** Null unless the response is sent in parts. */
    private JsonPrinter printer;

    private boolean isOver;
    private Runnable onReady;
    private Runnable onCancel = () -> {};

    WebSocketSink(
            Channel channel,
            Method<Q, R> method,
            JsonCall call,
            UnreadResponses.Reservation reservation,
            PartialRequests reading) {
        this.channel = channel;
        this.method = method;
        this.call = call;
        this.reservation = reservation;
        this.reading = reading;
        output = new PacedOutput(channel, this::ready);
        isStream = !method.descriptor().getType().serverSendsOneMessage();
    }

    void open() {
        requests = method.opener().apply(this);
        updateReading();
    }

    /** Stops reading from a client that does not read its responses. */
    private void updateReading() {
        if (requests.takesMore(isReady())) {
            reading.idle();
        } else {
            reading.busy();
        }
    }

    // ---- from the client

    @Override
    protected void channelRead0(ChannelHandlerContext context, WebSocketFrame frame) {
        if (frame instanceof PingWebSocketFrame) {
            channel.writeAndFlush(new PongWebSocketFrame(frame.content().retain()));
            updateReading();
        } else if (frame instanceof CloseWebSocketFrame) {
            cancel();
            channel.writeAndFlush(new CloseWebSocketFrame()).addListener(ChannelFutureListener.CLOSE);
        } else if (!(frame instanceof PongWebSocketFrame) && !isOver) {
            request(frame.content().toString(java.nio.charset.StandardCharsets.UTF_8));
        }
    }

    private void request(String text) {
        try {
            for (Q request : Json.requests(method, text).requests()) {
                if (isOver) {
                    return;
                }
                requests.onRequest(request);
                if (method.descriptor().getType().clientSendsOneMessage()) {
                    requests.onEnd();
                }
            }
            updateReading();
        } catch (InvalidProtocolBufferException e) {
            abort(Status.INVALID_ARGUMENT.withDescription(e.getMessage()));
        }
    }

    /** Called for an oversized message or a malformed frame. */
    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        cancel();
        context.close();
    }

    @Override
    public void cancel() {
        output.clear();
        if (!isOver) {
            isOver = true;
            call.onEnd(Status.Code.CANCELLED);
            onCancel.run();
        }
    }

    @Override
    public void ready() {
        output.resume();
        if (onReady != null && !isOver && isReady()) {
            onReady.run();
        }
        updateReading();
    }

    // ---- to the client

    @Override
    public void send(R message) {
        if (isOver) {
            WireMessage.release(message);
            return;
        }
        if (isStream) {
            output.add(Json.text("{\"result\":", method, message, "}"), this::frame);
        } else if (Json.isLong(message)) {
            output.add(Json.printer(method, message), this::frame);
        } else {
            output.add(Json.text("", method, message, ""), this::frame);
        }
        updateReading();
    }

    @Override
    public boolean begin(long length) {
        printer = Json.printer(method, length);
        return true;
    }

    @Override
    public void sendPart(WireMessage part) {
        if (isOver) {
            part.close();
        } else {
            output.add(printer.add(part), this::frame);
        }
    }

    @Override
    public void reply(R message) {
        if (!isOver) {
            reservation.hold(WireMessage.lengthOf(message));
        }
        ResponseSink.super.reply(message);
    }

    private void frame(ByteBuf piece, boolean isFirst, boolean isLast) {
        channel.write(
                isFirst ? new TextWebSocketFrame(isLast, 0, piece) : new ContinuationWebSocketFrame(isLast, 0, piece));
    }

    @Override
    public void end() {
        close(Status.Code.OK);
    }

    private void close(Status.Code code) {
        if (!isOver) {
            isOver = true;
            call.onEnd(code);
            output.then(() -> LingeringClose.after(channel.writeAndFlush(new CloseWebSocketFrame())));
        }
    }

    @Override
    public void fail(Status status) {
        if (!isOver && printer != null) { // no other message can begin within this one
            output.clear();
            isOver = true;
            call.onEnd(status.getCode());
            channel.close();
        } else if (!isOver) {
            String text = call.failure(status);
            output.add(WireMessage.json(isStream ? "{\"error\":" + text + '}' : text), this::frame);
            close(status.getCode());
        }
    }

    @Override
    public void abort(Status status) {
        if (!isOver) {
            fail(status);
            onCancel.run();
        }
    }

    @Override
    public UnreadResponses.Reservation reservation() {
        return reservation;
    }

    @Override
    public boolean isJson() {
        return true;
    }

    @Override
    public boolean isOver() {
        return isOver;
    }

    @Override
    public boolean isReady() {
        return output.isReady();
    }

    @Override
    public void onReady(Runnable task) {
        onReady = task;
    }

    @Override
    public void onCancel(Runnable task) {
        onCancel = task;
    }

    @Override
    public Caller caller() {
        return call.caller();
    }

    @Override
    public boolean requiresLeader() {
        return "true".equals(call.metadata(REQUIRE_LEADER));
    }

    @Override
    public ClientBudget.Holder holder() {
        return ClientBudget.holderOf(channel);
    }
}
