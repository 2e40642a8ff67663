package io.stele.gateway.service;

import com.google.protobuf.ByteString;
import io.grpc.Status;
import io.stele.gateway.call.ResponseSink;
import io.stele.gateway.etcdserverpb.Compare;
import io.stele.gateway.etcdserverpb.DeleteRangeRequest;
import io.stele.gateway.etcdserverpb.PutRequest;
import io.stele.gateway.etcdserverpb.RangeRequest;
import io.stele.gateway.etcdserverpb.RangeResponse;
import io.stele.gateway.etcdserverpb.RequestOp;
import io.stele.gateway.etcdserverpb.ResponseHeader;
import io.stele.gateway.etcdserverpb.TxnRequest;
import io.stele.gateway.etcdserverpb.TxnResponse;
import io.stele.gateway.node.LeaseReader;
import io.stele.gateway.node.NodeCalls;
import io.stele.gateway.node.ReplyHandler;
import io.stele.gateway.node.ReplyReader;
import io.stele.protocol.MessageSequence;
import io.stele.transport.server.limit.ClientBudget;
import io.stele.transport.server.port.Caller;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Runs a lock or election call as a sequence of requests to the node. Keys under {@code name/} form a queue in the
 * order of their create revisions, and the oldest is the holder.
 */
final class Recipe {
    private static final long ORPHAN_TTL_SECONDS = 60;

    /** Between the attempts of a request, so that thousands of waiters do not keep a member busy that refuses them. */
    private static final long REPEAT_DELAY_MS = 500;

    private final NodeCalls node;
    private final Caller caller;
    private final ClientBudget.Holder holder;
    private Consumer<Status> failure;
    private Predicate<Status> isRepeated = status -> false;
    private KeyWait wait;
    private boolean isOver;

    Recipe(NodeCalls node, ResponseSink<?> call, Consumer<Status> failure) {
        this.node = node;
        caller = call.caller();
        holder = call.holder();
        this.failure = failure;
    }

    /** Replaces the failure handler. */
    void onFailure(Consumer<Status> value) {
        failure = value;
    }

    /** A transaction, a read or a wait that meets such a failure is repeated, and the handler is not called. */
    void repeatAfter(Predicate<Status> failures) {
        isRepeated = failures;
    }

    /** Runs the task after a pause, unless the call is cancelled by then. */
    void later(Runnable task) {
        Runnable unlessOver = () -> {
            if (!isOver) {
                task.run();
            }
        };
        var unused = node.eventLoop().schedule(unlessOver, REPEAT_DELAY_MS, TimeUnit.MILLISECONDS);
    }

    private Consumer<Status> repeating(Runnable request) {
        return status -> {
            if (isRepeated.test(status)) {
                later(request);
            } else {
                failure.accept(status);
            }
        };
    }

    /** The call was cancelled: later replies are dropped. */
    void abandon() {
        isOver = true;
        if (wait != null) {
            wait.close();
        }
    }

    // ---- single requests

    void txn(TxnRequest request, Consumer<TxnResponse> then) {
        ReplyHandler handler = handler(ReplyReader::txn, then, repeating(() -> txn(request, then)));
        var unused = node.connection().call(caller, node.writer().txn(request), handler);
    }

    void range(RangeRequest request, Consumer<RangeResponse> then) {
        ReplyHandler handler = handler(ReplyReader::range, then, repeating(() -> range(request, then)));
        var unused = node.connection().call(caller, node.writer().range(request), handler);
    }

    void delete(ByteString key, Consumer<ResponseHeader> then) {
        DeleteRangeRequest request = DeleteRangeRequest.newBuilder().setKey(key).build();
        var unused = node.connection()
                .call(
                        caller,
                        node.writer().deleteRange(request),
                        handler(ReplyReader::deleteRange, response -> then.accept(response.getHeader()), failure));
    }

    /** Uses the client's lease, or without one grants a lease that is never renewed. */
    void lease(long wanted, Consumer<Long> then) {
        if (wanted != 0) {
            then.accept(wanted);
            return;
        }
        var unused = node.connection()
                .call(
                        caller,
                        node.writer().leaseGrant(0, ORPHAN_TTL_SECONDS),
                        handler(LeaseReader::grant, granted -> then.accept(granted.getID()), failure));
    }

