package io.stele.gateway.http;

import io.grpc.Status;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http.DefaultHttpContent;
import io.netty.handler.codec.http.DefaultHttpResponse;
import io.netty.handler.codec.http.DefaultLastHttpContent;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpServerCodec;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.util.concurrent.ScheduledFuture;
import io.stele.gateway.call.Method;
import io.stele.gateway.call.ResponseSink;
import io.stele.gateway.json.Json;
import io.stele.gateway.json.PacedOutput;
import io.stele.gateway.node.Statuses;
import io.stele.gateway.port.UnreadResponses;
import io.stele.gateway.wire.JsonPrinter;
import io.stele.gateway.wire.WireMessage;
import io.stele.transport.server.limit.ClientBudget;
import io.stele.transport.server.port.Caller;
import java.util.concurrent.TimeUnit;

/** Sends the responses of one HTTP call: one JSON object, or for a stream one {@code result} object per line. */
@SuppressWarnings("FutureReturnValueIgnored") // a failed write is reported as a channel event
final class JsonSink<R> implements ResponseSink<R>, HttpExchange {
    private final Channel channel;
    private final Method<?, R> method;
    /** False for HTTP/1.0, where a body of unknown length ends with its connection. */
    private final boolean takesChunks;

    private final boolean isStream;
    private final JsonCall call;
    private final UnreadResponses.Reservation reservation;
    private final Runnable onDone;
    private final PacedOutput output;
    private JsonRequests<?> requests;
    private Runnable releaseCharge = () -> {};
    private boolean keepsRequest = true;
    /** Null unless the response is sent in parts. */
    private JsonPrinter printer;

    private boolean keepAlive;
    private boolean hasBegun;
    private boolean hasOpenBody;
    private boolean isOver;
    private Runnable onReady;
    private Runnable onCancel = () -> {};

    /** Null unless the client has sent a timeout. */
    private ScheduledFuture<?> deadline;

    private long wholeTimeoutNs;

    /** The reservation ends when the client has read the response; {@code onDone} runs when it has been written. */
    JsonSink(
            Channel channel,
            Method<?, R> method,
            HttpRequest request,
            JsonCall call,
            UnreadResponses.Reservation reservation,
            Runnable onDone) {
        this.channel = channel;
        this.method = method;
        keepAlive = HttpUtil.isKeepAlive(request);
        takesChunks = !request.protocolVersion().equals(HttpVersion.HTTP_1_0);
        this.call = call;
        this.reservation = reservation;
        this.onDone = onDone;
        output = new PacedOutput(channel, this::ready);
        isStream = !method.descriptor().getType().serverSendsOneMessage();
    }

    void take(JsonRequests<?> value) {
        requests = value;
        requests.resume();
    }

    /** Counts the decoded requests for as long as the call keeps them. False: the call must be refused. */
    boolean charge(ClientBudget.Holder heap, long decodedSize) {
        long charge = heap.chargeOf(decodedSize);
        if (!heap.tryHold(charge)) {
            return false;
        }
        releaseCharge = () -> heap.release(charge);
        return true;
    }

    @Override
    public void releaseRequest() {
        if (keepsRequest) {
            keepsRequest = false;
            releaseCharge.run();
        }
    }

    @Override
    public void cancel() {
        output.clear();
        if (!isOver) {
            over(Status.Code.CANCELLED);
            onCancel.run();
        }
    }

    @Override
    public void ready() {
        output.resume();
        if (onReady != null && !isOver && isReady()) {
            onReady.run();
        }
        resume();
    }

    private void resume() {
        if (requests != null && !isOver) {
            requests.resume();
        }
    }

