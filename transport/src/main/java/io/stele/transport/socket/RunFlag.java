package io.stele.transport.socket;

import java.lang.invoke.VarHandle;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Coalesces wake-ups: a batch of queued items schedules one run of the consumer, not one per item.
 *
 * <pre>
 *   producer   enqueue, then request(); schedule a run if it returns true
 *   consumer   begin(), then drain the queue
 * </pre>
 *
 * <p>If both sides keep this order, no item is missed.
 */
public final class RunFlag {
    private final AtomicBoolean isScheduled = new AtomicBoolean();

    /** Call after enqueuing. Returns whether the caller must schedule a run. */
    public boolean request() {
        // Queues publish with a release store, which the following load may overtake. The producer would then count on
        // a run that has already drained the queue, and the item would wait for the next one.
        VarHandle.fullFence();
        return !isScheduled.get() && isScheduled.compareAndSet(false, true);
    }

    /** Call at the start of a run, so that later items schedule another. */
    public void begin() {
        isScheduled.set(false);
    }
}
