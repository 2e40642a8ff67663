package io.stele.gateway.service;

import io.stele.gateway.call.Method;
import io.stele.gateway.call.ResponseSink;
import io.stele.gateway.etcdserverpb.CompactionRequest;
import io.stele.gateway.etcdserverpb.CompactionResponse;
import io.stele.gateway.etcdserverpb.DeleteRangeRequest;
import io.stele.gateway.etcdserverpb.KVGrpc;
import io.stele.gateway.etcdserverpb.PutRequest;
import io.stele.gateway.etcdserverpb.RangeRequest;
import io.stele.gateway.etcdserverpb.TxnRequest;
import io.stele.gateway.node.NodeCalls;
import io.stele.gateway.node.ReplyReader;
import io.stele.gateway.node.RequestWriter;
import io.stele.gateway.node.Statuses;
import io.stele.gateway.wire.WireMarshaller;
import io.stele.gateway.wire.WireMessage;
import io.stele.protocol.ApiError;
import io.stele.protocol.Limit;
import java.util.List;
import java.util.function.Supplier;

/** etcd's KV service. */
public final class KvService {
    private final Supplier<NodeCalls> calls;

    public KvService(Supplier<NodeCalls> calls) {
        this.calls = calls;
    }

    public List<Method<?, ?>> methods() {
        return List.of(
                Method.of(WireMarshaller.of(KVGrpc.getRangeMethod()), this::range),
                Method.of(WireMarshaller.of(KVGrpc.getRangeStreamMethod()), this::rangeStream),
                Method.borrowing(WireMarshaller.of(KVGrpc.getPutMethod()), this::put),
                Method.of(WireMarshaller.of(KVGrpc.getDeleteRangeMethod()), this::deleteRange),
                Method.borrowing(WireMarshaller.of(KVGrpc.getTxnMethod()), this::txn),
                Method.of(KVGrpc.getCompactMethod(), this::compact));
    }

    private void range(RangeRequest request, ResponseSink<WireMessage> answer) {
        NodeCalls node = calls.get();
        boolean isShort = request.getRangeEnd().isEmpty() || request.getCountOnly() || request.getLimit() == 1;
        new UnaryCall(node, answer, ReplyReader::encodedRange)
                .read(isShort, () -> node.writer().range(request));
    }

    private void rangeStream(RangeRequest request, ResponseSink<WireMessage> answer) {
        NodeCalls node = calls.get();
        Runnable start = () -> new RangeStreamCall(node, answer).start(request);
        if (request.getSerializable()) { // a learner's node refuses linearizable reads itself
            LearnerGate.pass(node, answer, start);
        } else {
            start.run();
        }
    }

    /** Must not keep the request: see {@link Method#borrowing}. */
    private void put(PutRequest request, ResponseSink<WireMessage> answer) {
        NodeCalls node = calls.get();
        node.ask(node.writer().putHead(request), request.getValue(), answer, ReplyReader::put);
    }

    private void deleteRange(DeleteRangeRequest request, ResponseSink<WireMessage> answer) {
        NodeCalls node = calls.get();
        new UnaryCall(node, answer, (reader, reply) -> WireMessage.of(reader.deleteRange(reply)))
                .send(node.writer().deleteRange(request));
    }

    /** Must not keep the request: see {@link Method#borrowing}. */
    private void txn(TxnRequest request, ResponseSink<WireMessage> answer) {
        NodeCalls node = calls.get();
        RequestWriter written = node.writer().txn(request);
        if (written == null) {
            node.limits().onReached(Limit.TXN_NESTING);
            answer.fail(Statuses.of(ApiError.TOO_MANY_OPERATIONS));
        } else {
            new UnaryCall(node, answer, ReplyReader::encodedTxn).send(written);
        }
    }

    private void compact(CompactionRequest request, ResponseSink<CompactionResponse> answer) {
        NodeCalls node = calls.get();
        node.ask(node.writer().compact(request), answer, ReplyReader::compact);
    }
}
