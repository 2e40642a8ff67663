package io.stele.gateway.http;

import io.grpc.Metadata;
import io.grpc.Status;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import io.netty.handler.codec.http.DefaultHttpContent;
import io.netty.handler.codec.http.DefaultHttpResponse;
import io.netty.handler.codec.http.DefaultLastHttpContent;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaderValues;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpVersion;
import io.stele.gateway.call.Method;
import io.stele.gateway.call.ResponseSink;
import io.stele.gateway.port.HeaderBudget;
import io.stele.gateway.port.UnreadResponses;
import io.stele.gateway.wire.WireMessage;
import io.stele.transport.client.Caller;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

/** Sends the responses of one HTTP call: one JSON object, or for a stream one {@code result} object per line. */
@SuppressWarnings("FutureReturnValueIgnored") // a failed write is reported as a channel event
final class JsonSink<R> implements ResponseSink<R>, HttpExchange {
    private final Channel channel;
    private final Method<?, R> method;
    private final boolean keepAlive;
    private final boolean isStream;
    private final JsonCall call;
    private final UnreadResponses.Reservation reservation;
    private final Runnable onDone;
    private JsonRequests<?> requests;
    private Runnable releaseCharge = () -> {};
    private boolean keepsRequest = true;
    private boolean hasBegun;
    private boolean isOver;
    private Runnable onReady;
    private Runnable onCancel = () -> {};

    /** Null unless the client has sent a timeout. */
    private Future<?> deadline;

    /** The reservation ends when the client has read the response; {@code onDone} runs when it has been written. */
    JsonSink(
            Channel channel,
            Method<?, R> method,
            boolean keepAlive,
            JsonCall call,
            UnreadResponses.Reservation reservation,
            Runnable onDone) {
        this.channel = channel;
        this.method = method;
        this.keepAlive = keepAlive;
        this.call = call;
        this.reservation = reservation;
        this.onDone = onDone;
        isStream = !method.descriptor().getType().serverSendsOneMessage();
    }

    void take(JsonRequests<?> value) {
        requests = value;
        requests.resume();
    }

    /** Counts the decoded requests for as long as the call keeps them. */
    void charge(HeaderBudget.Account heap, long decodedSize) {
        if (keepsRequest) {
            long charge = heap.holdRequest(decodedSize);
            releaseCharge = () -> heap.release(charge);
        }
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
        if (!isOver) {
            over(Status.Code.CANCELLED);
            onCancel.run();
        }
    }

    @Override
    public void ready() {
        if (onReady != null && !isOver) {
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
            line(Json.bytes(channel, "{\"result\":", method, message, "}\n"));
            resume();
        } else if (Json.isTooLong(message)) {
            WireMessage.release(message);
            fail(Json.TOO_LONG);
        } else {
            hasBegun = true;
            ByteBuf text = Json.bytes(channel, "", method, message, "");
            HttpReplies.send(channel, keepAlive, HttpReplies.response(HttpResponseStatus.OK, HttpReplies.JSON, text));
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
    public int lengthMax() {
        return Json.LENGTH_MAX;
    }

    private void line(ByteBuf text) {
        if (!hasBegun) {
            hasBegun = true;
            HttpResponse response = new DefaultHttpResponse(HttpVersion.HTTP_1_1, HttpResponseStatus.OK);
            response.headers()
                    .set(HttpHeaderNames.CONTENT_TYPE, HttpReplies.JSON)
                    .set(HttpHeaderNames.TRANSFER_ENCODING, HttpHeaderValues.CHUNKED);
            channel.write(response);
        }
        channel.writeAndFlush(new DefaultHttpContent(text));
    }

    @Override
    public void end() {
        if (isOver) {
            return;
        }
        over(Status.Code.OK);
        if (!hasBegun) {
            HttpReplies.send(channel, keepAlive, HttpResponseStatus.OK, HttpReplies.JSON, "");
        } else if (isStream) {
            last();
        }
        onDone.run();
    }

    private void last() {
        var written = channel.writeAndFlush(new DefaultLastHttpContent());
        if (!keepAlive) {
            written.addListener(ChannelFutureListener.CLOSE);
        }
    }

    @Override
    public void fail(Status status) {
        if (isOver) {
            return;
        }
        over(status.getCode());
        if (!hasBegun) {
            HttpReplies.send(
                    channel, keepAlive, HttpReplies.status(status.getCode()), HttpReplies.JSON, call.failure(status));
        } else if (isStream) {
            channel.write(
                    new DefaultHttpContent(HttpReplies.bytes(channel, "{\"error\":" + call.failure(status) + "}\n")));
            last();
        }
        onDone.run();
    }

    /** Applies the client's timeout. */
    void expireIn(long nanos) {
        deadline = channel.eventLoop().schedule(this::expire, nanos, TimeUnit.NANOSECONDS);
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
        return channel.isWritable();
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
    public String metadata(Metadata.Key<String> key) {
        return call.metadata(key.name());
    }
}
