package io.stele.client.recipes;

import io.stele.client.internal.Scheduler;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** A fair, asynchronous lock for the calls of one recipe object. */
final class Turns {
    private final Scheduler scheduler;
    private final Set<Turn> waiters = new LinkedHashSet<>();
    private @Nullable Turn holder;

    /** One call's turn. */
    final class Turn {
        private final CompletableFuture<Void> granted = new CompletableFuture<>();

        /** Asks for the turn, unless that was done before. Completes when the call has it. */
        CompletableFuture<Void> take() {
            synchronized (Turns.this) {
                if (holder == null) {
                    holder = this;
                }
                if (holder == this) {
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
                if (holder == this) {
                    holder = waiters.isEmpty() ? null : waiters.iterator().next();
                    if (holder != null && waiters.remove(holder)) {
                        scheduler.complete(holder.granted, null);
                    }
                }
            }
        }
    }

    Turns(Scheduler scheduler) {
        this.scheduler = scheduler;
    }

    /** Gives the steps a turn that they may take, and ends it with them. */
    <T> CompletableFuture<T> with(Function<Turn, CompletableFuture<T>> steps) {
        Turn turn = new Turn();
        return CompletableFuture.completedFuture(turn).thenCompose(steps).whenComplete((result, failure) -> turn.end());
    }
}
