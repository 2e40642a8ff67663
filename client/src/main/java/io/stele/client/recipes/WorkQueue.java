package io.stele.client.recipes;

import io.stele.client.Bytes;
import io.stele.client.ClientView;
import io.stele.client.Compare;
import io.stele.client.GetOptions;
import io.stele.client.GetResult;
import io.stele.client.KeyValue;
import io.stele.client.Op;
import io.stele.client.PutOptions;
import io.stele.client.WatchOptions;
import io.stele.transport.codec.CompareResult;
import io.stele.transport.codec.SortOrder;
import io.stele.transport.codec.SortTarget;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;

/**
 * A queue for many producers and consumers, ordered by priority and then by age. {@link #take} deletes an item, so it
 * is delivered at most once. {@link #reserve} leaves it in the queue until it is acknowledged, so it is delivered at
 * least once.
 *
 * <pre>
 *   NAME/00007/~REVISION-COUNT-RANDOM     an item of priority 7; the order of the keys is the order of delivery
 *   NAME/00007/RANDOM                     an item put by release 0.4.0 or older, ordered by its create revision
 *   NAME/~reserved/00007/...              on a consumer's lease while it has reserved that item
 * </pre>
 */
public final class WorkQueue {
    private static final int PRIORITY_MAX = 99_999;
    private static final int PRIORITY_LENGTH = "00000/".length();
    private static final Bytes ORDERED = Bytes.of("~");
    private static final System.Logger LOG = System.getLogger(WorkQueue.class.getName());

    private final ClientView client;
    private final Bytes prefix;
    private final Bytes reservations;

    /** Orders the items that are put without waiting for each other, and so read the same revision. */
    private final AtomicLong putCount = new AtomicLong();

    /** An item that no other consumer gets until this one releases it or loses its lease. */
    public static final class Reservation implements AutoCloseable {
        private final KeyValue item;
        private final Share share;

        private Reservation(KeyValue item, Share share) {
            this.item = item;
            this.share = share;
        }

        public Bytes item() {
            return item.value();
        }

        /** Returns a transaction condition that holds only while the item is reserved for this consumer. */
        public Compare isStillReserved() {
            return share.claim.isOwned();
        }

        /** Whether the item is believed to be reserved still. See {@link Mutex.Held#isValid}. */
        public boolean isValid() {
            return share.isValid();
        }

        /** Completes with the reason if the reservation is lost before it is acknowledged or released. */
        public CompletableFuture<String> lost() {
            return share.lost.copy();
        }

        /**
         * Removes the item from the queue. Returns false if the reservation had ended, so that another consumer gets
         * the item. In an outage this fails, and is retried in the background until the lease expires.
         */
        public CompletableFuture<Boolean> acknowledge() {
            return share.release(
                    true,
                    new Settlement(
                            List.of(Op.delete(share.claim.key()), Op.delete(item.key())),
                            Compare.createRevision(item.key(), CompareResult.EQUAL, 0)));
        }

        /** Returns the item to its place in the queue, unless it was acknowledged. */
        public CompletableFuture<Void> release() {
            return share.release().thenAccept(wasHeld -> {});
        }

        /** Like {@link #release}, without waiting for the result. */
        @Override
        public void close() {
            var unused = share.release();
        }
    }

    public WorkQueue(ClientView client, String name) {
        this.client = client;
        prefix = Bytes.of(name + "/");
        reservations = prefix.plus("~reserved/");
    }

    public CompletableFuture<Void> put(Bytes item) {
        return put(item, 0);
    }

    /** Adds an item with a priority from 0 (first) to 99,999. */
    public CompletableFuture<Void> put(Bytes item, int priority) {
        if (priority < 0 || priority > PRIORITY_MAX) {
            throw new IllegalArgumentException("priority " + priority + " is not between 0 and " + PRIORITY_MAX);
        }
        long count = putCount.incrementAndGet();
        long random = client.scheduler().random(0, Long.MAX_VALUE);
        // The revision is at least that of every put that has returned, and so above the one in its key.
        return client.kv().get(prefix).thenCompose(now -> {
            long revision = now.header().revision();
            Bytes key =
                    prefix.plus(String.format(Locale.ROOT, "%05d/~%016x-%012x-%x", priority, revision, count, random));
            return client.kv()
                    .txn()
                    .when(Compare.createRevision(key, CompareResult.EQUAL, 0))
                    .then(Op.put(key, item))
                    .commit()
                    .thenCompose(result ->
                            result.succeeded() ? CompletableFuture.completedFuture(null) : put(item, priority));
        });
    }

    /**
     * Removes and returns the next item, waiting for one if necessary. To give up, cancel the future or use {@link
     * #poll}: after a timed-out {@code get}, the pending call still consumes an item.
     */
    public CompletableFuture<Bytes> take() {
        return Acquisition.of(client, Acquisition.NO_RETRY, this::remove).start();
    }

    /**
     * Removes and returns the next item, or returns empty in time, like {@link Mutex#tryLock(Duration)}. An item whose
     * removal is confirmed only after that is put back. Fails with {@link io.stele.client.UnknownOutcomeException} if
     * the reply to a removal is lost; after an empty result, that is logged with the item's key.
     */
    public CompletableFuture<Optional<Bytes>> poll(Duration timeout) {
        return Acquisition.optional(client, WorkQueue::mayRetry, this::remove).start(timeout);
    }

    /**
     * Reserves the next item, waiting for one and through outages. Cancel the future to stop waiting. All consumers of
     * the queue must be of release 0.5.0 or newer.
     *
     * @param ttl whole seconds; the item of a dead consumer returns after this time
     */
    public CompletableFuture<Reservation> reserve(Duration ttl) {
        long seconds = LeaseSession.seconds(ttl);
        return Acquisition.of(client, Failures::isUnavailable, attempt -> reserve(attempt, seconds))
                .start();
    }

