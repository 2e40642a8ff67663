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
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Lets a fixed number of participants start together and finish together.
 *
 * <p>Each object is one participant. It owns a key under {@code NAME/waiters/} on its session's lease, so one that dies
 * does not block the others from leaving. The last to enter writes {@code NAME/ready}, whose revision identifies the
 * round. On leaving, participants wait for the oldest, which waits for the youngest; only the last departure wakes them
 * all.
 */
public final class DoubleBarrier {
    private static final WatchOptions PUTS = WatchOptions.DEFAULT.withoutDeletions();

    private final ClientView client;
    private final LeaseSession session;
    private final Bytes prefix;
    private final Bytes ready;
    private final int count;

    /** The latest call of {@link #enter}, and its key; null before the first. */
    private @Nullable CompletableFuture<Void> entry;

    private volatile @Nullable Claim entered;

    /** Creates one of the {@code count} participants of a barrier. */
    public DoubleBarrier(LeaseSession session, String name, int count) {
        if (count < 1) {
            throw new IllegalArgumentException("count must be at least 1, not " + count);
        }
        this.client = session.client();
        this.session = session;
        this.count = count;
        prefix = Bytes.of(name + "/waiters/");
        ready = Bytes.of(name + "/ready");
    }

    /**
     * Completes when all participants have entered. Fails with {@link RecipeException.Reason#TOO_MANY} if the barrier
     * is full, or {@link RecipeException.Reason#SESSION_EXPIRED} if the lease ended first. Cancel the future to
     * withdraw.
     *
     * @throws IllegalStateException if this participant has entered, or waits to, and has not left
     */
    public CompletableFuture<@Nullable Void> enter() {
        Acquisition<Void> call = Acquisition.of(client, Acquisition.NO_RETRY, attempt -> {
            entered = session.claims.startAfterWithdrawals(attempt, prefix);
            return attempt.own(entered).thenCompose(claim -> awaitAll(attempt, claim));
        });
        synchronized (this) {
            if (entry != null
                    && !entry.isCompletedExceptionally()
                    && (!entry.isDone() || !Objects.requireNonNull(entered).hasEnded())) {
                throw new IllegalStateException("this participant is already in " + prefix
                        + "; leave first, or give each participant a DoubleBarrier of its own");
            }
            entry = call.result;
        }
        return call.during(session).start();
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
        return GuardedWrite.commit(client, new Op.Txn(List.of(claim.isOwned()), List.of(op), List.of()))
                .thenApply(result -> {
                    if (!result.succeeded()) {
                        throw claim.onKeyGone();
                    }
                    return result;
                });
    }

    /**
     * Completes when every participant has called this method or lost its session. An object that has never entered
     * leaves for the session's oldest participant.
     */
    public CompletableFuture<@Nullable Void> leave() {
        Claim own = entered != null ? entered : session.claims.firstActive(prefix);
        Acquisition.Steps<Void> steps = attempt -> client.kv().get(ready).thenCompose(found -> {
            KeyValue opened = found.first();
            return opened == null ? depart(own) : leave(attempt, own, opened.modRevision());
        });
        return Acquisition.ofNothing(client, steps).during(session).start();
    }

    private CompletableFuture<Void> leave(Attempt attempt, @Nullable Claim own, long round) {
        return waiters(round - 1).thenCompose(found -> {
            attempt.requireActive();
            List<KeyValue> waiters = found.pairs();
            boolean isOldest =
                    own != null && !waiters.isEmpty() && waiters.get(0).key().equals(own.key());
            if (waiters.size() == (isOldest ? 1 : 0)) {
                return depart(own).thenCompose(left -> close(round));
            }
            Bytes awaited = waiters.get(isOldest ? waiters.size() - 1 : 0).key();
            long next = found.header().revision() + 1;
            return (isOldest ? CompletableFuture.<Void>completedFuture(null) : depart(own))
                    .thenCompose(left -> attempt.await(() -> KeyEvents.deletion(client, awaited, next)))
                    .thenCompose(gone -> leave(attempt, own, round));
        });
    }

    private static CompletableFuture<Void> depart(@Nullable Claim own) {
        if (own == null) {
            return CompletableFuture.completedFuture(null);
        }
        own.end(Claim.RELEASED, new RecipeException(RecipeException.Reason.WITHDRAWN));
        return own.release().thenAccept(existed -> {});
    }

    /** Deletes this round's ready key, but not a later round's. */
    private CompletableFuture<Void> close(long round) {
        List<Compare> isSame = List.of(Compare.modRevision(ready, CompareResult.EQUAL, round));
        return GuardedWrite.commit(client, new Op.Txn(isSame, List.of(Op.delete(ready)), List.of()))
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
