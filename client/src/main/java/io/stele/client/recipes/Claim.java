package io.stele.client.recipes;

import io.stele.client.Bytes;
import io.stele.client.ClientView;
import io.stele.client.Compare;
import io.stele.client.GetOptions;
import io.stele.client.KeyValue;
import io.stele.client.Op;
import io.stele.client.PutOptions;
import io.stele.client.TxnResult;
import io.stele.client.internal.Initializer;
import io.stele.protocol.codec.CompareResult;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * The ownership of one key, from its creation to its deletion. Every recipe that owns a key does it through a claim.
 *
 * <p>A request that has timed out may still be applied at any later time. So each write of a claim is guarded, by means
 * that etcd has too:
 *
 * <pre>
 *   write     is applied only if                         and is made void by
 *   create    the claim's own lease exists               revoking that lease, which nothing else uses
 *   update    the key has the claim's create revision,   a later update, or the deletion
 *             and the mod revision that the claim saw
 *   delete    the key has the claim's create revision    the deletion
 * </pre>
 *
 * <p>So each write can be sent again when its connection breaks: see {@link GuardedWrite}.
 *
 * <p>A key that belongs on a session's lease, or on none, is moved there by its first update. The own lease is then
 * revoked. A claim watches its key and its lease, and is lost when either goes. It has one holder.
 */
final class Claim {
    private static final long REREAD_NS = TimeUnit.MILLISECONDS.toNanos(200);
    static final String RELEASED = "the key was released";
    private static final String DELETED = "the key was deleted";

    /** The key or its lease has gone. A new claim may succeed. */
    static final class LostException extends RuntimeException {
        private static final long serialVersionUID = 1L;

        LostException(String why) {
            super(why, null, false, false);
        }
    }

    /** Completes when the key exists on its final lease, and fails if the claim ends first. */
    final CompletableFuture<Void> placed = new CompletableFuture<>();

    /** Completes when the claim is released, its key is gone, and none of its writes can be applied any more. */
    final CompletableFuture<Void> over = new CompletableFuture<>();

    /** Completes with the reason if the claim ends other than by {@link #release}. */
    final CompletableFuture<String> lost = new CompletableFuture<>();

    /** Completes at the same time, with the failure for a call that still waits. */
    final CompletableFuture<Throwable> lossCause = new CompletableFuture<>();

    private final ClaimRequest request;
    private final ClientView client;
    private final CompletableFuture<Void> ended = new CompletableFuture<>();
    private final AtomicReference<CompletableFuture<?>> lastUpdate = new AtomicReference<>(placed);

    private final AtomicBoolean isLeaseRevoked = new AtomicBoolean();
    private final CompletableFuture<Void> leaseRevoked = new CompletableFuture<>();

    // Guarded by this:
    private @Nullable CompletableFuture<LeaseSession> grant;
    private @Nullable CompletableFuture<Boolean> released;
    private @Nullable Settlement settlement;
    private boolean isClosed;
    private @Nullable String whyEnded;
    private @Nullable Throwable endCause;

    // Written under the lock:
    private volatile @Nullable LeaseSession ownLease;
    private volatile long revision;
    private volatile boolean hasEnded;

    private volatile Bytes key;
    private volatile long modRevision;
    private volatile @Nullable Bytes value;
    private volatile boolean isKeyGone;
    private volatile boolean isCreationRepeated;
    private volatile boolean isRemovalSent;

    Claim(ClaimRequest request) {
        this.request = request;
        client = request.client();
    }

    static Claim start(ClaimRequest request) {
        Claim claim = new Claim(request);
        claim.place();
        return claim;
    }

    ClientView client() {
        return client;
    }

    Bytes key() {
        return key;
    }

    /** The key's create revision: its identity, its place in a queue, and the fencing token. */
    long revision() {
        return revision;
    }

    long modRevision() {
        return modRevision;
    }

    /** The key's value, or null while the outcome of an update is unknown. */
    @Nullable
    Bytes value() {
        return value;
    }

    /** The lease that the key is on once it is placed; null for a key without one. */
    @Nullable
    LeaseSession lease() {
        return request.isOnOwnLease() ? ownLease : request.session();
    }

    Compare isOwned() {
        return Compare.createRevision(key, CompareResult.EQUAL, revision);
    }

    boolean isValid() {
        return !hasEnded && Objects.requireNonNull(lease()).isLive();
    }

    /** Why the claim has ended, or the given text if it has not. */
    synchronized String whyEnded(String otherwise) {
        return hasEnded ? Objects.requireNonNull(whyEnded) : otherwise;
    }

    boolean hasEnded() {
        return hasEnded;
    }

    // ---- placing the key

