package io.stele.client.recipes;

import io.stele.client.Bytes;
import io.stele.client.ClientView;
import io.stele.client.Compare;
import io.stele.client.DeleteOptions;
import io.stele.client.KeyValue;
import io.stele.client.Op;
import io.stele.client.TxnResult;
import io.stele.client.internal.ConflictBackoff;
import io.stele.client.recipes.QueueKeys.Head;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/**
 * Removes the items of a {@link WorkQueue}. After a collision, a transaction names several items and deletes the first
 * that is left. It writes no ticket, because a consumer of release 0.4.0 would take that for an item.
 *
 * <p>Idle consumers would all race for each new item. So one that has lost a race leaves new items to the others for a
 * random time. Its limit grows with each loss and shrinks with each win, which holds the losses per win constant.
 */
final class QueueTaker {
    /** Half of the operations that a server allows in a transaction by default. */
    private static final int CANDIDATES_MAX = 64;

    private static final System.Logger LOG = System.getLogger(WorkQueue.class.getName());

    private final QueueKeys keys;
    private final ClientView client;

    /** Of this object's calls for which there is no item, one waits in the cluster. */
    private final Turns idle;

    /** Keeps this object's calls from using up each other's candidates. */
    private final Turns removals;

    private final AtomicInteger candidateCount = new AtomicInteger(1);
    private final AtomicLong backoffNs = new AtomicLong();
    private volatile int candidateLimit = CANDIDATES_MAX;

    /** The item is null if none was removed. */
    private record Round(Head head, KeyValue item) {}

    QueueTaker(QueueKeys keys) {
        this.keys = keys;
        client = keys.client;
        idle = new Turns(Internals.scheduler(client), 1);
        removals = new Turns(Internals.scheduler(client), CANDIDATES_MAX / 2);
    }

    static boolean mayRetry(Throwable failure) {
        return Failures.isUnavailable(failure) && !Failures.isOutcomeUnknown(failure);
    }

    CompletableFuture<Bytes> take(Attempt attempt) {
        return idle.with(turn -> take(attempt, turn));
    }

    private CompletableFuture<Bytes> take(Attempt attempt, Turns.Turn turn) {
        return removals.with(removal -> removal.take().thenCompose(taken -> round(attempt)))
                .thenCompose(round -> {
                    if (round.item != null) {
                        attempt.onUndo(() -> putBack(round.item));
                        return CompletableFuture.completedFuture(round.item.value());
                    }
                    if (!round.head.free().isEmpty()) {
                        return take(attempt, turn);
                    }
                    CompletableFuture<?> wait = turn.take().isDone()
                            ? awaitArrival(attempt, round.head)
                            : attempt.await(turn::take)
                                    .exceptionally(stopped -> null); // a last look, since it has not watched
                    return wait.thenCompose(woken -> take(attempt, turn));
                });
    }

    /** A call that has backed off takes a last look at its timeout, because it may have left an item. */
    private CompletableFuture<Boolean> awaitArrival(Attempt attempt, Head head) {
        long stayNs = Internals.scheduler(client).random(0, backoffNs.get() + 1);
        return attempt.await(() -> keys.arrival(head, stayNs))
                .exceptionallyCompose(failure -> stayNs > 0 && attempt.isStopped()
                        ? CompletableFuture.completedFuture(false)
                        : CompletableFuture.failedFuture(failure));
    }

    private void adaptBackoff(boolean hasWon, long roundNs) {
        if (hasWon) {
            backoffNs.updateAndGet(last -> last < roundNs ? 0 : last / 2);
        } else {
            backoffNs.updateAndGet(last -> ConflictBackoff.grown(last, roundNs));
        }
    }

    private CompletableFuture<Round> round(Attempt attempt) {
        long startNs = Internals.scheduler(client).nanoTime();
        attempt.requireActive();
        int count = Math.min(candidateCount.get(), candidateLimit);
        return keys.read(count).thenCompose(head -> {
            if (head.free().isEmpty()) {
                return CompletableFuture.completedFuture(new Round(head, null));
            }
            attempt.requireActive();
            Failures.requireOpen(client);
            KeyValue first = head.free().get(0);
            List<KeyValue> candidates = head.free().stream()
                    .limit(head.free().stream().allMatch(keys::isOrderedByKey) ? count : 1)
                    .toList();
            return remove(candidates)
                    .whenComplete((item, failure) -> {
                        if (Failures.isOutcomeUnknown(failure)) {
                            attempt.unlessCallerIsWarned(() -> warnOfLoss(candidates, failure));
                        }
                    })
                    .thenApply(item -> {
                        boolean wasAlone = item != null && item.key().equals(first.key());
                        candidateCount.updateAndGet(last -> wasAlone ? Math.max(1, last / 2) : CANDIDATES_MAX);
                        adaptBackoff(item != null, Internals.scheduler(client).nanoTime() - startNs);
                        return new Round(head, item);
                    });
        });
    }

    /** Returns null if others were first. With several candidates, a second copy would remove a second item. */
    private CompletableFuture<KeyValue> remove(List<KeyValue> candidates) {
        if (candidates.size() == 1) {
            return FencedWrite.commitOnce(client, removal(candidates, 0)).thenApply(QueueTaker::removed);
        }
        List<Op> choices = IntStream.range(0, candidates.size())
                .<Op>mapToObj(i -> removal(candidates, i))
                .toList();
        return client.kv()
                .commit(new Op.Txn(List.of(), choices, List.of()))
                .thenApply(result -> result.resultsOf(TxnResult.class).stream()
                        .map(QueueTaker::removed)
                        .filter(Objects::nonNull)
                        .findFirst()
                        .orElse(null))
                .exceptionallyCompose(failure -> {
                    if (!Failures.isTooLarge(failure)) {
                        return CompletableFuture.failedFuture(failure);
                    }
                    candidateLimit = candidates.size() / 2;
                    return CompletableFuture.completedFuture(null);
                });
    }

    /** Holds for at most one candidate. The comparison of the predecessor spares the server that of the range. */
    private Op.Txn removal(List<KeyValue> candidates, int index) {
        KeyValue item = candidates.get(index);
        List<Compare> compares = new ArrayList<>(keys.isFree(item));
        if (index > 0) {
            compares.add(0, Compare.absent(candidates.get(index - 1).key()));
            compares.add(Compare.absent(candidates.get(0).key()).withRange(item.key()));
        }
        return new Op.Txn(compares, List.of(Op.delete(item.key(), DeleteOptions.DEFAULT.withPrevious())), List.of());
    }

    private static KeyValue removed(TxnResult result) {
        return result.succeeded() ? result.delete(0).previous().get(0) : null;
    }

    /** The consumer gave up while the item was being removed. */
    private CompletableFuture<?> putBack(KeyValue item) {
        Predicate<Throwable> retryOrWarn = failure -> {
            boolean again = mayRetry(failure) && !client.isClosed(); // a second put could deliver the item twice
            if (!again) {
                warnOfLoss(List.of(item), failure);
            }
            return again;
        };
        return new Cleanup<>(client, () -> client.kv().put(item.key(), item.value()), retryOrWarn).first;
    }

    private static void warnOfLoss(List<KeyValue> candidates, Throwable failure) {
        LOG.log(
                System.Logger.Level.WARNING,
                "the queue item {0} of revision {1}{2} may have been removed for a consumer that had given up: {3}",
                candidates.get(0).key(),
                Long.toString(candidates.get(0).modRevision()),
                candidates.size() == 1 ? "" : ", or one of the next " + (candidates.size() - 1) + ",",
                Failures.cause(failure).getMessage());
    }
}
