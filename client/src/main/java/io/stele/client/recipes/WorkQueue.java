package io.stele.client.recipes;

import io.stele.client.Bytes;
import io.stele.client.ClientView;
import io.stele.client.Compare;
import io.stele.client.GetResult;
import io.stele.client.Op;
import io.stele.client.TxnResult;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * A queue for many producers and consumers, ordered by priority and then by age. {@link #reserve} leaves an item in the
 * queue until it is acknowledged, so it is delivered at least once.
 *
 * <p>The threads of a process should share one object, which lets them wait with a single watch.
 *
 * <p>Workers that reserve at the same moment each get another of the first items, so neighbouring items can start in
 * either order. If a worker dies while it waits, the item that was meant for it is a few seconds late. The queue leaves
 * other keys under its name alone.
 */
public final class WorkQueue {
    private static final int PRIORITY_MAX = 99_999;
    private static final Duration DELAY_MAX = Duration.ofDays(365);

    /** Leaves space for the longest key that an item gets later, within the 32,000 bytes that Stele allows. */
    private static final int NAME_LENGTH_MAX = 31_900;

    private final ClientView client;
    private final QueueKeys keys;
    private final QueueReserver reserver;
    private final long attemptsMax;

    /** Orders the items that are put without waiting for each other, and so have the same revision. */
    private long putCount;

    /** The revision in the key of the latest put. */
    private volatile CompletableFuture<Long> putRevision = CompletableFuture.completedFuture(0L);

    /** An item that no other consumer gets until this one releases it or loses its lease. */
    public static final class Reservation implements AutoCloseable {
        private final ReservedItem reserved;

        private final WorkQueue queue;

        /** The release that waits for the lease of its delay, or null. */
        private @Nullable CompletableFuture<Void> delayed;

        private Reservation(WorkQueue queue, ReservedItem reserved) {
            this.queue = queue;
            this.reserved = reserved;
        }

        /**
         * Returns how often a worker has got the item, starting with 1. That includes workers that died.
         *
         * <p>A call that times out or is cancelled normally uses no attempt.
         */
        public long attempts() {
            return reserved.attempts;
        }

        /** The bytes that the producer has put into the queue. */
        public Bytes item() {
            return reserved.item.value();
        }

        /** Returns a transaction condition that holds only while the item is reserved for this consumer. */
        public Compare isStillReserved() {
            return reserved.isStillReserved();
        }

        /** Whether the item is believed to be reserved still. See {@link Mutex.Held#isValid}. */
        public boolean isValid() {
            return reserved.claim.isValid();
        }

        /** Completes with the reason if the reservation is lost before it is acknowledged or released. */
        public CompletableFuture<String> lost() {
            return reserved.lost();
        }

        /**
         * Removes the item from the queue. Returns false if the reservation had ended, so that another consumer gets
         * the item. In an outage this fails, and is retried in the background until the lease expires.
         */
        public CompletableFuture<Boolean> acknowledge() {
            return reserved.acknowledge();
        }

        /**
         * Removes the item when the transaction commits, and {@linkplain Stm#require requires} the reservation. So the
         * transaction's writes are applied at most once for an item, however often it is delivered.
         */
        public void acknowledge(Stm stm) {
            reserved.acknowledge(stm);
        }

        /**
         * Like {@link #acknowledge()}, but moves the item to {@link WorkQueue#deadLetters} in the same step. An item
         * that nearly fills a request is copied first, so a failure can leave it in both queues.
         */
        public CompletableFuture<Boolean> deadLetter() {
            return reserved.deadLetter();
        }

        /**
         * Returns the item to its place in the queue, unless it was acknowledged. After its {@linkplain
         * WorkQueue#withMaxAttempts last attempt} it becomes a dead letter instead.
         */
        public CompletableFuture<@Nullable Void> release() {
            return release(Duration.ZERO);
        }

        /**
         * Like {@link #release()}, but no consumer gets the item before the delay has passed. A lease times the delay,
         * so it is rounded up to whole seconds, and a change of the leader can prolong it. If the call fails, the item
         * may return at once.
         */
        public CompletableFuture<@Nullable Void> release(Duration delay) {
            if (delay.isNegative() || delay.compareTo(DELAY_MAX) > 0) {
                throw new IllegalArgumentException("the delay must be between zero and a year, not " + delay);
            }
            if (attempts() >= queue.attemptsMax) {
                return deadLetter().thenAccept(wasHeld -> {});
            }
            CompletableFuture<Void> hidden = delay.isZero() || !isValid() ? null : new CompletableFuture<>();
            synchronized (this) {
                if (delayed != null) {
                    return delayed.copy();
                }
                delayed = hidden;
            }
            if (hidden == null) {
                return reserved.release().thenAccept(wasHeld -> {});
            }
            Internals.beforeClose(queue.client, () -> {}, hidden);
            var unused = reserved.hide(delay.plusSeconds(1).minusNanos(1).toSeconds())
                    .whenComplete((wasHeld, failure) -> {
                        var unusedRelease = reserved.release();
                        Failures.settle(hidden, null, failure);
                    });
            return hidden.copy();
        }

        /** Like {@link #release()}, without waiting for the result. */
        @Override
        public void close() {
            var unused = release();
        }
    }

    /** Refers to the queue whose keys are under {@code name/}, without sending a request. */
    public WorkQueue(ClientView client, String name) {
        this(new QueueKeys(client, Bytes.of(name + "/")), Long.MAX_VALUE);
    }

    private WorkQueue(QueueKeys keys, long attemptsMax) {
        this.keys = keys;
        this.attemptsMax = attemptsMax;
        client = keys.client;
        reserver = new QueueReserver(keys);
    }

    /**
     * Returns a handle on the same queue that moves an item to {@link #deadLetters} once workers have got it this many
     * times without an acknowledgement. The limit is not stored, so give it to every consumer.
     */
    public WorkQueue withMaxAttempts(int attempts) {
        if (attempts < 1) {
            throw new IllegalArgumentException("attempts must be at least 1, not " + attempts);
        }
        return new WorkQueue(keys, attempts);
    }

    /** Returns the queue of the items that consumers have given up on. They keep their priority and order. */
    public WorkQueue deadLetters() {
        return new WorkQueue(new QueueKeys(client, keys.prefix.plus(QueueKeys.DEAD_LETTERS)), Long.MAX_VALUE);
    }

    /** Adds an item with the priority 0, which is served first. */
    public CompletableFuture<@Nullable Void> put(Bytes item) {
        return put(item, 0);
    }

    /** Adds an item with a priority from 0 (first) to 99,999. */
    public CompletableFuture<@Nullable Void> put(Bytes item, int priority) {
        checkPut(priority);
        // The revision is at least that of every put that has returned, and so above the one in its key. Concurrent
        // reads can be served in any order, so it is also raised to that of the previous call.
        CompletableFuture<Long> earlier = putRevision;
        boolean wasIdle = earlier.isDone(); // before the read, which then cannot be served before the previous one
        CompletableFuture<GetResult> read = client.kv().get(keys.prefix);
        CompletableFuture<Long> seen =
                read.handle((now, failure) -> now == null ? 0 : now.header().revision());
        long count;
        CompletableFuture<Long> revision;
        synchronized (this) {
            count = ++putCount;
            // Dependent stages complete in a loop. Calls of complete() would nest, and overflow the stack.
            revision = wasIdle && earlier == putRevision ? seen : seen.thenCombine(putRevision, Math::max);
            putRevision = revision;
        }
        return read.thenCombine(revision, (now, highest) -> keys.newItem(priority, highest, count))
                .thenCompose(key -> create(key, item))
                .thenCompose(isNew -> isNew ? CompletableFuture.completedFuture(null) : put(item, priority));
    }

    /** Adds an item with the priority 0 when the transaction commits. */
    public void put(Stm stm, Bytes item) {
        put(stm, item, 0);
    }

    /** Adds an item when the transaction commits. It follows the items whose puts had returned before that began. */
    public void put(Stm stm, Bytes item, int priority) {
        checkPut(priority);
        stm.requireView(client);
        long revision = stm.revision(keys.prefix);
        synchronized (this) {
            stm.add(Op.put(keys.newItem(priority, revision, ++putCount), Objects.requireNonNull(item, "item")));
        }
    }

    private void checkPut(int priority) {
        if (priority < 0 || priority > PRIORITY_MAX) {
            throw new IllegalArgumentException("priority " + priority + " is not between 0 and " + PRIORITY_MAX);
        }
        if (keys.prefix.length() > NAME_LENGTH_MAX) {
            throw new IllegalArgumentException("a queue's name must be shorter than " + NAME_LENGTH_MAX + " bytes");
        }
    }

    /**
     * Counts the items without reading them: those that wait, are reserved or are delayed, but not the dead letters.
     * Any other key that begins with the queue's name, a slash and a digit is counted too.
     */
    public CompletableFuture<Long> size() {
        return keys.count();
    }

    /** After a lost reply it only looks for the key: a consumer may have had the item, and would get it again. */
    private CompletableFuture<Boolean> create(Bytes key, Bytes item) {
        return GuardedWrite.send(
                client,
                copy -> copy.isRepeated()
                        ? copy.kv().get(key).thenApply(found -> {
                            if (found.first() == null) {
                                throw GuardedWrite.replyLost();
                            }
                            return true;
                        })
                        : copy.kv()
                                .txn()
                                .when(Compare.absent(key))
                                .then(Op.put(key, item))
                                .commit()
                                .thenApply(TxnResult::succeeded));
    }

    /**
     * Reserves the next item, waiting for one and through outages. Cancel the future to stop waiting.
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

    private CompletableFuture<Reservation> reserve(Attempt attempt, long ttl) {
        AtomicReference<ReservedItem> offered = new AtomicReference<>();
        // It precedes the plain release that the reserver adds.
        attempt.onUndo(() -> offered.get() == null
                ? CompletableFuture.completedFuture(null)
                : offered.get().withdraw());
        return reserver.reserve(attempt, ttl).thenCompose(reserved -> {
            if (reserved.attempts > attemptsMax) {
                return reserved.discard().thenApply(moved -> {
                    throw new Claim.LostException("the item's last consumer has not released it");
                });
            }
            if (!reserved.claim.isValid()) {
                throw new Claim.LostException("the reservation was confirmed too late");
            }
            offered.set(reserved);
            return reserved.count(attempt).thenApply(counted -> new Reservation(this, reserved));
        });
    }
}
