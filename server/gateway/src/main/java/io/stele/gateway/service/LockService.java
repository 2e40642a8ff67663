package io.stele.gateway.service;

import com.google.protobuf.ByteString;
import io.grpc.Status;
import io.stele.gateway.call.Method;
import io.stele.gateway.call.ResponseSink;
import io.stele.gateway.etcdserverpb.RangeRequest;
import io.stele.gateway.etcdserverpb.ResponseHeader;
import io.stele.gateway.etcdserverpb.TxnResponse;
import io.stele.gateway.node.NodeCalls;
import io.stele.gateway.v3lockpb.LockGrpc;
import io.stele.gateway.v3lockpb.LockRequest;
import io.stele.gateway.v3lockpb.LockResponse;
import io.stele.gateway.v3lockpb.UnlockRequest;
import io.stele.gateway.v3lockpb.UnlockResponse;
import java.util.List;
import java.util.function.Supplier;

/** etcd's Lock service. The client with the oldest key under the name holds the lock, while its lease lives. */
public final class LockService {
    private final Supplier<NodeCalls> calls;

    public LockService(Supplier<NodeCalls> calls) {
        this.calls = calls;
    }

    public List<Method<?, ?>> methods() {
        return List.of(
                Method.of(LockGrpc.getLockMethod(), this::lock), Method.of(LockGrpc.getUnlockMethod(), this::unlock));
    }

    private void lock(LockRequest request, ResponseSink<LockResponse> sink) {
        Recipe recipe = new Recipe(calls.get(), sink, sink::fail);
        sink.onCancel(recipe::abandon);
        recipe.lease(request.getLease(), lease -> {
            ByteString key = Prefixes.place(request.getName(), lease);
            ByteString prefix = Prefixes.queue(request.getName());
            recipe.txn(Recipe.enqueue(prefix, key, ByteString.EMPTY, lease), placed -> {
                long createRevision = createRevision(placed);
                if (isFirst(placed)) {
                    locked(sink, placed.getHeader(), key);
                } else {
                    // From here on, a cancellation deletes the waiter's key. Earlier, that key might have held the
                    // lock.
                    sink.onCancel(() -> {
                        recipe.abandon();
                        new Recipe(calls.get(), sink, status -> {}).txn(Recipe.leave(key, createRevision), done -> {});
                    });
                    recipe.onFailure(status -> leave(key, createRevision, sink, status));
                    recipe.awaitTurn(prefix, createRevision, () -> confirm(recipe, sink, key));
                }
            });
        });
    }

    /** Deletes the waiter's key before failing the call, so that it does not block later waiters. */
    private void leave(ByteString key, long createRevision, ResponseSink<LockResponse> sink, Status why) {
        new Recipe(calls.get(), sink, status -> sink.fail(why))
                .txn(Recipe.leave(key, createRevision), done -> sink.fail(why));
    }

    /** The create revision of the key, whether this transaction or an earlier one created it. */
    static long createRevision(TxnResponse placed) {
        return placed.getSucceeded()
                ? placed.getHeader().getRevision()
                : placed.getResponses(0).getResponseRange().getKvs(0).getCreateRevision();
    }

    /** Whether the key is first in the queue. */
    static boolean isFirst(TxnResponse placed) {
        return placed.getResponses(1).getResponseRange().getKvs(0).getCreateRevision() == createRevision(placed);
    }

    /** Checks that the key still exists, because its lease may have expired during the wait. */
    private static void confirm(Recipe recipe, ResponseSink<LockResponse> sink, ByteString key) {
        recipe.range(RangeRequest.newBuilder().setKey(key).build(), own -> {
            if (own.getKvsCount() == 0) {
                sink.fail(Status.UNKNOWN.withDescription("mutex: session is expired"));
            } else {
                locked(sink, own.getHeader(), key);
            }
        });
    }

    private static void locked(ResponseSink<LockResponse> sink, ResponseHeader header, ByteString key) {
        sink.reply(LockResponse.newBuilder().setHeader(header).setKey(key).build());
    }

    private void unlock(UnlockRequest request, ResponseSink<UnlockResponse> sink) {
        new Recipe(calls.get(), sink, sink::fail)
                .delete(
                        request.getKey(),
                        header -> sink.reply(
                                UnlockResponse.newBuilder().setHeader(header).build()));
    }
}
