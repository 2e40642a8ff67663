package io.stele.client;

import java.util.ArrayDeque;
import java.util.concurrent.CompletableFuture;

/**
 * One thread's calls of {@link SteleClient#awaitCapacity}. They take turns with one ticket in the {@link
 * CapacityQueue}, so each sees the requests that the earlier ones have started.
 */
final class CapacityWaiters {
    private final SteleClient client;
    private final CapacityQueue queue;
    private final CapacityQueue.Caller caller;
    private final CapacityQueue.Place ticket;
    private final ArrayDeque<CompletableFuture<Void>> futures = new ArrayDeque<>();

    /** Whether the ticket is in the queue, or its callback has not begun yet. */
    private boolean isWaiting;

    CapacityWaiters(SteleClient client, CapacityQueue queue, CapacityQueue.Caller caller) {
        this.client = client;
        this.queue = queue;
        this.caller = caller;
        ticket = new CapacityQueue.Place(caller, this::onTurn);
    }

    CompletableFuture<Void> await() {
        CompletableFuture<Void> available;
        synchronized (this) {
            if (futures.isEmpty() && queue.shortage(caller, false) == null) {
                queue.givePass(caller);
                return CompletableFuture.completedFuture(null);
            }
            available = client.newCompoundFuture();
            futures.add(available);
        }
        takeTicket();
        return available;
    }

    private void takeTicket() {
        synchronized (this) {
            if (isWaiting || futures.isEmpty()) {
                return;
            }
            isWaiting = true;
        }
        if (queue.shortage(caller, false) == null) {
            onTurn();
        } else {
            queue.addTicket(ticket);
        }
    }

    private void onTurn() {
        client.callbacks().execute(this::completeNext);
    }

    private void completeNext() {
        CompletableFuture<Void> next = poll();
        takeTicket(); // first, because the stages may block
        if (next != null) {
            queue.givePass(caller);
            queue.runAs(caller, () -> next.complete(null));
        }
    }

    /** Skips the futures that were cancelled. */
    private synchronized CompletableFuture<Void> poll() {
        isWaiting = false;
        while (!futures.isEmpty() && futures.peek().isDone()) {
            futures.poll();
        }
        return futures.poll();
    }
}
