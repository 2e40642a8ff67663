package io.stele.client.recipes;

import io.stele.client.Bytes;
import io.stele.client.ClientView;
import io.stele.client.Compare;
import io.stele.client.GetOptions;
import io.stele.client.GetResult;
import io.stele.client.KeyValue;
import io.stele.client.Op;
import io.stele.client.WatchOptions;
import io.stele.transport.codec.CompareResult;
import io.stele.transport.codec.SortOrder;
import io.stele.transport.codec.SortTarget;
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
    private final WaitQueue queue;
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
        queue = new WaitQueue(client, Bytes.of(name + "/waiters/"));
        ready = Bytes.of(name + "/ready");
    }

    /**
     * Completes when all participants have entered. Fails with {@link RecipeException.Reason#TOO_MANY} if the barrier
     * is full, or {@link RecipeException.Reason#SESSION_EXPIRED} if the lease ended first. Cancel the future to
     * withdraw.
     */
    public CompletableFuture<Void> enter() {
        WaitQueue own = new WaitQueue(client, queue.prefix());
        return own.contend(session, queue.keyOf(session), Bytes.EMPTY, place -> awaitAll(own, place));
    }

    private CompletableFuture<Void> awaitAll(WaitQueue own, WaitQueue.Place place) {
        return waiters(0).thenCompose(found -> {
            int before = (int) found.pairs().stream()
                    .filter(pair -> pair.createRevision() < place.revision())
                    .count();
            if (before >= count) {
                return KeyRemovals.delete(session, place.key()).thenAccept(left -> {
                    throw new RecipeException(RecipeException.Reason.TOO_MANY);
                });
            }
            return before == count - 1 ? open(place) : awaitOpening(own, place, place.revision() + 1);
        });
    }

    /** Reads the key after each wake-up, because a compaction also ends the wait. */
    private CompletableFuture<Void> awaitOpening(WaitQueue own, WaitQueue.Place place, long revision) {
        return own.untilStopped(WaitQueue.awaitEvent(client, ready, PUTS.withStartRevision(revision)))
                .thenCompose(woken -> queue.verify(place))
                .thenCompose(there -> client.kv().get(ready))
                .thenCompose(found -> {
                    KeyValue opened = found.first();
                    return opened != null && opened.modRevision() > place.revision()
                            ? CompletableFuture.completedFuture(null)
                            : awaitOpening(own, place, found.header().revision() + 1);
                });
    }

    private CompletableFuture<Void> open(WaitQueue.Place place) {
        return client.kv()
                .txn()
                .when(Compare.createRevision(place.key(), CompareResult.EQUAL, place.revision()))
                .then(Op.put(ready, Bytes.EMPTY))
                .commit()
                .thenAccept(result -> {
                    if (!result.succeeded()) {
                        throw new RecipeException(RecipeException.Reason.SESSION_EXPIRED);
                    }
                });
    }

    /** Completes when every participant has called this method or lost its session. */
    public CompletableFuture<Void> leave() {
        WaitQueue waits = new WaitQueue(client, queue.prefix());
        return session.whileLive(waits, client.kv().get(ready).thenCompose(found -> {
            KeyValue opened = found.first();
            return opened == null
                    ? KeyRemovals.delete(session, queue.keyOf(session)) // the barrier never opened
                    : leave(waits, opened.modRevision());
        }));
    }

    private CompletableFuture<Void> leave(WaitQueue waits, long round) {
        return waiters(round - 1).thenCompose(found -> {
            List<KeyValue> waiters = found.pairs();
            Bytes own = queue.keyOf(session);
            if (waiters.isEmpty()) { // that round is over; this session may already wait for the next
                return KeyRemovals.delete(session, own).thenCompose(left -> close(round));
            }
            Bytes oldest = waiters.get(0).key();
            Bytes youngest = waiters.get(waiters.size() - 1).key();
            long next = found.header().revision() + 1;
            if (!oldest.equals(own)) {
                return KeyRemovals.delete(session, own)
                        .thenCompose(left -> waits.untilStopped(WaitQueue.awaitDeletion(client, oldest, next)))
                        .thenCompose(gone -> leave(waits, round));
            }
            return waiters.size() == 1
                    ? KeyRemovals.delete(session, own).thenCompose(left -> close(round))
                    : waits.untilStopped(WaitQueue.awaitDeletion(client, youngest, next))
                            .thenCompose(gone -> leave(waits, round));
        });
    }

    /** Deletes this round's ready key, but not a later round's. */
    private CompletableFuture<Void> close(long round) {
        return client.kv()
                .txn()
                .when(Compare.modRevision(ready, CompareResult.EQUAL, round))
                .then(Op.delete(ready))
                .commit()
                .thenAccept(closed -> {});
    }

    /** The waiters created up to this revision, or all for 0, oldest first. */
    private CompletableFuture<GetResult> waiters(long createdMax) {
        GetOptions options = GetOptions.DEFAULT
                .withPrefix()
                .withSort(SortTarget.CREATE, SortOrder.ASCEND)
                .withCreateRevisions(0, createdMax)
                .withKeysOnly();
        return client.kv().get(queue.prefix(), options);
    }
}
