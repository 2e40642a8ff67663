package io.stele.client.recipes;

import io.stele.client.Bytes;
import io.stele.client.ClientView;
import io.stele.client.Compare;
import io.stele.client.DeleteOptions;
import io.stele.client.KeyValue;
import io.stele.client.Op;
import io.stele.client.PutOptions;
import io.stele.client.TxnResult;
import io.stele.client.internal.Initializer;
import io.stele.client.recipes.QueueKeys.Head;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Reserves the items of a {@link WorkQueue} with a number of writes that does not depend on the number of consumers.
 *
 * <p>A consumer that is alone reserves the first free item. One that meets others writes a ticket, and the n-th oldest
 * ticket gets the n-th free item. A reservation deletes its ticket, which leaves each other ticket with the same item,
 * so consumers do not wait for each other. If items are short, the oldest ticket watches for them, and each other one
 * watches its predecessor.
 *
 * <p>Tickets only avoid collisions: the reservation's comparison keeps an item from having two consumers. So a client
 * that knows no tickets does no harm, and all tickets are deleted when the oldest does not take its item.
 */
final class QueueReserver {
    /** How long the oldest ticket may leave its item before its process counts as dead. */
    private static final long STALL_NS = TimeUnit.SECONDS.toNanos(1);

    /** Each ticket checks for that less often than its predecessor, by this much. */
    private static final long CHECK_STEP_NS = TimeUnit.MILLISECONDS.toNanos(50);

    private record Offer(Bytes ticket, Bytes item) {}

    private final QueueKeys keys;
    private final ClientView client;

    /** Of this object's calls for which there is no item, one waits in the cluster. */
    private final Turns idle;

    private @Nullable Offer offer;
    private long offeredNs;

    QueueReserver(QueueKeys keys) {
        this.keys = keys;
        client = keys.client;
        idle = new Turns(Internals.scheduler(client));
    }

    CompletableFuture<ReservedItem> reserve(Attempt attempt, long ttl) {
        return idle.with(turn -> awaitWork(attempt, turn, false).thenCompose(head -> {
            attempt.requireActive();
            Search search = new Search(attempt, head);
            Claim claim = Claim.start(ClaimRequest.onOwnLease(client, ttl, search, Bytes.EMPTY));
            return attempt.own(claim)
                    .thenApply(placed ->
                            new ReservedItem(keys, Objects.requireNonNull(search.item), search.unseenCount, claim));
        }));
    }

    /** Writes nothing, so that polling a queue in which nothing happens costs only reads. */
    private CompletableFuture<Head> awaitWork(Attempt attempt, Turns.Turn turn, boolean wasWoken) {
        attempt.requireActive();
        return keys.read(2).thenCompose(head -> {
            int spareCount = head.free().size() - head.tickets().size();
            if (spareCount > 1) {
                turn.end();
                return CompletableFuture.completedFuture(head);
            }
            if (!turn.take().isDone() && !attempt.isStopped()) {
                return attempt.await(turn::take)
                        .handle((taken, stopped) -> turn)
                        .thenCompose(own -> awaitWork(attempt, own, false));
            }
            return !head.free().isEmpty() || (wasWoken && !head.tickets().isEmpty())
                    ? CompletableFuture.completedFuture(head)
                    : attempt.await(() -> keys.arrival(head)).thenCompose(woken -> awaitWork(attempt, turn, true));
        });
    }

    /** True once for each stall, so that only one call acts on it. */
    private synchronized boolean isStalled(Head head) {
        if (head.free().isEmpty() || head.tickets().isEmpty()) {
            return false;
        }
        Offer current = new Offer(head.tickets().get(0), head.free().get(0).key());
        long nowNs = Internals.scheduler(client).nanoTime();
        boolean isStalled = current.equals(offer) && nowNs - offeredNs >= STALL_NS;
        if (isStalled || !current.equals(offer)) {
            offer = current;
            offeredNs = nowNs;
        }
        return isStalled;
    }

    /** The requests on one lease, until one of them has reserved an item. */
    private final class Search implements Creation {
        private final Attempt attempt;
        private final Head first;
        private final CompletableFuture<Created> found = new CompletableFuture<>();
        private PutOptions onLease;
        private Bytes ticket;
        private volatile @Nullable KeyValue item;
        private volatile long unseenCount;

