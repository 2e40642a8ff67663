package io.stele.client.recipes;

import io.stele.client.Bytes;
import io.stele.client.ClientView;
import io.stele.client.Compare;
import io.stele.client.Compare.Relation;
import io.stele.client.KeyValue;
import io.stele.client.Op;
import io.stele.client.PutOptions;
import io.stele.client.TxnResult;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * An item from its reservation on, and the count of its attempts.
 *
 * <p>The reservation counts nothing, because its reply may come too late for the caller. A second write then raises the
 * item's version, so that a worker that dies at once has used an attempt. Once that write is sent, the caller gets the
 * item even without a reply. If it has cancelled the call meanwhile, the release raises the version of another key,
 * which is subtracted.
 */
final class ReservedItem {
    private static final PutOptions UNCHANGED =
            PutOptions.DEFAULT.withIgnoreValue().withIgnoreLease();

    /** How long an item is hidden after it could not be moved to the dead letters. */
    private static final long SET_ASIDE_SECONDS = 60;

    private static final System.Logger LOG = System.getLogger(WorkQueue.class.getName());

    /** As the reservation has found it. */
    final KeyValue item;

    final Claim claim;

    /** Includes this one. */
    final long attempts;

    private final QueueKeys keys;
    private final ClientView client;
    private volatile boolean isCounted;

    /** Whether a transaction is known to have acknowledged the item. Pending during its commit. */
    private volatile CompletableFuture<Boolean> committed = CompletableFuture.completedFuture(false);

    ReservedItem(QueueKeys keys, KeyValue item, long unseenCount, Claim claim) {
        this.keys = keys;
        this.item = item;
        this.claim = claim;
        client = keys.client;
        attempts = Math.max(1, item.version() - unseenCount);
    }

    Compare isStillReserved() {
        return Compare.modRevision(claim.key(), Relation.EQUAL, claim.revision());
    }

    /** Completes when the item is to be handed to the caller. If the write has failed, the release repeats it. */
    CompletableFuture<?> count(Attempt attempt) {
        attempt.requireActive();
        CompletableFuture<Boolean> answered = GuardedWrite.commit(client, counting())
                .handle((result, failure) -> {
                    isCounted = failure == null;
                    return isCounted;
                });
        return CompletableFuture.anyOf(answered, attempt.lastChance);
    }

    /** Takes effect at most once, and not after the reservation. */
    private Op.Txn counting() {
        return new Op.Txn(
                List.of(isStillReserved(), Compare.unchanged(item)),
                List.of(Op.put(item.key(), Bytes.EMPTY, UNCHANGED)),
                List.of());
    }

    /** Returns an item that no worker has seen. */
    CompletableFuture<Boolean> withdraw() {
        Op discount = Op.txn(
                List.of(Compare.modRevision(item.key(), Relation.GREATER, item.modRevision())),
                List.of(Op.put(keys.unseen(item), Bytes.EMPTY)),
                List.of());
        return claim.release(new Settlement(List.of(discount, Op.delete(claim.key())), null));
    }

    CompletableFuture<Boolean> release() {
        return isCounted ? claim.release() : leave(Op.delete(claim.key()), null);
    }

    /** Moves the reservation to a lease that is not renewed. */
    CompletableFuture<Boolean> hide(long seconds) {
        return hiding(seconds)
                .thenCompose(move -> leave(
                        move,
                        Compare.lease(move.key(), Relation.EQUAL, move.options().lease())));
    }

    private CompletableFuture<Op.Put> hiding(long seconds) {
        return GuardedWrite.send(client, copy -> copy.lease().grant(seconds))
                .thenApply(
                        timer -> new Op.Put(claim.key(), Bytes.EMPTY, PutOptions.DEFAULT.withLease(timer.leaseId())));
    }

    private CompletableFuture<Boolean> leave(Op last, @Nullable Compare evidence) {
        return claim.release(new Settlement(isCounted ? List.of(last) : List.of(counting(), last), evidence));
    }

    CompletableFuture<Boolean> acknowledge() {
        return committed.thenCompose(isDone -> isDone ? CompletableFuture.completedFuture(true) : remove(null));
    }

    void acknowledge(Stm stm) {
        stm.requireView(client);
        stm.require(isStillReserved());
        removal().forEach(stm::add);
        stm.onCommit(outcome -> {
            synchronized (this) {
                committed = committed.thenCombine(outcome, Boolean::logicalOr);
            }
            var unused = outcome.thenAccept(isDone -> {
                if (isDone) {
                    var unusedLoss = claim.onKeyGone();
                }
            });
        });
    }

    /** The claim takes a transaction's deletion of its key for a loss, and may see it before the reply arrives. */
    CompletableFuture<String> lost() {
        return claim.lost.thenCompose(why -> committed.thenCompose(
                isDone -> isDone ? new CompletableFuture<String>() : CompletableFuture.completedFuture(why)));
    }

    CompletableFuture<Boolean> deadLetter() {
        return remove(new Op.Put(keys.deadLetter(item), item.value(), PutOptions.DEFAULT));
    }

    private CompletableFuture<Boolean> remove(Op.@Nullable Put copy) {
        return claim.release(new Settlement(removal(), Compare.absent(item.key()), copy));
    }

    private List<Op> removal() {
        return List.of(Op.delete(claim.key()), Op.delete(item.key()), Op.delete(keys.unseen(item)));
    }

    /** Gets an item without further attempts out of the way, even if the cluster refuses it as a dead letter. */
    CompletableFuture<Boolean> discard() {
        return deadLetter().exceptionallyCompose(failure -> {
            if (Failures.isUnavailable(failure) || client.isClosed()) {
                return CompletableFuture.failedFuture(failure);
            }
            LOG.log(
                    System.Logger.Level.WARNING,
                    "cannot move the queue item {0} to the dead letters; hiding it for {1} s: {2}",
                    item.key(),
                    SET_ASIDE_SECONDS,
                    Failures.message(failure));
            Compare isOwnOrGone = Compare.modRevision(claim.key(), Relation.LESS, claim.revision() + 1);
            return hiding(SET_ASIDE_SECONDS)
                    .thenCompose(move ->
                            client.kv().txn().when(isOwnOrGone).then(move).commit())
                    .thenApply(TxnResult::succeeded);
        });
    }
}
