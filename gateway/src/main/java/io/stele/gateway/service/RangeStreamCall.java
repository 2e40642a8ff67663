package io.stele.gateway.service;

import io.grpc.Status;
import io.netty.buffer.ByteBufAllocator;
import io.stele.gateway.call.ResponseSink;
import io.stele.gateway.etcdserverpb.RangeRequest;
import io.stele.gateway.etcdserverpb.RangeStreamResponse;
import io.stele.gateway.node.NodeCalls;
import io.stele.gateway.node.NodeConnection;
import io.stele.gateway.node.ReplyHandler;
import io.stele.gateway.node.Statuses;
import io.stele.gateway.wire.RangeWriter;
import io.stele.gateway.wire.WireMessage;
import io.stele.transport.ApiError;
import io.stele.transport.MessageSequence;
import io.stele.transport.codec.RangeReplyDecoder;

/**
 * One RangeStream call, forwarded slice by slice. The node is paused while the client does not read, so at most two
 * slices are in memory here.
 */
final class RangeStreamCall implements ReplyHandler {
    private final NodeCalls node;
    private final ResponseSink<WireMessage> sink;
    private final ByteBufAllocator allocator = ByteBufAllocator.DEFAULT;
    private final RangeWriter writer = new RangeWriter(allocator);
    private final RangeReplyDecoder decoder = new RangeReplyDecoder();
    private NodeConnection dedicated;

    RangeStreamCall(NodeCalls node, ResponseSink<WireMessage> sink) {
        this.node = node;
        this.sink = sink;
    }

    void start(RangeRequest request) {
        Status refusal = refusal(request);
        if (refusal != null) {
            sink.fail(refusal);
            return;
        }

        NodeConnection opened = node.openDedicatedConnection();
        dedicated = opened;
        sink.onCancel(opened::close);
        sink.onReady(opened::unpause);
        var unused = opened.call(sink.caller(), node.writer().range(request), this);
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
    public void onRangePart(MessageSequence part) {
        decoder.wrap(part.buffer(), part.bodyOffset(), part.blockLength(), part.version());
        writer.pairs(part, decoder.kvCount());
        sink.send(writer.part().nested(allocator, RangeStreamResponse.RANGE_RESPONSE_FIELD_NUMBER));
        if (!sink.isReady()) {
            dedicated.pause();
        }
    }

    @Override
    public void onReply(MessageSequence reply) {
        decoder.wrap(reply.buffer(), reply.bodyOffset(), reply.blockLength(), reply.version());
        boolean more = decoder.flags().more();
        long count = decoder.count();
        var header = node.reader().header(decoder.revision(), decoder.raftTerm());
        writer.pairs(reply, decoder.kvCount());
        sink.reply(writer.end(header, more, count).nested(allocator, RangeStreamResponse.RANGE_RESPONSE_FIELD_NUMBER));
        dedicated.close();
    }

    @Override
    public void onFailure(Status status) {
        sink.fail(status);
        dedicated.close();
    }
}
