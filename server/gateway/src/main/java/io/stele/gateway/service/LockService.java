package io.stele.gateway.service;

import com.google.protobuf.ByteString;
import io.grpc.Status;
import io.stele.gateway.call.Method;
import io.stele.gateway.call.ResponseSink;
import io.stele.gateway.etcdserverpb.ResponseHeader;
import io.stele.gateway.node.NodeCalls;
import io.stele.gateway.v3lockpb.LockGrpc;
import io.stele.gateway.v3lockpb.LockRequest;
import io.stele.gateway.v3lockpb.LockResponse;
import io.stele.gateway.v3lockpb.UnlockRequest;
import io.stele.gateway.v3lockpb.UnlockResponse;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** etcd's Lock service. The client with the oldest key under the name holds the lock, while its lease lives. */
public final class LockService {
    private static final Status EXPIRED = Status.UNKNOWN.withDescription("mutex: session is expired");

    private final Supplier<NodeCalls> calls;

    public LockService(Supplier<NodeCalls> calls) {
        this.calls = calls;
    }

    public List<Method<?, ?>> methods() {
        return List.of(
                Method.of(LockGrpc.getLockMethod(), this::lock), Method.of(LockGrpc.getUnlockMethod(), this::unlock));
    }

    private void lock(LockRequest request, ResponseSink<LockResponse> sink) {
        Waiter waiter = new Waiter(calls.get(), sink, request.getName());
        Consumer<ResponseHeader> locked = header -> sink.reply(
                LockResponse.newBuilder().setHeader(header).setKey(waiter.key()).build());
        waiter.enqueue(
                request.getLease(), ByteString.EMPTY, placed -> waiter.awaitTurn(placed.getHeader(), EXPIRED, locked));
    }

    private void unlock(UnlockRequest request, ResponseSink<UnlockResponse> sink) {
        new Recipe(calls.get(), sink, sink::fail)
                .delete(
                        request.getKey(),
                        header -> sink.reply(
                                UnlockResponse.newBuilder().setHeader(header).build()));
    }
}