    /** Like {@link #reserve(Duration)}, but returns empty in time, like {@link Mutex#tryLock(Duration)}. */
    public CompletableFuture<Optional<Reservation>> tryReserve(Duration ttl, Duration timeout) {
        long seconds = LeaseSession.seconds(ttl);
        return Acquisition.optional(client, Failures::isUnavailable, attempt -> reserve(attempt, seconds))
                .start(timeout);
    }

    private static boolean mayRetry(Throwable failure) {
        return Failures.isUnavailable(failure) && !Failures.isOutcomeUnknown(failure);
    }

    private CompletableFuture<Reservation> reserve(Attempt attempt, long ttl) {
        return next(attempt).thenCompose(item -> {
            attempt.requireActive();
            Bytes key = reservation(item);
            Creation creation = id -> client.kv()
                    .commit(new Op.Txn(
                            isFree(item),
                            List.of(Op.put(key, Bytes.EMPTY, PutOptions.DEFAULT.withLease(id)), Op.get(key)),
                            List.of(Op.get(key))))
                    .thenApply(result -> new Creation.Created(Claim.lastPair(result), false));
            Share share = Claim.start(ClaimRequest.onOwnLease(client, ttl, creation, Bytes.EMPTY));
            return attempt.own(share).thenApply(placed -> new Reservation(item, share));
        });
    }

    private CompletableFuture<Bytes> remove(Attempt attempt) {
        return next(attempt).thenCompose(item -> {
            attempt.requireActive();
            Failures.requireOpen(client);
            return FencedWrite.commitOnce(client, new Op.Txn(isFree(item), List.of(Op.delete(item.key())), List.of()))
                    .whenComplete((result, failure) -> {
                        if (Failures.isOutcomeUnknown(failure) && attempt.isAbandoned()) {
                            warnOfLoss(item, failure);
                        }
                    })
                    .thenCompose(result -> {
                        if (!result.succeeded()) {
                            return remove(attempt);
                        }
                        attempt.onUndo(() -> putBack(item));
                        return CompletableFuture.completedFuture(item.value());
                    });
        });
    }

    private Bytes reservation(KeyValue item) {
        return reservations.plus(item.key().from(prefix.length()));
    }

    private List<Compare> isFree(KeyValue item) {
        return List.of(
                Compare.modRevision(item.key(), CompareResult.EQUAL, item.modRevision()),
                Compare.createRevision(reservation(item), CompareResult.EQUAL, 0));
    }

    /** Waits for the first item that is not reserved. Reads the reserved items' keys, but no further ones. */
    private CompletableFuture<KeyValue> next(Attempt attempt) {
        attempt.requireActive();
        GetOptions keys = GetOptions.DEFAULT.withKeysOnly();
        return client.kv().get(reservations, keys.withPrefix()).thenCompose(taken -> {
            Set<Bytes> reserved = new HashSet<>();
            taken.pairs().forEach(pair -> reserved.add(pair.key()));
            GetOptions head = keys.withLimit(reserved.size() + 1L);
            WatchOptions changes = WatchOptions.DEFAULT
                    .withPrefix()
                    .withStartRevision(taken.header().revision() + 1);
            return client.kv().get(prefix, head.withRange(reservations)).thenCompose(found -> {
                KeyValue first = firstFree(found, reserved);
                return first == null
                        ? attempt.await(() -> KeyEvents.first(client, prefix, changes))
                                .thenCompose(changed -> next(attempt))
                        : oldestLike(first, head, reserved).thenCompose(oldest -> read(attempt, oldest));
            });
        });
    }

    private KeyValue firstFree(GetResult found, Set<Bytes> reserved) {
        return found.pairs().stream()
                .filter(pair -> !reserved.contains(reservation(pair)))
                .findFirst()
                .orElse(null);
    }

    /** The keys of older releases come first within a priority, but do not show their age: the server must sort. */
    private CompletableFuture<KeyValue> oldestLike(KeyValue first, GetOptions head, Set<Bytes> reserved) {
        Bytes name = first.key().from(prefix.length());
        if (name.length() > PRIORITY_LENGTH && name.from(PRIORITY_LENGTH).startsWith(ORDERED)) {
            return CompletableFuture.completedFuture(first);
        }
        Bytes priority = prefix.plus(name.utf8().substring(0, name.utf8().lastIndexOf('/') + 1));
        return client.kv()
                .get(priority, head.withPrefix().withSort(SortTarget.CREATE, SortOrder.ASCEND))
                .thenApply(found -> firstFree(found, reserved));
    }

    private CompletableFuture<KeyValue> read(Attempt attempt, KeyValue candidate) {
        return candidate == null
                ? next(attempt)
                : client.kv()
                        .get(candidate.key())
                        .thenCompose(found -> found.first() == null
                                ? next(attempt)
                                : CompletableFuture.completedFuture(found.first()));
    }

    /** The consumer gave up while the item was being removed. */
    private CompletableFuture<?> putBack(KeyValue item) {
        Predicate<Throwable> retryOrWarn = failure -> {
            boolean again = mayRetry(failure) && !client.isClosed(); // a second put could deliver the item twice
            if (!again) {
                warnOfLoss(item, failure);
            }
            return again;
        };
        return new Cleanup<>(client, () -> client.kv().put(item.key(), item.value()), retryOrWarn).first;
    }

    private static void warnOfLoss(KeyValue item, Throwable failure) {
        LOG.log(
                System.Logger.Level.WARNING,
                "the queue item {0} of revision {1} may have been removed for a consumer that had given up: {2}",
                item.key(),
                Long.toString(item.modRevision()),
                Failures.cause(failure).getMessage());
    }
}