    void place() {
        var unused = request.after()
                .thenCompose(now -> grantLease())
                .thenCompose(this::create)
                .thenCompose(created -> move())
                .whenComplete((done, failure) -> {
                    if (failure == null) {
                        watchKey(modRevision + 1);
                        placed.complete(null);
                    } else {
                        fail(failure);
                    }
                });
    }

    private CompletableFuture<LeaseSession> grantLease() {
        requireActive();
        CompletableFuture<LeaseSession> granted = request.isOnOwnLease() && request.session() != null
                ? CompletableFuture.completedFuture(request.session())
                : LeaseSession.open(client, request.ttl());
        synchronized (this) {
            grant = granted;
        }
        if (hasEnded) {
            granted.cancel(false);
        }
        return granted;
    }

    private void requireActive() {
        if (hasEnded) {
            throw new CancellationException();
        }
    }

    private CompletableFuture<Void> create(LeaseSession lease) {

        synchronized (this) {
            ownLease = hasEnded ? null : lease;
        }
        if (ownLease == null) {
            lease.close();
            throw new CancellationException();
        }
        var unused = lease.lost().thenAccept(why -> {
            if (request.isOnOwnLease() || !placed.isDone()) {
                end(why, new LostException(why));
            }
        });
        return onLease(request.creation().create(lease.leaseId()), false).thenAccept(this::onCreated);
    }

    @Initializer
    private void onCreated(Creation.Created created) {
        KeyValue pair = created.pair();
        if (pair == null || pair.lease() != Objects.requireNonNull(ownLease).leaseId()) {
            throw request.refusal().get();
        }
        isCreationRepeated = created.isRepeated();
        key = pair.key();
        modRevision = pair.modRevision();
        value = request.value();
        synchronized (this) {
            requireActive();
            revision = pair.createRevision();
        }
    }

    private CompletableFuture<Void> move() {
        return request.isOnOwnLease()
                ? CompletableFuture.completedFuture(null)
                : put(request.value()).thenCompose(moved -> revokeOwnLease());
    }

    // ---- updating it

    /** Replaces the value, after all earlier updates. Returns the revision, or fails with {@link LostException}. */
    CompletableFuture<Long> update(Bytes newValue) {
        CompletableFuture<Void> done = new CompletableFuture<>();
        CompletableFuture<Long> written =
                lastUpdate.getAndSet(done).handle((ok, failure) -> newValue).thenCompose(this::put);
        var unused = written.whenComplete((at, failure) -> done.complete(null));
        return written.copy();
    }

    private CompletableFuture<Long> put(Bytes newValue) {
        if (hasEnded) {
            throw endCause();
        }
        value = null;
        long leaseId = lease() == null ? 0 : lease().leaseId();
        Op.Txn txn = new Op.Txn(
                List.of(isOwned(), Compare.modRevision(key, CompareResult.EQUAL, modRevision)),
                List.of(Op.put(key, newValue, PutOptions.DEFAULT.withLease(leaseId))),
                List.of(Op.get(key)));
        CompletableFuture<TxnResult> sent = GuardedWrite.send(
                client,
                copy -> copy.kv().commit(txn),
                () -> client.kv()
                        .commit(new Op.Txn(List.of(), txn.failure(), List.of()))
                        .thenApply(read -> new TxnResult(read.header(), false, read.results())));
        return onLease(sent, request.session() != null).thenCompose(result -> {
            if (result.succeeded()) {
                modRevision = result.header().revision();
                value = newValue;
                return CompletableFuture.completedFuture(modRevision);
            }
            KeyValue pair = lastPair(result);
            if (pair == null || !isOwn(pair)) {
                throw onKeyGone();
            }
            modRevision = pair.modRevision();
            if (pair.lease() == leaseId && pair.value().equals(newValue)) { // as after an earlier copy
                value = newValue;
                return CompletableFuture.completedFuture(modRevision);
            }
            return put(newValue);
        });
    }

    private static <T> CompletableFuture<T> onLease(CompletableFuture<T> write, boolean isOnSession) {
        return write.exceptionallyCompose(failure -> {
            if (!Failures.isLeaseGone(failure)) {
                return CompletableFuture.failedFuture(failure);
            }
            throw isOnSession
                    ? new RecipeException(RecipeException.Reason.SESSION_EXPIRED)
                    : new LostException("lease expired or revoked");
        });
    }

    static @Nullable KeyValue lastPair(TxnResult result) {
        return result.get(result.results().size() - 1).first();
    }

    // ---- losing it

    private boolean isOwn(@Nullable KeyValue pair) {
        return pair != null && pair.createRevision() == revision;
    }

