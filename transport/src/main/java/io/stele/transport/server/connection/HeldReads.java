package io.stele.transport.server.connection;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.util.ReferenceCountUtil;
import java.util.ArrayDeque;

/**
 * Holds decrypted bytes while a connection moves to another thread or protocol. Turning auto-read off is not enough:
 * the TLS handler still delivers the records that it has already read. The bytes flow again once auto-read is on.
 */
final class HeldReads extends ChannelDuplexHandler {
    private final ArrayDeque<Object> held = new ArrayDeque<>(2);
    private ChannelHandlerContext context;
    private boolean isHolding = true;

    /** Puts bytes back in front of the held ones, for the next owner of the connection. */
    void putBack(ByteBuf bytes) {
        isHolding = true;
        held.addFirst(bytes);
        context.executor().execute(this::release);
    }

    @Override
    public void handlerAdded(ChannelHandlerContext value) {
        context = value;
    }

    @Override
    public void channelRead(ChannelHandlerContext unused, Object message) {
        if (isHolding || !held.isEmpty()) {
            held.add(message);
        } else {
            context.fireChannelRead(message);
        }
    }

    @Override
    public void read(ChannelHandlerContext unused) {
        if (!isHolding) {
            context.read();
        } else if (context.channel().config().isAutoRead()) {
            context.executor().execute(this::release);
            context.read();
        }
    }

    @Override
    public void handlerRemoved(ChannelHandlerContext unused) {
        held.forEach(ReferenceCountUtil::release);
        held.clear();
    }

    private void release() {
        Channel channel = context.channel();
        // The connection may have moved on since this task was queued.
        if (!channel.eventLoop().inEventLoop()
                || !isHolding
                || !channel.config().isAutoRead()) {
            return;
        }
        isHolding = false;
        while (!isHolding && !held.isEmpty()) {
            context.fireChannelRead(held.poll());
        }
        context.fireChannelReadComplete();
    }
}
