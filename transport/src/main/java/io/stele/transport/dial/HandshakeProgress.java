package io.stele.transport.dial;

import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPromise;

/**
 * Notes when bytes of a handshake last passed the socket. It is first in the pipeline, until the connection is open.
 */
final class HandshakeProgress extends ChannelDuplexHandler {
    private final ServerHandler handler;
    private long lastNs = System.nanoTime();

    HandshakeProgress(ServerHandler handler) {
        this.handler = handler;
    }

    long lastNs() {
        return lastNs;
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        onProgress(true);
        context.fireChannelRead(message);
    }

    @Override
    @SuppressWarnings("FutureReturnValueIgnored") // the promise has the result
    public void write(ChannelHandlerContext context, Object message, ChannelPromise promise) {
        onProgress(false);
        context.write(message, promise);
    }

    private void onProgress(boolean isReceived) {
        lastNs = System.nanoTime();
        handler.onHandshakeProgress(isReceived);
    }
}
