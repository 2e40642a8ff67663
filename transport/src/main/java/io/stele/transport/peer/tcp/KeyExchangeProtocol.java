package io.stele.transport.peer.tcp;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import io.stele.transport.peer.KeyExchange;
import io.stele.transport.server.port.ChannelCaller;
import io.stele.transport.server.port.PortProtocol;
import java.io.IOException;
import java.nio.ByteOrder;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.agrona.DirectBuffer;

/** Serves the {@link KeyExchange} on an https peer port, after the TLS handshake has checked the dialling member. */
@SuppressWarnings("FutureReturnValueIgnored") // the dialling member reports a failed exchange, and retries
public final class KeyExchangeProtocol implements PortProtocol {
    private static final long TIMEOUT_SECONDS = 15;

    private final KeyExchange exchange;

    public KeyExchangeProtocol(KeyExchange exchange) {
        this.exchange = exchange;
    }

    @Override
    public Match sniff(DirectBuffer bytes, int length) {
        if (length < Integer.BYTES) {
            return Match.MORE;
        }
        return bytes.getInt(0, ByteOrder.BIG_ENDIAN) == KeyExchange.MAGIC ? Match.YES : Match.NO;
    }

    @Override
    public void adopt(Channel channel, ByteBuf received) {
        received.release(); // empty with TLS: the sniffed bytes come down the pipeline
        if (!ChannelCaller.isTls(channel)) {
            channel.close();
            return;
        }
        Future<?> timeout = channel.eventLoop()
                .schedule(
                        () -> {
                            channel.close();
                        },
                        TIMEOUT_SECONDS,
                        TimeUnit.SECONDS);
        channel.closeFuture().addListener(closed -> timeout.cancel(false));
        channel.pipeline().addLast(new Responder());
        channel.config().setAutoRead(true);
    }

    private final class Responder extends SimpleChannelInboundHandler<ByteBuf> {
        private final byte[] request = new byte[KeyExchange.REQUEST_LENGTH];
        private int length;
        private KeyExchange.Response response;

        @Override
        protected void channelRead0(ChannelHandlerContext context, ByteBuf bytes) {
            int count = Math.min(bytes.readableBytes(), request.length - length);
            bytes.readBytes(request, length, count);
            length += count;
            if (length == request.length && response == null) {
                response = exchange.respond(request, ChannelCaller.certificates(context.channel()));
                context.writeAndFlush(Unpooled.wrappedBuffer(response.bytes()));
            }
            if (bytes.isReadable()) {
                response.onConfirmed().run();
                context.close();
            }
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
            context.close();
            if (!(cause instanceof IOException || cause.getCause() instanceof IOException)) {
                context.fireExceptionCaught(cause);
            }
        }
    }
}
