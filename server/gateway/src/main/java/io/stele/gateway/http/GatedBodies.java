package io.stele.gateway.http;

import io.grpc.Status;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.codec.DecoderResult;
import io.netty.handler.codec.http.DefaultLastHttpContent;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.LastHttpContent;
import io.netty.util.ReferenceCountUtil;
import io.stele.gateway.node.NodeCalls;

/**
 * Passes on a long request body only for an authenticated client. For any other the request ends early, with a
 * {@link StatusException} as its decoder result, and the rest of the body is dropped.
 */
final class GatedBodies extends ChannelInboundHandlerAdapter {
    private final HeldInput held;
    private final NodeCalls node;
    private String credentials = "";
    private long length;
    private boolean isCleared;
    private boolean isRefused;

    GatedBodies(HeldInput held, NodeCalls node) {
        this.held = held;
        this.node = node;
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        int more = message instanceof HttpContent content ? content.content().readableBytes() : 0;
        if (held.isChecking()) {
            held.hold(message, more);
            return;
        }
        if (message instanceof HttpRequest request) {
            credentials = JsonCall.credentials(request.headers());
            length = 0;
            isCleared = false;
            isRefused = false;
        }
        length += more;
        if (isRefused || !context.channel().isActive()) {
            ReferenceCountUtil.release(message);
        } else if (more > 0 && !isCleared && held.needsCheck(length, credentials)) {
            held.hold(message, more);
            HttpLogin login = new HttpLogin(node, context.channel(), credentials, false);
            held.check(
                    credentials,
                    login::resolve,
                    result -> onChecked(context, result),
                    next -> channelRead(context, next));
        } else {
            context.fireChannelRead(message);
        }
    }

    private void onChecked(ChannelHandlerContext context, Status result) {
        isCleared = result.isOk();
        isRefused = !isCleared;
        if (isRefused) {
            LastHttpContent end = new DefaultLastHttpContent(Unpooled.EMPTY_BUFFER);
            end.setDecoderResult(DecoderResult.failure(result.asException()));
            context.fireChannelRead(end);
        }
    }
}
