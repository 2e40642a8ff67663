package io.stele.gateway.http;

import io.grpc.Status;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.codec.http.websocketx.ContinuationWebSocketFrame;
import io.netty.handler.codec.http.websocketx.WebSocketFrame;
import io.stele.gateway.call.ResponseSink;
import io.stele.gateway.port.PartialRequests;
import io.stele.transport.server.port.Caller;

/**
 * Charges the incomplete messages of a WebSocket to the budget for partial requests, and passes on a long one only for
 * an authenticated client.
 */
final class GatedFrames {
    private static final int HEADER_LENGTH_MIN = 6;
    private static final int SHORT_PAYLOAD_LENGTH_MAX = 125;

    private final HeldInput held;
    private final PartialRequests reading;
    private final ResponseSink<?> sink;
    /** Received, and not part of a complete message yet. */
    private long pendingLength;

    private long fragmentsLength;
    private long charge;
    private long chargedLength;
    private boolean isCleared;

    GatedFrames(HeldInput held, PartialRequests reading, ResponseSink<?> sink) {
        this.held = held;
        this.reading = reading;
        this.sink = sink;
    }

    ChannelHandler beforeDecoder() {
        return new ChannelInboundHandlerAdapter() {
            @Override
            public void channelRead(ChannelHandlerContext context, Object message) {
                onBytes(context, (ByteBuf) message);
            }
        };
    }

    ChannelHandler afterDecoder() {
        return new ChannelInboundHandlerAdapter() {
            @Override
            public void channelRead(ChannelHandlerContext context, Object message) {
                if (message instanceof WebSocketFrame frame) {
                    onFrame(frame);
                }
                context.fireChannelRead(message);
            }
        };
    }

    private void onBytes(ChannelHandlerContext context, ByteBuf bytes) {
        int length = bytes.readableBytes();
        Caller caller = sink.caller();
        if (sink.isOver()) {
            bytes.release();
        } else if (held.isChecking()) {
            held.hold(bytes, length);
        } else if (!isCleared && held.needsCheck(pendingLength + length, caller.token())) {
            held.hold(bytes, length);
            held.check(
                    caller.token(),
                    (then, onFailure) -> then.accept(caller),
                    this::onChecked,
                    next -> onBytes(context, (ByteBuf) next));
        } else {
            pendingLength += length;
            context.fireChannelRead(bytes);
            if (pendingLength > chargedLength) {
                charge += reading.hold((int) (pendingLength - chargedLength));
                chargedLength = pendingLength;
            }
        }
    }

    private void onChecked(Status result) {
        isCleared = result.isOk();
        if (!isCleared) {
            sink.abort(result);
        }
    }

    private void onFrame(WebSocketFrame frame) {
        int payload = frame.content().readableBytes();
        // The decoder accepts only the shortest encoding of a length.
        int length = HEADER_LENGTH_MIN
                + payload
                + (payload <= SHORT_PAYLOAD_LENGTH_MAX ? 0 : payload <= 0xFFFF ? Short.BYTES : Long.BYTES);
        if (!frame.isFinalFragment()) {
            fragmentsLength += length;
            return;
        }
        if (frame instanceof ContinuationWebSocketFrame) {
            pendingLength -= fragmentsLength;
            fragmentsLength = 0;
        }
        pendingLength = Math.max(0, pendingLength - length);
        reading.release(charge);
        charge = 0;
        chargedLength = 0;
    }
}