    private <R> ReplyHandler handler(
            BiFunction<ReplyReader, MessageSequence, R> read, Consumer<R> then, Consumer<Status> otherwise) {
        return new ReplyHandler() {
            @Override
            public void onReply(MessageSequence reply) {
                if (!isOver) {
                    then.accept(read.apply(node.reader(), reply));
                }
            }

            @Override
            public void onFailure(Status status) {
                if (!isOver) {
                    otherwise.accept(status);
                }
            }
        };
    }

    // ---- the queue under a name

    /** Puts the key if it is absent. The response holds the existing pair, if any, and the first key of the queue. */
    static TxnRequest enqueue(ByteString prefix, ByteString key, ByteString value, long lease) {
        RequestOp first = RequestOp.newBuilder()
                .setRequestRange(edge(prefix, RangeRequest.SortOrder.ASCEND))
                .build();
        return TxnRequest.newBuilder()
                .addCompare(isCreatedAt(key, 0))
                .addSuccess(RequestOp.newBuilder()
                        .setRequestPut(PutRequest.newBuilder()
                                .setKey(key)
                                .setValue(value)
                                .setLease(lease)))
                .addSuccess(first)
                .addFailure(RequestOp.newBuilder()
                        .setRequestRange(RangeRequest.newBuilder().setKey(key)))
                .addFailure(first)
                .build();
    }

    /** Deletes a key from the queue, unless it was created again since. */
    static TxnRequest leave(ByteString key, long createRevision) {
        return TxnRequest.newBuilder()
                .addCompare(isCreatedAt(key, createRevision))
                .addSuccess(RequestOp.newBuilder()
                        .setRequestDeleteRange(DeleteRangeRequest.newBuilder().setKey(key)))
                .build();
    }

    static Compare isCreatedAt(ByteString key, long revision) {
        return Compare.newBuilder()
                .setKey(key)
                .setTarget(Compare.CompareTarget.CREATE)
                .setResult(Compare.CompareResult.EQUAL)
                .setCreateRevision(revision)
                .build();
    }

    /** Reads the oldest or the newest key of the queue. */
    static RangeRequest.Builder edge(ByteString prefix, RangeRequest.SortOrder order) {
        return RangeRequest.newBuilder()
                .setKey(prefix)
                .setRangeEnd(Prefixes.end(prefix))
                .setSortTarget(RangeRequest.SortTarget.CREATE)
                .setSortOrder(order)
                .setLimit(1);
    }

    /** Runs {@code then} when no older key remains in the queue. */
    void awaitTurn(ByteString prefix, long createRevision, Runnable then) {
        RangeRequest before = edge(prefix, RangeRequest.SortOrder.DESCEND)
                .setMaxCreateRevision(createRevision - 1)
                .build();
        range(before, response -> {
            if (response.getKvsCount() == 0) {
                then.run();
            } else {
                long from = response.getHeader().getRevision() + 1;
                awaitDeletion(response.getKvs(0).getKey(), from, () -> awaitTurn(prefix, createRevision, then));
            }
        });
    }

    /** {@code then} reads the queue again, so it also serves to repeat a wait that has failed. */
    private void awaitDeletion(ByteString key, long fromRevision, Runnable then) {
        wait = new KeyWait(node, caller, holder, repeating(then));
        wait.start(key, ByteString.EMPTY, fromRevision, event -> {
            if (event.isDeletion()) {
                wait.close();
                then.run();
            }
        });
    }

    /** Ends the watch that {@link #changes} started. */
    void stopWaiting() {
        wait.close();
    }

    /** Pauses the watch of {@link #changes}. The events of the last frame are still delivered. */
    void pause() {
        wait.pause();
    }

    void unpause() {
        if (wait != null) {
            wait.unpause();
        }
    }

    /** Watches a key or prefix from a revision on, replacing any earlier watch. */
    void changes(ByteString key, ByteString rangeEnd, long fromRevision, Consumer<KeyWait.Change> then) {
        if (wait != null) {
            wait.close();
        }
        wait = new KeyWait(node, caller, holder, failure);
        wait.start(key, rangeEnd, fromRevision, then);
    }
}
