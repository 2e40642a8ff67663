package io.stele.gateway.http;

import io.grpc.Status;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpUtil;
import io.stele.gateway.json.Json;
import io.stele.protocol.Limit;
import io.stele.protocol.LimitLog;

/** Names the limit in Netty's response to an oversized request, which has no body. */
final class OversizedBodies extends ChannelOutboundHandlerAdapter {
    private final int bodyLengthMax;

    private final LimitLog limits;

    OversizedBodies(int bodyLengthMax, LimitLog limits) {
        this.limits = limits;
        this.bodyLengthMax = bodyLengthMax;
    }

    @Override
    public void write(ChannelHandlerContext context, Object message, ChannelPromise promise) {
        Object written = message;
        if (message instanceof FullHttpResponse bare
                && bare.status().equals(HttpResponseStatus.REQUEST_ENTITY_TOO_LARGE)
                && !bare.content().isReadable()) {
            limits.onReached(Limit.REQUEST_LENGTH);
            String text = Json.failure(Status.RESOURCE_EXHAUSTED.withDescription(
                    "stele: request body exceeds " + bodyLengthMax + " bytes; see --max-request-bytes"));
            FullHttpResponse named = HttpReplies.response(context.channel(), bare.status(), HttpReplies.JSON, text);
            HttpUtil.setKeepAlive(named, HttpUtil.isKeepAlive(bare));
            bare.release();
            written = named;
        }
        var unused = context.write(written, promise);
    }
}
