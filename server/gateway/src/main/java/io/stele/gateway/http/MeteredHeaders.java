package io.stele.gateway.http;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.LastHttpContent;
import io.netty.util.ReferenceCountUtil;
import io.stele.protocol.Limit;
import io.stele.protocol.LimitLog;
import io.stele.transport.server.limit.ClientBudget;
import io.stele.transport.server.port.ChannelCaller;
import java.util.Map;

/**
 * Charges a connection's longest request head, complete or not, to the {@link ClientBudget}. The codec's buffer and the
 * cached login keep that much for the life of the connection. The codec cannot skip a head, so the connection of a
 * refused one is closed.
 */
final class MeteredHeaders {
    /** In the codec's buffer, as parsed headers, and as a token. */
    private static final int COPY_COUNT = 3;

    private final ClientBudget.Holder account;
    private final int lengthMax;
    private final LimitLog limits;
    private int longest;
    private int partialLength;
    private boolean isInBody;
    private boolean isRefused;

    /** What the codec has passed on during the current read; a pipelined head may follow it. */
    private int decodedLength;

    MeteredHeaders(ClientBudget.Holder account, int lengthMax, LimitLog limits) {
        this.limits = limits;
        this.account = account;
        this.lengthMax = lengthMax;
    }

    ChannelHandler beforeCodec() {
        return new ChannelInboundHandlerAdapter() {
            @Override
            public void channelRead(ChannelHandlerContext context, Object message) {
                int length = message instanceof ByteBuf bytes ? bytes.readableBytes() : 0;
                decodedLength = 0;
                context.fireChannelRead(message);
                int rest = decodedLength == 0 ? partialLength + length : length - decodedLength;
                partialLength = isInBody ? 0 : Math.max(0, Math.min(lengthMax, rest));
                charge(context, partialLength);
            }
        };
    }

    ChannelHandler afterCodec() {
        return new ChannelInboundHandlerAdapter() {
            @Override
            public void channelRead(ChannelHandlerContext context, Object message) {
                isInBody = !(message instanceof LastHttpContent);
                if (message instanceof HttpRequest request) {
                    int length = request.uri().length();
                    for (Map.Entry<String, String> header : request.headers()) {
                        length += header.getKey().length() + header.getValue().length();
                    }
                    decodedLength += length;
                    charge(context, length);
                }
                if (message instanceof HttpContent body) {
                    decodedLength += body.content().readableBytes();
                }
                if (isRefused) {
                    ReferenceCountUtil.release(message);
                } else {
                    context.fireChannelRead(message);
                }
            }
        };
    }

    private void charge(ChannelHandlerContext context, int length) {
        if (length > longest && !isRefused) {
            isRefused = !account.tryHold((long) COPY_COUNT * (length - longest));
            longest = length;
            if (isRefused) {
                limits.onReached(
                        Limit.CLIENTS,
                        "client " + ChannelCaller.address(context.channel().remoteAddress()));
                var unused = context.close();
            }
        }
    }
}
