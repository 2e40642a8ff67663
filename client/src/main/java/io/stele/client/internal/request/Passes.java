package io.stele.client.internal.request;

import io.stele.client.internal.Scheduler;

/**
 * The turns that one thread has had in the {@link CapacityQueue} and has not used yet. Not thread-safe.
 *
 * <p>An event loop may collect many before it starts the first request, so only time tells an unused pass from one that
 * is about to be used. A pass lasts for the rest of its period and for the next.
 */
final class Passes {
    private final Scheduler scheduler;
    private final long periodNs;
    private long periodStartNs;
    private long currentCount;
    private long previousCount;

    Passes(Scheduler scheduler, long periodNs) {
        this.scheduler = scheduler;
        this.periodNs = periodNs;
    }

    void add() {
        if (isEmpty()) {
            periodStartNs = scheduler.nanoTime();
        }
        currentCount++;
    }

    boolean tryUse() {
        if (isEmpty()) {
            return false;
        }
        if (previousCount > 0) {
            previousCount--;
        } else {
            currentCount--;
        }
        return true;
    }

    /** Also drops the passes that have lapsed. */
    private boolean isEmpty() {
        long periods = currentCount + previousCount == 0 ? 0 : (scheduler.nanoTime() - periodStartNs) / periodNs;
        if (periods > 0) {
            previousCount = periods == 1 ? currentCount : 0;
            currentCount = 0;
            periodStartNs += periods * periodNs;
        }
        return currentCount + previousCount == 0;
    }
}