        Search(Attempt attempt, Head first) {
            this.attempt = attempt;
            this.first = first;
        }

        @Override
        @Initializer
        public CompletableFuture<Created> create(long leaseId) {
            onLease = PutOptions.DEFAULT.withLease(leaseId);
            ticket = WaitQueue.keyOf(keys.tickets, leaseId);
            follow(decide(first));
            return found;
        }

        /** Looks again after a step without a result. Nested stages would pile up while the queue is empty. */
        private void follow(CompletableFuture<Created> step) {
            var unused = step.whenComplete((created, failure) -> {
                if (created == null && failure == null) {
                    follow(step.thenCompose(none -> look()));
                } else {
                    Failures.settle(found, created, failure);
                }
            });
        }

        private CompletableFuture<Created> look() {
            attempt.requireActive();
            return keys.read(1).thenCompose(this::decide);
        }

        private CompletableFuture<Created> decide(Head head) {
            attempt.requireActive();
            List<KeyValue> free = head.free();
            int rank = head.tickets().indexOf(ticket);
            if (rank < 0) {
                return head.tickets().isEmpty() && !free.isEmpty()
                        ? take(free.get(0), List.of(Compare.absent(keys.tickets).withPrefix()), Op.delete(ticket))
                        : client.kv().put(ticket, Bytes.EMPTY, onLease).thenApply(put -> null);
            }
            if (rank > 0 && isStalled(head)) {
                return take(free.get(0), List.of(), Op.delete(keys.tickets, DeleteOptions.DEFAULT.withPrefix()));
            }
            if (rank < free.size()) {
                return take(free.get(rank), List.of(), Op.delete(ticket));
            }
            if (free.isEmpty()) {
                return attempt.await(() -> change(head, rank)).thenApply(woken -> null);
            }
            // A call that cannot wait any longer does not leave a free item to a ticket that may be dead.
            return attempt.isStopped()
                    ? take(free.get(0), List.of(), Op.delete(ticket))
                    : attempt.await(() -> change(head, rank))
                            .handle((woken, failure) -> failure)
                            .thenCompose(failure -> failure == null || attempt.isStopped()
                                    ? CompletableFuture.completedFuture(null)
                                    : CompletableFuture.failedFuture(failure));
        }

        private CompletableFuture<?> change(Head head, int rank) {
            return rank == 0
                    ? keys.arrival(head)
                    : KeyEvents.any(List.of(
                            KeyEvents.deletion(client, head.tickets().get(rank - 1), head.revision() + 1),
                            Internals.scheduler(client).delay(STALL_NS + rank * CHECK_STEP_NS)));
        }

        /** Reserves the item, or else makes sure of a ticket and returns null. */
        private CompletableFuture<Created> take(KeyValue wanted, List<Compare> conditions, Op leave) {
            Bytes key = keys.reservation(wanted);
            List<Compare> compares = new ArrayList<>(keys.isFree(wanted));
            compares.addAll(conditions);
            List<Op> outcome = List.of(Op.get(keys.unseen(wanted)), Op.get(wanted.key()), Op.get(key));
            List<Op> reserve = new ArrayList<>(List.of(leave, Op.put(key, Bytes.EMPTY, onLease)));
            reserve.addAll(outcome);
            List<Op> queueUp = List.of(Op.put(ticket, Bytes.EMPTY, onLease));
            return GuardedWrite.send(
                    client,
                    copy -> copy.kv()
                            .commit(new Op.Txn(compares, reserve, copy.isRepeated() ? outcome : queueUp))
                            .thenApply(result -> result.succeeded() || copy.isRepeated()
                                    ? onOutcome(result, copy.isRepeated())
                                    : null),
                    () -> client.kv()
                            .commit(new Op.Txn(List.of(), outcome, List.of()))
                            .thenApply(result -> onOutcome(result, true)));
        }

        /** If the reservation is not on this lease, the claim fails, and its revocation voids the earlier copy. */
        private Created onOutcome(TxnResult result, boolean isRepeated) {
            item = result.get(result.results().size() - 2).first();
            unseenCount = result.get(result.results().size() - 3)
                    .findFirst()
                    .map(KeyValue::version)
                    .orElse(0L);
            return new Created(item == null ? null : Claim.lastPair(result), isRepeated);
        }
    }
}
