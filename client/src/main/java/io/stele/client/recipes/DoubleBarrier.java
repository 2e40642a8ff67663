package io.stele.client.recipes;

import io.stele.client.Bytes;
import io.stele.client.ClientView;
import io.stele.client.Compare;
import io.stele.client.GetOptions;
import io.stele.client.GetResult;
import io.stele.client.KeyValue;
import io.stele.client.Op;
import io.stele.client.TxnResult;
import io.stele.client.WatchOptions;
import io.stele.protocol.codec.CompareResult;
import io.stele.protocol.codec.SortOrder;
import io.stele.protocol.codec.SortTarget;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * Lets a fixed number of participants start together and finish together.
 *
 * <p>Each participant owns the key {@code NAME/waiters/LEASE} on its session's lease, so one that dies does not block
 * the others from leaving. The last to enter writes {@code NAME/ready}, whose revision identifies the round. On
 * leaving, participants wait for the oldest, which waits for the youngest; only the last departure wakes them all.
 */
public final class DoubleBarrier {
    private static final WatchOptions PUTS = WatchOptions.DEFAULT.withoutDeletions();

    private final ClientView client;
    private final LeaseSession session;
    private final Bytes prefix;
    private final Bytes own;
    private final Bytes ready;
    private final int count;

    /** Creates this session's handle on a barrier for {@code count} participants. */
    public DoubleBarrier(LeaseSession session, String name, int count) {
        if (count < 1) {
            throw new IllegalArgumentException("count must be at least 1, not " + count);
        }
        this.client = session.client();
        this.session = session;
        this.count = count;
        prefix = Bytes.of(name + "/waiters/");
        own = WaitQueue.keyOf(prefix, session.leaseId());
        ready = Bytes.of(name + "/ready");
    }

    /**
     * Completes when all participants have entered. Fails with {@link RecipeException.Reason#TOO_MANY} if the barrier
     * is full, or {@link RecipeException.Reason#SESSION_EXPIRED} if the lease ended first. Cancel the future to
     * withdraw.
     */
    public CompletableFuture<Void> enter() {
        return start(attempt -> attempt.own(session.claims.share(client, own, Bytes.EMPTY))
                .thenCompose(claim -> awaitAll(attempt, claim)));
    }

    private CompletableFuture<Void> start(Acquisition.Steps<Void> steps) {
        return Acquisition.of(client, Acquisition.NO_RETRY, steps)
                .during(session)
                .start();
    }

    private CompletableFuture<Void> awaitAll(Attempt attempt, Claim claim) {
        return waiters(claim.revision() - 1).thenCompose(found -> {
            int before = found.pairs().size();
            if (before >= count) {
                throw new RecipeException(RecipeException.Reason.TOO_MANY);
            }
            attempt.requireActive();
            return before == count - 1 ? open(claim) : awaitOpening(attempt, claim);
        });
    }

    private CompletableFuture<Void> awaitOpening(Attempt attempt, Claim claim) {
        return whileOwned(claim, Op.get(ready)).thenCompose(result -> {
            KeyValue opened = result.get(0).first();
            WatchOptions puts = PUTS.withStartRevision(result.header().revision() + 1);
            return opened != null && opened.modRevision() > claim.revision()
                    ? CompletableFuture.completedFuture(null)
                    : attempt.await(() -> KeyEvents.first(client, ready, puts))
                            .thenCompose(woken -> awaitOpening(attempt, claim));
        });
    }

    private CompletableFuture<Void> open(Claim claim) {
        // A second copy must not begin another round.
        List<Compare> isClosed = List.of(Compare.modRevision(ready, CompareResult.LESS, claim.revision()));
        return whileOwned(claim, Op.txn(isClosed, List.of(Op.put(ready, Bytes.EMPTY)), List.of()))
                .thenAccept(opened -> {});
    }

    private CompletableFuture<TxnResult> whileOwned(Claim claim, Op op) {
        return FencedWrite.commit(client, new Op.Txn(List.of(claim.isOwned()), List.of(op), List.of()))
                .thenApply(result -> {
                    if (!result.succeeded()) {
                        throw claim.onKeyGone();
                    }
                    return result;
                });
    }

    /** Completes when every participant has called this method or lost its session. */
    public CompletableFuture<Void> leave() {
        return start(attempt -> client.kv().get(ready).thenCompose(found -> {
            KeyValue opened = found.first();
            return opened == null ? depart(attempt) : leave(attempt, opened.modRevision());
        }));
    }

    private CompletableFuture<Void> leave(Attempt attempt, long round) {
        return waiters(round - 1).thenCompose(found -> {
            List<KeyValue> waiters = found.pairs();
            boolean isOldest = !waiters.isEmpty() && waiters.get(0).key().equals(own);
            if (waiters.size() == (isOldest ? 1 : 0)) {
                return depart(attempt).thenCompose(left -> close(round));
            }
            Bytes awaited = waiters.get(isOldest ? waiters.size() - 1 : 0).key();
            long next = found.header().revision() + 1;
            return (isOldest ? CompletableFuture.<Void>completedFuture(null) : depart(attempt))
                    .thenCompose(left -> attempt.await(() -> KeyEvents.deletion(client, awaited, next)))
                    .thenCompose(gone -> leave(attempt, round));
        });
    }

    /** A call that was given up must not remove the key of the session's next round. */
    private CompletableFuture<Void> depart(Attempt attempt) {
        attempt.requireActive();
        return session.claims.remove(own);
    }

    /** Deletes this round's ready key, but not a later round's. */
    private CompletableFuture<Void> close(long round) {
        List<Compare> isSame = List.of(Compare.modRevision(ready, CompareResult.EQUAL, round));
        return FencedWrite.commit(client, new Op.Txn(isSame, List.of(Op.delete(ready)), List.of()))
                .thenAccept(closed -> {});
    }

    /** The waiters created up to this revision, oldest first. */
    private CompletableFuture<GetResult> waiters(long createdMax) {
        GetOptions options = GetOptions.DEFAULT
                .withPrefix()
                .withSort(SortTarget.CREATE, SortOrder.ASCEND)
                .withCreateRevisions(0, createdMax)
                .withKeysOnly();
        return client.kv().get(prefix, options);
    }
}
