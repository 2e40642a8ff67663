package io.stele.client.recipes;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** One try of an {@link Acquisition}: what it waits for, and what it must give back if its result is not delivered. */
final class Attempt {
    /** Fails if something that the attempt owns is lost. Never completes normally. */
    final CompletableFuture<Void> broken = new CompletableFuture<>();

    /**
     * Completes just before a timeout or a loss ends the attempt. A result that its stages produce is still delivered.
     */
    final CompletableFuture<Void> lastChance = new CompletableFuture<>();

    private final CompletableFuture<?> result;
    private final List<Supplier<CompletableFuture<?>>> undos = new ArrayList<>();
    private final CompletableFuture<Void> undone = new CompletableFuture<>();
    private CompletableFuture<?> wait = CompletableFuture.completedFuture(null);
    private boolean isStopped;
    private boolean isAbandoned;

    /** For work in the background, which has no caller to warn. */
    Attempt() {
        this(CompletableFuture.completedFuture(null));
    }

    Attempt(CompletableFuture<?> result) {
        this.result = result;
    }

    /** Whether the call has failed or was given up. The attempt may not have been abandoned yet. */
    boolean hasCallFailed() {
        return result.isCompletedExceptionally();
    }

    /** Ties a claim to this attempt, and completes when its key is placed. */
    CompletableFuture<Claim> own(Claim claim) {
        onUndo(claim::release);
        var unused = claim.lossCause.thenAccept(broken::completeExceptionally);
        return claim.placed.thenApply(placed -> claim);
    }

    /** Adds an action that runs when the attempt is abandoned, or at once if it has been. */
    void onUndo(Supplier<CompletableFuture<?>> undo) {
        synchronized (this) {
            if (!isAbandoned) {
                undos.add(undo);
                return;
            }
        }
        var unused = undo.get();
    }

    /** Waits for another client, unless the attempt is told to {@link #stopWaiting}. That cancels the wait. */
    <T> CompletableFuture<T> await(Supplier<CompletableFuture<T>> event) {
        synchronized (this) {
            if (isStopped) {
                throw new CancellationException();
            }
        }
        CompletableFuture<T> next = event.get();
        synchronized (this) {
            wait = next;
            if (!isStopped) {
                return next;
            }
        }
        next.cancel(false);
        return next;
    }

    /** Requests that are under way go on, so the attempt can still acquire what is free. */
    void stopWaiting() {
        CompletableFuture<?> current;
        synchronized (this) {
            isStopped = true;
            current = wait;
        }
        current.cancel(false);
    }

    synchronized boolean isStopped() {
        return isStopped;
    }

    /** Must precede each write that acquires something without a {@link Claim}. */
    synchronized void requireActive() {
        if (isAbandoned) {
            throw new CancellationException();
        }
    }

    /** Gives everything back. Completes when the first request for that has succeeded or failed. */
    CompletableFuture<Void> abandon() {
        List<Supplier<CompletableFuture<?>>> due;
        synchronized (this) {
            if (isAbandoned) {
                return undone;
            }
            isAbandoned = true;
            due = List.copyOf(undos);
        }
        CompletableFuture<?>[] results = due.stream().map(Supplier::get).toArray(CompletableFuture<?>[]::new);
        var unused = CompletableFuture.allOf(results).whenComplete((done, retriedLater) -> undone.complete(null));
        stopWaiting();
        return undone;
    }
}