    /** Asks the cluster. False also if it does not answer. */
    CompletableFuture<Boolean> exists() {
        return client.kv()
                .get(key)
                .handle((found, failure) -> failure == null
                        && isOwn(found.first())
                        && !Objects.requireNonNull(ownLease).isOfOldCluster());
    }

    private void watchKey(long from) {
        if (hasEnded || lease() == null) {
            return;
        }
        CompletableFuture<Boolean> deleted = KeyEvents.deletion(client, key, from);
        var unusedEnd = ended.thenRun(() -> deleted.cancel(false));
        var unused = deleted.whenComplete((isCertain, failure) -> {
            if (failure != null) {
                fail(failure);
            } else if (isCertain) {
                var unusedLoss = onKeyGone();
            } else {
                rereadKey();
            }
        });
    }

    /** The revisions that the watch needed were compacted. */
    private void rereadKey() {
        var unused = client.kv().get(key, GetOptions.DEFAULT.withKeysOnly()).whenComplete((found, failure) -> {
            if (failure == null && isOwn(found.first())) {
                watchKey(found.header().revision() + 1);
            } else if (failure == null) {
                var unusedLoss = onKeyGone();
            } else if (Failures.isUnavailable(failure) && !hasEnded) {
                Internals.scheduler(client).after(REREAD_NS, this::rereadKey);
            } else {
                fail(failure);
            }
        });
    }

    /** The key could not be placed, or cannot be watched any more. */
    private void fail(Throwable failure) {
        end(Failures.message(failure), Failures.cause(failure));
    }

    /** Ends the claim and frees its lease, since there is no key left to protect. Returns the failure for waiters. */
    RuntimeException onKeyGone() {
        isKeyGone = true;
        end(DELETED, new LostException(DELETED));
        var unused = remove();
        return endCause();
    }

    private synchronized RuntimeException endCause() {
        return endCause instanceof RecipeException e ? e : new LostException(Objects.requireNonNull(whyEnded));
    }

    /** Tells the holder that the claim is lost. The key stays until it is released or its lease expires. */
    void end(String why, Throwable cause) {
        if (stop(why, cause)) {
            Internals.scheduler(client).complete(lossCause, cause);
            Internals.scheduler(client).complete(lost, why);
        }
    }

    /** Returns false if the claim had ended before. */
    private boolean stop(String why, Throwable cause) {
        synchronized (this) {
            if (hasEnded) {
                return false;
            }
            hasEnded = true;
            whyEnded = why;
            endCause = cause;
        }
        ended.complete(null);
        Internals.scheduler(client).fail(placed, cause);
        return true;
    }

    /** Ends the claim, and leaves its key to expire. Returns false if it has never had a lease, and so no key. */
    boolean orphan(String why) {
        end(why, new LostException(why));
        if (ownLease != null) {
            ownLease.stopRenewing();
        }
        return ownLease != null;
    }

    // ---- releasing it

    /** Gives up the key. Returns whether it still existed, as far as is known. May be repeated. */
    CompletableFuture<Boolean> release() {
        return release(null);
    }

    /** The settlement, unless it is null, replaces the deletion. */
    CompletableFuture<Boolean> release(@Nullable Settlement wanted) {
        synchronized (this) {
            if (isClosed && wanted != null && !wanted.equals(settlement)) { // the key was given up in another way
                return CompletableFuture.completedFuture(false);
            }
            settlement = isClosed ? settlement : wanted;
            isClosed = true;
        }
        return remove();
    }

    /**
     * Deletes the key, and voids the claim's writes. The result is that of the first request. If that fails, the claim
     * repeats it in the background.
     */
    private CompletableFuture<Boolean> remove() {
        stop(RELEASED, new LostException(RELEASED));
        CompletableFuture<Boolean> result = new CompletableFuture<>();
        CompletableFuture<Boolean> earlier;
        CompletableFuture<LeaseSession> granted;
        synchronized (this) {
            earlier = released;
            released = earlier == null ? result : earlier;
            granted = grant;
        }
        if (earlier != null) {
            return earlier.isCompletedExceptionally() && revision != 0 ? delete() : earlier.copy();
        }
        Internals.beforeClose(client, () -> {}, over);
        if (granted != null) {
            granted.cancel(false);
        }
        LeaseSession lease = ownLease;
        Cleanup<?> removal;
        if (lease == null) {
            removal = Cleanup.done(client, null);
        } else if (revision == 0) { // the creation was not answered, and the revocation undoes or rejects it
            isLeaseRevoked.set(true);
            removal = lease.revocation();
            leaseRevoked.complete(null);
        } else {
            lease.stopRenewing();
            removal = new Cleanup<>(client, this::delete, this::mayRetry);
        }
        var unusedOver = CompletableFuture.allOf(request.after(), removal.over)
                .thenCompose(removed -> revokeOwnLease())
                .thenRun(() -> over.complete(null));
        var unused = removal.first.whenComplete((existed, failure) ->
                Failures.settle(result, Boolean.TRUE.equals(existed), Failures.isLeaseGone(failure) ? null : failure));
        return result.copy();
    }

