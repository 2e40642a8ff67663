package io.stele.gateway.service;

import io.grpc.Status;
import io.netty.buffer.ByteBufAllocator;
import io.stele.gateway.call.ResponseSink;
import io.stele.gateway.etcdserverpb.RangeRequest;
import io.stele.gateway.etcdserverpb.RangeStreamResponse;
import io.stele.gateway.node.NodeCalls;
import io.stele.gateway.node.PacedReply;
import io.stele.gateway.node.ReplyHandler;
import io.stele.gateway.node.Statuses;
import io.stele.gateway.wire.WireMessage;
import io.stele.protocol.ApiError;
import io.stele.protocol.MessageSequence;
import org.agrona.DirectBuffer;

/**
 * One RangeStream call, with a chunk for each slice of the node. The chunk with the last pair has the header and the
 * count, because Kubernetes reads no further once it has as many pairs as its limit.
 */
final class RangeStreamCall implements ReplyHandler {
    private final NodeCalls node;
    private final ResponseSink<WireMessage> sink;
    private final GapFiller output;

    RangeStreamCall(NodeCalls node, ResponseSink<WireMessage> sink) {
        this.node = node;
        this.sink = sink;
        output = new GapFiller(sink);
    }

    void start(RangeRequest request) {
        if (sink.isOver()) {
            return; // cancelled while it waited at a gate
        }
        Status refusal = refusal(request);
        if (refusal != null) {
            sink.fail(refusal);
            return;
        }

        PacedReply reply = new PacedReply(node, sink, this);
        sink.onReady(reply::resume);
        sink.onCancel(() -> {
            reply.cancel();
            output.close();
        });

        reply.read(PacedReply.Kind.STREAM, () -> node.writer().range(request));
    }

    /** Validates the request as a range first, then as a stream. Returns null if it is valid. */
    private static Status refusal(RangeRequest request) {
        RangeRequest.SortOrder order = request.getSortOrder();
        RangeRequest.SortTarget target = request.getSortTarget();
        if (request.getKey().isEmpty()) {
            return Statuses.of(ApiError.KEY_NOT_PROVIDED);
        }
        if (order == RangeRequest.SortOrder.UNRECOGNIZED || target == RangeRequest.SortTarget.UNRECOGNIZED) {
            return Statuses.of(ApiError.INVALID_SORT_OPTION);
        }
        boolean isByKey = order == RangeRequest.SortOrder.ASCEND && target == RangeRequest.SortTarget.KEY;
        if (order != RangeRequest.SortOrder.NONE && !isByKey) {
            return Status.UNIMPLEMENTED.withDescription("RangeStream does not support custom sort orders");
        }
        boolean isFiltered = request.getMinModRevision() != 0
                || request.getMaxModRevision() != 0
                || request.getMinCreateRevision() != 0
                || request.getMaxCreateRevision() != 0;
        return isFiltered
                ? Status.UNIMPLEMENTED.withDescription("RangeStream does not support revision filters")
                : null;
    }

    @Override
    public void onPart(MessageSequence part) {
        output.send(chunk(part), false);
    }

    @Override
    public void onReply(MessageSequence reply) {
        output.send(chunk(reply), true);
    }

    private WireMessage chunk(MessageSequence frame) {
        return node.reader()
                .encodedRange(frame)
                .nested(ByteBufAllocator.DEFAULT, RangeStreamResponse.RANGE_RESPONSE_FIELD_NUMBER);
    }

    @Override
    public boolean takesCutFrames() {
        return true;
    }

    @Override
    public void onValuePiece(DirectBuffer buffer, int offset, int length) {
        output.fill(buffer, offset, length);
    }

    @Override
    public boolean awaitsValues() {
        return output.isFilling();
    }

    @Override
    public long timeoutNs() {
        return sink.timeoutNs();
    }

    @Override
    public void onFailure(Status status) {
        output.close();
        sink.failRepeatable(status);
    }
}