    @Override
    public void send(R message) {
        if (isOver) {
            WireMessage.release(message);
        } else if (isStream) {
            line(Json.text("{\"result\":", method, message, "}\n"));
            resume();
        } else if (Json.isLong(message)) {
            openBody();
            output.add(Json.printer(method, message), this::content);
        } else {
            hasBegun = true;
            ByteBuf text = Json.text("", method, message, "").toBuffer();
            HttpReplies.send(channel, keepAlive, HttpReplies.response(HttpResponseStatus.OK, HttpReplies.JSON, text));
        }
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
            openBody();
            output.add(printer.add(part), this::content);
        }
    }

    @Override
    public void reply(R message) {
        if (!isOver) {
            reservation.hold(WireMessage.lengthOf(message));
        }
        ResponseSink.super.reply(message);
    }

    @Override
    public UnreadResponses.Reservation reservation() {
        return reservation;
    }

    @Override
    public boolean isJson() {
        return true;
    }

    private void openBody() {
        if (!hasBegun) {
            hasBegun = true;
            hasOpenBody = true;
            HttpResponse response = new DefaultHttpResponse(HttpVersion.HTTP_1_1, HttpResponseStatus.OK);
            response.headers().set(HttpHeaderNames.CONTENT_TYPE, HttpReplies.JSON);
            HttpReplies.openBody(response, takesChunks);
            channel.write(response);
        }
    }

    private void content(ByteBuf piece, boolean isFirst, boolean isLast) {
        channel.write(new DefaultHttpContent(piece));
    }

    /** Some clients parse each HTTP chunk on its own, so the pieces of a long line bypass the codec and form one. */
    private void line(WireMessage text) {
        openBody();
        int length = text.length();
        ChannelHandlerContext codec = length > PacedOutput.PIECE_LENGTH && takesChunks
                ? channel.pipeline().context(HttpServerCodec.class)
                : null;
        if (codec == null) {
            output.add(text, this::content);
            return;
        }
        output.add(text, (piece, isFirst, isLast) -> {
            if (isFirst) {
                codec.write(HttpReplies.bytes(channel, Integer.toHexString(length) + "\r\n"));
            }
            codec.write(piece);
            if (isLast) {
                codec.write(HttpReplies.bytes(channel, "\r\n"));
            }
        });
    }

    @Override
    public void end() {
        if (isOver) {
            return;
        }
        over(Status.Code.OK);
        if (!hasBegun) {
            HttpReplies.send(channel, keepAlive, HttpResponseStatus.OK, HttpReplies.JSON, "");
        }
        output.then(this::finish);
    }

    private void finish() {
        if (hasOpenBody) {
            var written = channel.writeAndFlush(new DefaultLastHttpContent());
            if (!keepAlive || !takesChunks) {
                written.addListener(ChannelFutureListener.CLOSE);
            }
        }
        onDone.run();
    }

    @Override
    public void fail(Status status) {
        fail(status, isStream);
    }

    /** Fails a call that has not begun. As in etcd, only the errors of a running stream are wrapped. */
    void refuse(Status status) {
        fail(status, false);
    }

    private void fail(Status status, boolean isWrapped) {
        if (isOver) {
            return;
        }
        over(status.getCode());
        if (printer != null) { // the client must not take a part for the whole
            output.clear();
            channel.close();
            return;
        }
        keepAlive &= !Statuses.sendsClientAway(status); // a load balancer can then choose another member
        String body = isWrapped ? "{\"error\":" + call.failure(status) + "}\n" : call.failure(status);
        if (!hasBegun) {
            HttpReplies.send(channel, keepAlive, HttpReplies.status(status.getCode()), HttpReplies.JSON, body);
        } else if (isStream) {
            line(WireMessage.json(body));
        }
        output.then(this::finish);
    }

    /** Applies the client's timeout. */
    void expireIn(long nanos) {
        wholeTimeoutNs = nanos;
        deadline = channel.eventLoop().schedule(this::expire, nanos, TimeUnit.NANOSECONDS);
    }

    @Override
    public long timeoutNs() {
        return deadline == null ? 0 : Math.max(1, deadline.getDelay(TimeUnit.NANOSECONDS));
    }

    @Override
    public long spentNs() {
        return Math.max(0, wholeTimeoutNs - timeoutNs());
    }

    private void expire() {
        abort(Status.DEADLINE_EXCEEDED.withDescription("context deadline exceeded"));
    }

    @Override
    public void abort(Status status) {
        if (!isOver) {
            fail(status);
            onCancel.run();
        }
    }

    private void over(Status.Code code) {
        call.onEnd(code);
        releaseRequest();
        isOver = true;
        if (deadline != null) {
            deadline.cancel(false);
        }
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
