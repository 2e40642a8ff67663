package io.stele.gateway.service;

import com.google.protobuf.ByteString;
import io.grpc.Status;
import io.stele.gateway.call.ResponseSink;
import io.stele.gateway.etcdserverpb.Compare;
import io.stele.gateway.etcdserverpb.RangeRequest;
import io.stele.gateway.etcdserverpb.RequestOp;
import io.stele.gateway.etcdserverpb.ResponseHeader;
import io.stele.gateway.etcdserverpb.TxnRequest;
import io.stele.gateway.etcdserverpb.TxnResponse;
import io.stele.gateway.node.NodeCalls;
import io.stele.gateway.node.Statuses;
import io.stele.protocol.ApiError;
import io.stele.protocol.ErrorTexts;
import java.util.function.Consumer;

/**
 * The key of one {@code Lock} or {@code Campaign} call in its queue. A key that stays after its call has failed would
 * become the holder without the client's knowledge. So once the key may exist, the call outlasts every failure that can
 * pass, such as a lost leader or a replica that is behind, and reports any other only after it has deleted the key.
 *
 * <p>The key of a cancelled call is deleted later, unless it has become the first: its client may have repeated the
 * call elsewhere, and hold the lock.
 */
final class Waiter {
    private final NodeCalls node;
    private final ResponseSink<?> call;
    private final Recipe recipe;
    private final ByteString name;
    private ByteString key;
    private long lease;
    private long createRevision;
    private boolean isFirst;
    private boolean mayExist;

    Waiter(NodeCalls node, ResponseSink<?> call, ByteString name) {
        this.node = node;
        this.call = call;
        this.name = name;
        recipe = new Recipe(node, call, call::fail);
        call.onCancel(recipe::abandon);
    }

    /** Puts the key unless it exists, and passes on the response to {@link Recipe#enqueue}. */
    void enqueue(long wantedLease, ByteString value, Consumer<TxnResponse> then) {
        recipe.repeatAfter(status -> {
            ApiError error = ErrorTexts.etcdError(status.getDescription());
            mayExist |= error != null && error.leavesOutcomeOpen();
            return mayExist && mayPass(status);
        });
        recipe.lease(wantedLease, granted -> {
            lease = granted;
            key = Prefixes.place(name, lease);
            recipe.txn(Recipe.enqueue(Prefixes.queue(name), key, value, lease), placed -> {
                createRevision = placed.getSucceeded()
                        ? placed.getHeader().getRevision()
                        : placed.getResponses(0).getResponseRange().getKvs(0).getCreateRevision();
                isFirst = placed.getResponses(1).getResponseRange().getKvs(0).getCreateRevision() == createRevision;
                recipe.repeatAfter(Waiter::mayPass);
                then.accept(placed);
            });
        });
    }

    ByteString key() {
        return key;
    }

    long lease() {
        return lease;
    }

    long createRevision() {
        return createRevision;
    }

    /** Runs a transaction for the key, which is in the queue. */
    void txn(TxnRequest request, Consumer<TxnResponse> then) {
        recipe.onFailure(status -> withdraw(status, () -> txn(request, then)));
        recipe.txn(request, then);
    }

    /**
     * Runs {@code then} when the key is the first in the queue. Fails the call with {@code ifGone} if the key has been
     * deleted by then, as at the end of its lease.
     */
    void awaitTurn(ResponseHeader placed, Status ifGone, Consumer<ResponseHeader> then) {
        if (isFirst) {
            then.accept(placed);
            return;
        }
        // From here on, a cancellation deletes the key. Earlier, that key might have been the holder's.
        call.onCancel(() -> {
            recipe.abandon();
            leave(Recipe.leave(key, createRevision));
        });
        recipe.onFailure(status -> withdraw(status, () -> awaitTurn(placed, ifGone, then)));
        RangeRequest own = RangeRequest.newBuilder().setKey(key).build();
        recipe.awaitTurn(
                Prefixes.queue(name),
                createRevision,
                () -> recipe.range(own, found -> {
                    if (found.getKvsCount() > 0 && found.getKvs(0).getCreateRevision() == createRevision) {
                        then.accept(found.getHeader());
                    } else {
                        call.fail(ifGone);
                    }
                }));
    }

    /** Deletes the key and then fails the call. While the key cannot be deleted, the call goes on instead. */
    private void withdraw(Status why, Runnable goOn) {
        Consumer<Status> otherwise = status -> {
            if (mayPass(status)) {
                recipe.later(goOn);
            } else {
                call.fail(why);
            }
        };
        new Recipe(node, call, otherwise).txn(Recipe.leave(key, createRevision), done -> call.fail(why));
    }

    /** Deletes the key of a cancelled call. If the cluster refuses that for good, the key ends with its lease. */
    private void leave(TxnRequest deletion) {
        Recipe attempt = new Recipe(node, call, status -> {});
        attempt.onFailure(status -> {
            if (mayPass(status)) {
                attempt.later(() -> leave(leaveUnlessFirst()));
            }
        });
        attempt.txn(deletion, done -> {});
    }

    /** By now the client may have repeated its call through another member, and may hold the lock. */
    private TxnRequest leaveUnlessFirst() {
        ByteString prefix = Prefixes.queue(name);
        return TxnRequest.newBuilder()
                .addCompare(Compare.newBuilder()
                        .setKey(prefix)
                        .setRangeEnd(Prefixes.end(prefix))
                        .setTarget(Compare.CompareTarget.CREATE)
                        .setResult(Compare.CompareResult.GREATER)
                        .setCreateRevision(createRevision - 1))
                .addFailure(RequestOp.newBuilder().setRequestTxn(Recipe.leave(key, createRevision)))
                .build();
    }

    private static boolean mayPass(Status status) {
        return switch (status.getCode()) {
            case UNAVAILABLE -> !Statuses.is(status, ApiError.STOPPED);
            case DEADLINE_EXCEEDED, DATA_LOSS -> true;
            default -> Statuses.is(status, ApiError.COMPACTED) || Statuses.is(status, ApiError.TOO_MANY_REQUESTS);
        };
    }
}
