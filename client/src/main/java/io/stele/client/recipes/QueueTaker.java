package io.stele.client.recipes;

import io.stele.client.Bytes;
import io.stele.client.ClientView;
import io.stele.client.GetOptions;
import io.stele.client.KeyValue;
import io.stele.client.internal.ConflictBackoff;
import io.stele.client.internal.Scheduler;
import io.stele.client.recipes.QueueKeys.Head;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Removes the items of a {@link WorkQueue}. After a collision, a {@link QueueRemoval} names several items and deletes
 * the first that is left. It writes no ticket.
 *
 * <p>A consumer reads the values of all items that it names. So it names only a few times as many as rivals have lately
 * taken ahead of it, and no more than fit into {@link #CANDIDATES_LENGTH_MAX}. If those are too few for its rivals, it
 * backs off after a lost race.
 *
 * <p>Idle consumers would all race for each new item. So one that has lost a race leaves new items to the others for a
 * random time. Its limit grows with each loss and shrinks with each win, which holds the losses per win constant.
 */
final class QueueTaker {
    private static final System.Logger LOG = System.getLogger(WorkQueue.class.getName());

    /** Bounds the values that one removal reads, unless a single item is longer. */
    private static final int CANDIDATES_LENGTH_MAX = 256 * 1024;

    /** A removal names this many items for each that rivals took ahead of the last one. */
    private static final int CANDIDATES_PER_RIVAL = 4;

    private final QueueKeys keys;
    private final ClientView client;

    /** Of this object's calls for which there is no item, one waits in the cluster. */
    private final Turns idle;

    /** Keeps this object's calls from using up each other's candidates. */
    private final Turns removals;

    private final AtomicInteger candidateCount = new AtomicInteger(1);
    private final AtomicLong backoffNs = new AtomicLong();
    private volatile int candidateLimit = QueueRemoval.CANDIDATES_MAX;

    /** How many items fit into {@link #CANDIDATES_LENGTH_MAX}, going by the longest of the last read. */
    private volatile int fittingCount = 1;

    /** Whether the last read has found several items. If not, the next asks for one item. */
    private volatile boolean hasBacklog;

    /** The item is null if none was removed. */
    private record Round(Head head, KeyValue item) {}

    QueueTaker(QueueKeys keys) {
        this.keys = keys;
        client = keys.client;
        idle = new Turns(Internals.scheduler(client), 1);
        removals = new Turns(Internals.scheduler(client), QueueRemoval.CANDIDATES_MAX / 2);
    }

    static boolean mayRetry(Throwable failure) {
        return Failures.isUnavailable(failure) && Failures.isNotApplied(failure);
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
                        return pauseAfterLoss(attempt).thenCompose(paused -> take(attempt, turn));
                    }
                    CompletableFuture<?> wait = turn.take().isDone()
                            ? awaitArrival(attempt, round.head)
                            : attempt.await(turn::take)
                                    .exceptionally(stopped -> null); // a last look, since it has not watched
                    return wait.thenCompose(woken -> take(attempt, turn));
                });
    }

    /** A call whose time is up goes on without the pause, because items are free. */
    private CompletableFuture<?> pauseAfterLoss(Attempt attempt) {
        if (!hasBacklog || fittingCount >= QueueRemoval.CANDIDATES_MAX) {
            return CompletableFuture.completedFuture(null);
        }
        Scheduler scheduler = Internals.scheduler(client);
        return CompletableFuture.completedFuture(scheduler.random(0, backoffNs.get() + 1))
                .thenCompose(pauseNs -> attempt.await(() -> scheduler.delay(pauseNs)))
                .exceptionally(stopped -> null);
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
        int count = hasBacklog ? Math.min(candidateCount.get(), Math.min(candidateLimit, fittingCount)) : 1;
        return keys.readForRemoval(count)
                .thenCompose(head -> {
                    hasBacklog = head.hasMore() || head.free().size() > 1;
                    if (head.free().isEmpty()) {
                        return CompletableFuture.completedFuture(new Round(head, null));
                    }
                    return candidates(head, count)
                            .thenCompose(candidates -> remove(attempt, candidates))
                            .thenApply(item -> {
                                adaptCandidateCount(head, item);
                                adaptBackoff(
                                        item != null,
                                        Internals.scheduler(client).nanoTime() - startNs);
                                return new Round(head, item);
                            });
                })
                .whenComplete((round, failure) -> {
                    if (failure != null) { // the items may have become too long for the client's memory
                        fittingCount = 1;
                    }
                });
    }

    /** The item is null if rivals have taken all candidates. */
    private void adaptCandidateCount(Head head, KeyValue item) {
        long wanted = item == null
                ? QueueRemoval.CANDIDATES_MAX
                : CANDIDATES_PER_RIVAL
                        * head.free().stream()
                                .takeWhile(earlier -> !earlier.key().equals(item.key()))
                                .count();
        int count = (int) Math.min(Math.max(1, wanted), QueueRemoval.CANDIDATES_MAX);
        candidateCount.updateAndGet(last -> Math.max(last / 2, count));
    }

    /** The first free items with their values, without those that have gone before these could be read. */
    private CompletableFuture<List<KeyValue>> candidates(Head head, int count) {
        List<KeyValue> first = head.free().stream()
                .limit(head.free().stream().allMatch(keys::isOrderedByKey) ? count : 1)
                .toList();
        if (head.hasValues()) {
            return CompletableFuture.completedFuture(first);
        }
        Set<Bytes> wanted = first.stream().map(KeyValue::key).collect(Collectors.toSet());
        Bytes end = first.get(first.size() - 1).key().plus("\0");
        return client.kv()
                .get(first.get(0).key(), GetOptions.DEFAULT.withRange(end).withLimit(first.size()))
                .thenApply(found -> found.pairs().stream()
                        .filter(item -> wanted.contains(item.key()))
                        .toList());
    }

    /** Returns null if others were first. */
    private CompletableFuture<KeyValue> remove(Attempt attempt, List<KeyValue> candidates) {
        if (candidates.isEmpty()) {
            return CompletableFuture.completedFuture(null);
        }
        int lengthMax = candidates.stream()
                .mapToInt(item -> item.value().length())
                .max()
                .orElseThrow();
        fittingCount = Math.max(1, CANDIDATES_LENGTH_MAX / Math.max(1, lengthMax));
        attempt.requireActive();
        Failures.requireOpen(client);
        return new QueueRemoval(keys, candidates).send().exceptionallyCompose(failure -> {
            if (candidates.size() > 1 && Failures.isTooLarge(failure)) {
                candidateLimit = candidates.size() / 2;
                return CompletableFuture.completedFuture(null);
            }
            if (Failures.isOutcomeUnknown(failure)) {
                attempt.unlessCallerIsWarned(() -> warnOfLoss(QueueRemoval.describe(candidates), failure));
            }
            return CompletableFuture.failedFuture(failure);
        });
    }

    /** The consumer gave up while the item was being removed. */
    private CompletableFuture<?> putBack(KeyValue item) {
        Predicate<Throwable> retryOrWarn = failure -> {
            boolean again = mayRetry(failure) && !client.isClosed(); // a second put could deliver the item twice
            if (!again && !Failures.isResultLost(failure)) {
                warnOfLoss(QueueRemoval.describe(List.of(item)), failure);
            }
            return again;
        };
        return new Cleanup<>(client, () -> client.kv().put(item.key(), item.value()), retryOrWarn).first;
    }

    private static void warnOfLoss(String item, Throwable failure) {
        LOG.log(
                System.Logger.Level.WARNING,
                "{0} may have been removed for a consumer that had given up: {1}",
                item,
                Failures.cause(failure).getMessage());
    }
}
