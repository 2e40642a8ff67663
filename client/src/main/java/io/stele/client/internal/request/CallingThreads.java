package io.stele.client.internal.request;

import io.stele.client.internal.settings.ClientSettings;
import java.util.ArrayDeque;
import java.util.Map;
import java.util.WeakHashMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * What the client knows of each thread that uses futures: its results, and its calls of {@code
 * SteleClient.awaitCapacity}. A thread has no memory of its own. The {@link ClientMemory}'s lock guards the state.
 */
public final class CallingThreads {
    private final ClientCore client;
    private final ClientSettings settings;
    private final ClientMemory budget;
    private final CapacityQueue queue;
    private final Map<Thread, Caller> threads = new WeakHashMap<>();

    CallingThreads(ClientCore client, ClientSettings settings, ClientMemory budget, CapacityQueue queue) {
        this.client = client;
        this.settings = settings;
        this.budget = budget;
        this.queue = queue;
    }

    public Caller current() {
        synchronized (budget) {
            Caller caller = threads.get(Thread.currentThread());
            if (caller == null) {
                caller = new Caller();
                threads.put(Thread.currentThread(), caller);
            }
            return caller;
        }
    }

    /** The calling thread will wait for its next request. That matters only while results wait for their callbacks. */
    public void onBlockingCall() {
        if (budget.futures.hasResults()) {
            current().isBlockingCall = true;
        }
    }

    /**
     * One thread. Only the first of its waits is in the {@link CapacityQueue}, so each sees the requests that the
     * earlier ones have started. A turn gives a <em>pass</em>: the next request is neither refused nor blocked.
     */
    public final class Caller {
        /** The results of its requests whose callbacks have not finished. */
        final AtomicInteger resultCount = new AtomicInteger();

        private final Passes passes = new Passes(settings.scheduler, settings.requestTimeoutNs);
        private final ArrayDeque<CompletableFuture<Void>> waits = new ArrayDeque<>(0);

        /** What the next request uses: while this thread runs the stages of another's wait, that one's passes. */
        private Passes nextPasses = passes;

        private boolean isBlockingCall;

        boolean takeIsBlockingCall() {
            boolean was = isBlockingCall;
            isBlockingCall = false;
            return was;
        }

        /** Call under the lock. */
        boolean tryUsePass() {
            boolean hasPass = nextPasses.tryUse();
            nextPasses = passes;
            return hasPass;
        }

        public CompletableFuture<Void> awaitCapacity() {
            CompletableFuture<Void> available;
            boolean isFirst;
            synchronized (budget) {
                isFirst = waits.isEmpty();
                if (isFirst && hasCapacity()) {
                    passes.add();
                    return CompletableFuture.completedFuture(null);
                }
                available = client.newCompoundFuture();
                waits.add(available);
            }
            if (isFirst) {
                awaitTurn();
            }
            return available;
        }

        private boolean hasCapacity() {
            return client.dispatcher.isClosed || (queue.shortage() == null && !budget.futures.isFull());
        }

        /** A turn is a callback, so it also comes after the results that wait for theirs. */
        private void awaitTurn() {
            Runnable turn = () -> client.callbacks().execute(this::completeNext);
            if (hasCapacity()) {
                turn.run();
            } else {
                queue.whenFree(turn);
            }
        }

        /** Skips the waits that were cancelled. */
        private void completeNext() {
            Caller running = current();
            CompletableFuture<Void> next;
            boolean hasMore;
            synchronized (budget) {
                do {
                    next = waits.poll();
                } while (next != null && next.isDone());
                if (next == null) {
                    return;
                }
                passes.add();
                hasMore = !waits.isEmpty();
            }
            if (hasMore) {
                awaitTurn(); // first, because the stages may block
            }
            running.nextPasses = passes;
            try {
                next.complete(null);
            } finally {
                running.nextPasses = running.passes;
            }
        }
    }
}
