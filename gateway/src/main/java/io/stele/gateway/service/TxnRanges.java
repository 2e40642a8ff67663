package io.stele.gateway.service;

import com.google.protobuf.InvalidProtocolBufferException;
import io.grpc.Status;
import io.netty.buffer.ByteBufAllocator;
import io.stele.gateway.call.ResponseSink;
import io.stele.gateway.etcdserverpb.RangeRequest;
import io.stele.gateway.etcdserverpb.RequestOp;
import io.stele.gateway.etcdserverpb.ResponseHeader;
import io.stele.gateway.etcdserverpb.ResponseOp;
import io.stele.gateway.etcdserverpb.TxnRequest;
import io.stele.gateway.etcdserverpb.TxnResponse;
import io.stele.gateway.node.NodeCalls;
import io.stele.gateway.node.ReplyHandler;
import io.stele.gateway.node.RequestWriter;
import io.stele.gateway.wire.WireMessage;
import io.stele.transport.MessageSequence;
import java.util.Iterator;
import java.util.List;

/**
 * A transaction that only reads ranges. If its response is too long for one reply of the node, it is evaluated again
 * with counts only, and its ranges are then read in slices at that revision.
 */
final class TxnRanges implements ReplyHandler, RangeCall.Series {
    private final NodeCalls node;
    private final ResponseSink<WireMessage> sink;
    private final TxnRequest request;
    private long correlationId;
    private boolean isCounting;
    private ResponseHeader rangeHeader;
    private Iterator<RequestOp> remaining;
    private WireMessage response;

    /** Copies the request, which may be borrowed. */
    TxnRanges(NodeCalls node, ResponseSink<WireMessage> sink, TxnRequest borrowed) {
        this.node = node;
        this.sink = sink;
        try {
            request = TxnRequest.parseFrom(borrowed.toByteArray());
        } catch (InvalidProtocolBufferException e) {
            throw new IllegalStateException("a copy of a valid request is invalid", e);
        }
    }

    /** Whether the request only reads, and some of it more than one key. */
    static boolean covers(TxnRequest request) {
        boolean hasList = false;
        for (List<RequestOp> branch : List.of(request.getSuccessList(), request.getFailureList())) {
            for (RequestOp operation : branch) {
                if (!operation.hasRequestRange()) {
                    return false;
                }
                hasList |= !operation.getRequestRange().getRangeEnd().isEmpty();
            }
        }
        return hasList;
    }

    void start(RequestWriter written) {
        correlationId = node.connection().call(sink.caller(), written, this);
        sink.onCancel(() -> node.connection().forget(correlationId, false));
    }

    @Override
    public void onFailure(Status status) {
        if (isCounting || status.getCode() != Status.Code.RESOURCE_EXHAUSTED) {
            sink.fail(status);
            return;
        }
        isCounting = true;
        TxnRequest.Builder counts = request.toBuilder();
        counts.getSuccessBuilderList()
                .forEach(read -> read.getRequestRangeBuilder().setCountOnly(true));
        counts.getFailureBuilderList()
                .forEach(read -> read.getRequestRangeBuilder().setCountOnly(true));
        start(node.writer().txn(counts.build()));
    }

    @Override
    public void onReply(MessageSequence reply) {
        TxnResponse result = node.reader().txn(reply);
        if (!isCounting || result.getResponsesCount() == 0) {
            sink.reply(WireMessage.of(result));
            return;
        }
        rangeHeader = result.getResponses(0).getResponseRange().getHeader();
        remaining = (result.getSucceeded() ? request.getSuccessList() : request.getFailureList()).iterator();
        response = WireMessage.of(result.toBuilder().clearResponses().build());
        new RangeCall(node, sink).start(this);
    }

    @Override
    public RangeRequest next() {
        if (!remaining.hasNext()) {
            return null;
        }
        RangeRequest range = remaining.next().getRequestRange();
        long revision = range.getRevision() > 0 ? range.getRevision() : rangeHeader.getRevision();
        return range.toBuilder().setRevision(revision).setSerializable(true).build();
    }

    @Override
    public ResponseHeader rangeHeader() {
        return rangeHeader;
    }

    @Override
    public void add(WireMessage range) {
        range.nested(ByteBufAllocator.DEFAULT, ResponseOp.RESPONSE_RANGE_FIELD_NUMBER);
        response.append(range.nested(ByteBufAllocator.DEFAULT, TxnResponse.RESPONSES_FIELD_NUMBER));
    }

    @Override
    public WireMessage response() {
        return response;
    }
}
