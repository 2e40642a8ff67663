package io.stele.client.internal;

import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/** The work that a closing client stops, and then lets delete its keys. See {@code ClientAccess.beforeClose}. */
public final class Releases {
    private static final long WAIT_NS = TimeUnit.SECONDS.toNanos(2);
    private static final long POLL_NS = TimeUnit.MICROSECONDS.toNanos(200);

    private record Work(Runnable stop, CompletableFuture<?> finished) {}

    /** Not a concurrent set, which can appear empty while one piece of work succeeds another. */
    private final Set<Work> pending = Collections.synchronizedSet(new LinkedHashSet<>());

    private final Scheduler scheduler;
    private volatile boolean isClosing;

    public Releases(Scheduler scheduler) {
        this.scheduler = scheduler;
    }

    public void add(Runnable stop, CompletableFuture<?> finished) {
        Work work = new Work(stop, finished);
        pending.add(work);
        var unused = finished.whenComplete((value, failure) -> pending.remove(work));
        if (isClosing) {
            scheduler.execute(stop);
        }
    }

    public boolean isClosing() {
        return isClosing;
    }

    /** Stops all work, and waits for it and for the work that it adds while that is worthwhile. */
    public void close(BooleanSupplier isWorthWaiting) {
        isClosing = true;
        List.copyOf(pending).forEach(work -> scheduler.execute(work.stop));
        long deadlineNs = scheduler.nanoTime() + WAIT_NS;
        while (!pending.isEmpty() && deadlineNs - scheduler.nanoTime() > 0 && isWorthWaiting.getAsBoolean()) {
            scheduler.park(POLL_NS);
        }
    }
}
