package io.stele.gateway.grpc;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import io.netty.handler.codec.http.DefaultHttpContent;
import io.netty.handler.codec.http.DefaultLastHttpContent;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpStatusClass;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.LastHttpContent;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2Stream;
import io.netty.handler.codec.http2.HttpConversionUtil;
import io.netty.util.ReferenceCountUtil;
import io.netty.util.concurrent.PromiseNotifier;
import io.stele.gateway.port.UnreadResponses;
import java.nio.channels.ClosedChannelException;
import java.util.function.Consumer;

/** An HTTP/2 stream that is not gRPC: translates between its frames and the messages of the HTTP/1.1 handlers. */
@SuppressWarnings("FutureReturnValueIgnored") // Netty resets the stream if a write fails
final class HttpStream extends ChannelOutboundHandlerAdapter {
    /** The heap that the channel and its handlers take. */
    static final int HEAP_BYTES = 4096;

    /** With this much unsent, a streaming response waits. */
    private static final int UNSENT_BYTES_MAX = 32 * 1024;

    private final GrpcConnection connection;
    private final Http2Stream stream;
    private final StreamChannel channel;
    private final HttpRequest request;
    private final UnreadResponses.Reservation unsent;
    private int unsentBytes;
    private boolean hasResponded;
    private boolean hasEnded;

    HttpStream(GrpcConnection connection, Http2Stream stream, HttpRequest request) {
        this.connection = connection;
        this.stream = stream;
        this.request = request;
        unsent = connection.budgets().unread().open();
        channel = new StreamChannel(connection.channel());
    }

    /** {@code handlers} adds the HTTP handlers to the stream's channel. */
    void start(Consumer<Channel> handlers) {
        channel.unsafe().register(connection.channel().eventLoop(), channel.voidPromise());
        channel.pipeline().addLast(this);
        handlers.accept(channel);
        channel.closeFuture().addListener(closed -> {
            if (!hasEnded) {
                hasEnded = true;
                connection.reset(stream, Http2Error.INTERNAL_ERROR);
            }
        });
        channel.pipeline().fireChannelRead(request);
    }

    /** Copies the data, so that a waiting body does not keep the connection's read buffers alive. */
    void onData(ByteBuf data, boolean isLast) {
        if (channel.isActive()) {
            ByteBuf copy = data.isReadable()
                    ? channel.alloc().buffer(data.readableBytes()).writeBytes(data)
                    : Unpooled.EMPTY_BUFFER;
            channel.pipeline()
                    .fireChannelRead(isLast ? new DefaultLastHttpContent(copy) : new DefaultHttpContent(copy));
        }
    }

    boolean hasResponded() {
        return hasResponded;
    }

    void onClosed() {
        hasEnded = true;
        channel.close();
    }

    @Override
    public void write(ChannelHandlerContext context, Object message, ChannelPromise promise) {
        if (hasEnded) {
            ReferenceCountUtil.release(message);
            promise.tryFailure(new ClosedChannelException());
            return;
        }
        ChannelFuture written = null;
        boolean isInterim = false;
        if (message instanceof HttpResponse response) {
            isInterim = response.status().codeClass() == HttpStatusClass.INFORMATIONAL;
            hasResponded |= !isInterim;
            if (response.status().equals(HttpResponseStatus.SERVICE_UNAVAILABLE) && !HttpUtil.isKeepAlive(response)) {
                var unused = connection.sendClientAway();
            }
            hasEnded = !isInterim && request.method().equals(HttpMethod.HEAD);
            written = connection.writeHeaders(stream, HttpConversionUtil.toHttp2Headers(response, false), hasEnded);
        }
        if (message instanceof HttpContent content && !isInterim && !hasEnded) {
            hasEnded = message instanceof LastHttpContent;
            written = writeData(content.content());
        } else {
            ReferenceCountUtil.release(message);
        }
        PromiseNotifier.cascade(false, written, promise.unvoid());
    }

    private ChannelFuture writeData(ByteBuf bytes) {
        int length = bytes.readableBytes();
        unsentBytes += length;
        channel.writable(unsentBytes < UNSENT_BYTES_MAX);
        ChannelFuture written = connection.writeData(stream, bytes, hasEnded);
        chargeUnsent();
        return written.addListener(done -> {
            unsentBytes -= length;
            chargeUnsent();
            channel.writable(unsentBytes < UNSENT_BYTES_MAX);
        });
    }

    private void chargeUnsent() {
        if (unsentBytes == 0) {
            unsent.end();
        } else {
            unsent.resize(unsentBytes);
        }
    }

    /** The connection flushes by itself. */
    @Override
    public void flush(ChannelHandlerContext context) {}
}
