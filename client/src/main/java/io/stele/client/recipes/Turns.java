package io.stele.client.recipes;

import io.stele.client.internal.Scheduler;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** A fair, asynchronous semaphore for the calls of one recipe object. */
final class Turns {
    private final Scheduler scheduler;
    private final int permits;
    private final Set<Turn> holders = new HashSet<>();
    private final Set<Turn> waiters = new LinkedHashSet<>();

    /** One call's turn. */
    final class Turn {
        private final CompletableFuture<Void> granted = new CompletableFuture<>();

        /** Asks for the turn, unless that was done before. Completes when the call has it. */
        CompletableFuture<Void> take() {
            synchronized (Turns.this) {
                if (holders.size() < permits) {
                    holders.add(this);
                }
                if (holders.contains(this)) {
                    return CompletableFuture.completedFuture(null);
                }
                waiters.add(this);
                return granted.copy();
            }
        }

        /** Gives up the turn, or the wait for it, for good. */
        void end() {
            synchronized (Turns.this) {
                waiters.remove(this);
                if (holders.remove(this) && !waiters.isEmpty()) {
                    Turn next = waiters.iterator().next();
                    waiters.remove(next);
                    holders.add(next);
                    scheduler.complete(next.granted, null);
                }
            }
        }
    }

    Turns(Scheduler scheduler, int permits) {
        this.scheduler = scheduler;
        this.permits = permits;
    }

    /** Gives the steps a turn that they may take, and ends it with them. */
    <T> CompletableFuture<T> with(Function<Turn, CompletableFuture<T>> steps) {
        Turn turn = new Turn();
        return CompletableFuture.completedFuture(turn).thenCompose(steps).whenComplete((result, failure) -> turn.end());
    }
}
