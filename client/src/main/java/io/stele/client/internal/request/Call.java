package io.stele.client.internal.request;

import io.stele.client.SteleException;
import io.stele.client.internal.codec.ReplyReader;
import io.stele.client.internal.request.Request.Trait;
import io.stele.protocol.MalformedMessageException;
import io.stele.protocol.MessageSequence;
import io.stele.protocol.TimingsFlag;
import java.util.Objects;
import java.util.function.BiFunction;
import org.agrona.DirectBuffer;
import org.jspecify.annotations.Nullable;

/** The future of one {@link Request}. A subclass turns the reply into a result. */
public abstract class Call<T> extends ReplyFuture<T> implements Request.Receiver {
    /** Null once it has started, because the request is reused after its end. */
    private @Nullable Request request;

    /** The thread that is starting the request; null afterwards. */
    @Nullable
    Thread starter;

    private final ClientCore client;

    public Call(Request request) {
        super(request.client.networkThreadTest, request.client.callbacks(), request.client.isForStreams());
        this.request = request;
        client = request.client;
    }

    public Call(ClientCore client, byte[] frame, boolean isWrite) {
        this(client.requests.take());
        request().body.wrap(frame, isWrite);
    }

    /** A call whose reply is decoded in one step. */
    public static <T> Call<T> of(
            ClientCore client, byte[] frame, boolean isWrite, BiFunction<ReplyReader, MessageSequence, T> decoder) {
        return new Call<>(client, frame, isWrite) {
            @Override
            protected T decode(ReplyReader reader, MessageSequence reply) {
                return decoder.apply(reader, reply);
            }
        };
    }

    /** Returns the request, to start it. */
    final Request detach() {
        Request detached = request();
        request = null;
        return detached;
    }

    /** Only until it has started. */
    public final Request request() {
        return Objects.requireNonNull(request);
    }

    /** Decodes a complete reply. The sequence is positioned on its first message. */
    protected abstract T decode(ReplyReader reader, MessageSequence reply);

    /** Handles a chunk of a range or snapshot other than the last. */
    protected void chunk(ReplyReader reader, MessageSequence reply) {
        throw new MalformedMessageException("chunked reply to a request that is not a range");
    }

    @Override
    public boolean restart() {
        return true;
    }

    @Override
    final void onWait() {
        client.dispatcher.queue.onAwaited(this);
    }

    @Override
    public final boolean isAbandoned() {
        return isDone();
    }

    @Override
    public final void onReply(Request answered, DirectBuffer buffer, int offset, int length, boolean isLast) {
        if (answered.client.isForStreams()) {
            answered.client.callbacks().runHandler(() -> read(answered, buffer, offset, length, isLast));
        } else {
            read(answered, buffer, offset, length, isLast);
        }
    }

    private void read(Request answered, DirectBuffer buffer, int offset, int length, boolean isLast) {
        ReplyReader reader = answered.reader();
        MessageSequence reply = reader.begin(answered.attempts.server(), buffer, offset, length);
        if (!isLast) {
            chunk(reader, reply);
            return;
        }
        if (TimingsFlag.isSet(answered.body.frame, 0)) {
            reader.timings(buffer, offset, length);
        }
        T result = decode(reader, reply);
        if (answered.succeed()) {
            finish(answered, result, null);
            answered.recycle();
        }
    }

    @Override
    public final void onFailure(Request failed, SteleException cause) {
        finish(failed, null, cause);
    }

    private void finish(Request ended, @Nullable T result, @Nullable SteleException failure) {
        charge(ended.charge.account(), ended.charge.replyBytes());
        settle(result, failure, ended.deadline.atNs());
        if (ended.is(Trait.INTERNAL)
                || Thread.currentThread().equals(starter)) { // no application stage can be attached
            run();
        } else {
            ended.client.callbacks().complete(this);
        }
        ended.client.callbacks().onFinished(ended, failure);
    }
}
