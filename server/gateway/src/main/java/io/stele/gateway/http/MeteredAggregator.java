package io.stele.gateway.http;

import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.DecoderResult;
import io.netty.handler.codec.http.DefaultLastHttpContent;
import io.netty.handler.codec.http.FullHttpMessage;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpMessage;
import io.netty.handler.codec.http.HttpObjectAggregator;
import io.netty.handler.codec.http.LastHttpContent;
import io.stele.gateway.port.PartialRequests;

/**
 * Aggregates request bodies, and charges each to the budget for partial requests as it arrives. A body that the budget
 * refuses ends at once with that failure, and its rest is discarded.
 */
final class MeteredAggregator extends HttpObjectAggregator {
    private final PartialRequests requests;
    private long held;
    private boolean isRefused;

    MeteredAggregator(int bodyLengthMax, PartialRequests requests) {
        super(bodyLengthMax);
        this.requests = requests;
    }

    @Override
    protected void aggregate(FullHttpMessage aggregated, HttpContent content) throws Exception {
        super.aggregate(aggregated, content);
        if (!(content instanceof LastHttpContent)) { // a complete body is passed on at once
            int length = content.content().readableBytes();
            long charge = requests.tryHold(length, length);
            isRefused = charge == PartialRequests.REFUSED;
            held += isRefused ? 0 : charge;
        }
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) throws Exception {
        if (isRefused && message instanceof HttpContent rest && !(message instanceof HttpMessage)) {
            rest.release();
            return;
        }
        isRefused = false;
        super.channelRead(context, message);
        if (isRefused) {
            LastHttpContent end = new DefaultLastHttpContent(Unpooled.EMPTY_BUFFER);
            end.setDecoderResult(DecoderResult.failure(PartialRequests.REFUSAL.asException()));
            super.channelRead(context, end);
        }
    }

    @Override
    protected void finishAggregation(FullHttpMessage aggregated) throws Exception {
        release();
        super.finishAggregation(aggregated);
    }

    /** The rest of an oversized body is discarded, so it is not charged. */
    @Override
    protected void handleOversizedMessage(ChannelHandlerContext context, HttpMessage oversized) throws Exception {
        release();
        super.handleOversizedMessage(context, oversized);
    }

    /** An HTTP/2 connection outlives its streams. */
    @Override
    public void channelInactive(ChannelHandlerContext context) throws Exception {
        release();
        super.channelInactive(context);
    }

    private void release() {
        requests.release(held);
        held = 0;
    }
}
