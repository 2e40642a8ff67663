package io.stele.gateway.http;

import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.socket.DuplexChannel;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.ReferenceCountUtil;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

/**
 * Closes a connection whose client may still be sending. Closing a socket with unread input resets it, and the client
 * then loses the error that it was sent. So the server ends its output first, and drops the input until the client
 * closes or the time is up.
 */
@SuppressWarnings("FutureReturnValueIgnored") // the timer closes the channel in any case
final class LingeringClose extends ChannelInboundHandlerAdapter {
    private static final long LINGER_SECONDS = 5;

    private LingeringClose() {}

    static void after(ChannelFuture lastWrite) {
        Channel channel = lastWrite.channel();
        lastWrite.addListener(written -> {
            if (written.isSuccess() && channel.isActive() && channel instanceof DuplexChannel socket) {
                linger(socket);
            } else {
                channel.close();
            }
        });
    }

    private static void linger(DuplexChannel socket) {
        Future<?> timer = socket.eventLoop().schedule(() -> socket.close(), LINGER_SECONDS, TimeUnit.SECONDS);
        socket.closeFuture().addListener(closed -> timer.cancel(false));
        socket.pipeline().addFirst(new LingeringClose());
        socket.config().setAutoRead(true);
        SslHandler tls = socket.pipeline().get(SslHandler.class);
        if (tls == null) {
            socket.shutdownOutput();
        } else {
            tls.closeOutbound().addListener(notified -> socket.shutdownOutput());
        }
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        ReferenceCountUtil.release(message);
    }
}