    /** Completes when no copy of the creation can bring the key back. */
    private CompletableFuture<Void> revokeOwnLease() {
        if (ownLease != null && isLeaseRevoked.compareAndSet(false, true)) {
            var unused = ownLease.revocation().over.thenRun(() -> leaseRevoked.complete(null));
        }
        return isCreationRepeated ? leaseRevoked : CompletableFuture.completedFuture(null);
    }

    /** A key that stayed on a live session would block its queue for as long as that lives. */
    private boolean mayRetry(Throwable failure) {
        return (Failures.isUnavailable(failure) && !isKeyGone)
                || (request.session() != null && request.session().isLive());
    }

    private CompletableFuture<Boolean> delete() {
        if (isKeyGone || Objects.requireNonNull(ownLease).isOfOldCluster()) {
            return CompletableFuture.completedFuture(false);
        }
        List<Compare> compares = new ArrayList<>(List.of(isOwned()));
        if (request.isOnOwnLease()) { // another process may have replaced the key, which keeps its create revision
            compares.add(Compare.lease(
                    key, CompareResult.EQUAL, Objects.requireNonNull(ownLease).leaseId()));
        }
        Settlement wanted;
        synchronized (this) {
            wanted = settlement;
        }
        if (wanted == null && isCreationRepeated && request.isOnOwnLease()) {
            return revokeIf(compares);
        }
        if (wanted == null || wanted.evidence() == null) {
            List<Op> ops = wanted == null ? List.of(Op.delete(key)) : wanted.ops();
            return GuardedWrite.commit(client, new Op.Txn(compares, ops, List.of()))
                    .thenApply(TxnResult::succeeded);
        }
        if (wanted.copy() == null) {
            return settle(compares, wanted.ops(), wanted.evidence());
        }
        List<Op> all = new ArrayList<>(wanted.ops());
        all.add(0, wanted.copy());
        boolean wasSent = isRemovalSent;
        return settle(compares, all, wanted.evidence()).exceptionallyCompose(failure -> {
            if (!Failures.isTooLarge(failure)) {
                return CompletableFuture.failedFuture(failure);
            }
            isRemovalSent = wasSent;
            return copyIf(compares, Objects.requireNonNull(wanted.copy()))
                    .thenCompose(copied -> settle(compares, wanted.ops(), Objects.requireNonNull(wanted.evidence())));
        });
    }

    /** Removes the key with its lease. After a deletion, a late copy of the creation could bring it back. */
    private CompletableFuture<Boolean> revokeIf(List<Compare> compares) {
        return GuardedWrite.commit(client, new Op.Txn(compares, List.of(Op.get(key)), List.of()))
                .thenCompose(owned -> owned.succeeded()
                        ? Objects.requireNonNull(ownLease).revocation().first.thenApply(revoked -> true)
                        : CompletableFuture.completedFuture(false));
    }

    /** A plain put is the shortest request that holds the value. It has no guard, so it may leave a second copy. */
    private CompletableFuture<Void> copyIf(List<Compare> compares, Op.Put put) {
        return client.kv()
                .commit(new Op.Txn(compares, List.of(), List.of()))
                .thenCompose(owned -> owned.succeeded()
                        ? client.kv().put(put.key(), put.value()).thenAccept(copied -> {})
                        : CompletableFuture.completedFuture(null));
    }

    private CompletableFuture<Boolean> settle(List<Compare> compares, List<Op> ops, Compare evidence) {
        Op.Txn txn = new Op.Txn(compares, ops, List.of(Op.txn(List.of(evidence), List.of(), List.of())));
        return GuardedWrite.send(client, copy -> {
            boolean isRepeated = isRemovalSent;
            isRemovalSent = true;
            return copy.kv().commit(txn).thenApply(result -> result.succeeded() || (isRepeated && wasSettled(result)));
        });
    }

    /** Once the lease may have expired, the evidence can also be the work of the key's next owner. */
    private boolean wasSettled(TxnResult refusal) {
        boolean hasEvidence = refusal.txn(0).succeeded();
        if (hasEvidence && Objects.requireNonNull(ownLease).remaining().isZero()) {
            isKeyGone = true;
            throw GuardedWrite.replyLost();
        }
        return hasEvidence;
    }
}
