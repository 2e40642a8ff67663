package io.stele.gateway.service;

import io.stele.gateway.call.Method;
import io.stele.gateway.call.ResponseSink;
import io.stele.gateway.node.IndexMessages;
import io.stele.gateway.node.NodeCalls;
import io.stele.gateway.node.ReplyReader;
import io.stele.gateway.stelepb.IndexCreateRequest;
import io.stele.gateway.stelepb.IndexDropRequest;
import io.stele.gateway.stelepb.IndexListRequest;
import io.stele.gateway.stelepb.IndexResponse;
import io.stele.gateway.stelepb.LabelIndexGrpc;
import io.stele.gateway.stelepb.SelectRequest;
import io.stele.gateway.stelepb.SelectWatchRequest;
import io.stele.gateway.wire.WireMarshaller;
import io.stele.gateway.wire.WireMessage;
import java.util.List;
import java.util.function.Supplier;

/** Label indexes, label queries and selector watches. */
public final class IndexService {
    private final Supplier<NodeCalls> calls;

    public IndexService(Supplier<NodeCalls> calls) {
        this.calls = calls;
    }

    public List<Method<?, ?>> methods() {
        return List.of(
                Method.of(LabelIndexGrpc.getIndexCreateMethod(), this::create),
                Method.of(LabelIndexGrpc.getIndexDropMethod(), this::drop),
                Method.of(LabelIndexGrpc.getIndexListMethod(), this::list),
                Method.of(WireMarshaller.of(LabelIndexGrpc.getSelectMethod()), this::select),
                Method.of(WireMarshaller.of(LabelIndexGrpc.getSelectWatchMethod()), this::watch));
    }

    private void create(IndexCreateRequest request, ResponseSink<IndexResponse> sink) {
        NodeCalls node = calls.get();
        node.ask(IndexMessages.create(node.writer(), request), sink, IndexMessages::indexes);
    }

    private void drop(IndexDropRequest request, ResponseSink<IndexResponse> sink) {
        NodeCalls node = calls.get();
        node.ask(IndexMessages.drop(node.writer(), request), sink, IndexMessages::indexes);
    }

    private void list(IndexListRequest unused, ResponseSink<IndexResponse> sink) {
        NodeCalls node = calls.get();
        node.ask(IndexMessages.list(node.writer()), sink, IndexMessages::indexes);
    }

    private void select(SelectRequest request, ResponseSink<WireMessage> sink) {
        NodeCalls node = calls.get();
        new UnaryCall(node, sink, ReplyReader::encodedRange)
                .read(false, () -> IndexMessages.select(node.writer(), request));
    }

    private void watch(SelectWatchRequest request, ResponseSink<WireMessage> sink) {
        new WatchCall(calls.get(), sink)
                .createOnly((out, requireLeader) -> IndexMessages.watch(out, request, requireLeader));
    }
}
