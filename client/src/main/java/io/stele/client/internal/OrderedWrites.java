package io.stele.client.internal;

import java.util.function.Supplier;

/**
 * A series of writes of one client, sent one at a time. Once a write has succeeded, no earlier one can still be
 * applied, even if it timed out and is on its way over another connection. Not part of the API.
 *
 * <p>The writes are always deduplicated, and one that fails keeps its session slot for the next. The cluster rejects a
 * write whose slot has a higher sequence number.
 */
public final class OrderedWrites {
    private static final ThreadLocal<OrderedWrites> STARTING = new ThreadLocal<>();

    private Runnable freeSlot = () -> {};
    private boolean hasEnded;

    /** Runs the code, and adds the first write that it starts on this thread to the series. */
    public <T> T next(Supplier<T> write) {
        STARTING.set(this);
        try {
            return write.get();
        } finally {
            STARTING.remove();
        }
    }

    /** The series of the write that this thread is starting, or null. */
    public static OrderedWrites claim() {
        OrderedWrites series = STARTING.get();
        if (series != null) {
            STARTING.remove();
        }
        return series;
    }

    /** Sets how a kept slot is freed, which happens at once if the series has ended. */
    public synchronized void onEnd(Runnable action) {
        freeSlot = action;
        if (hasEnded) {
            action.run();
        }
    }

    /** Must be called when no further write will follow. */
    public synchronized void end() {
        hasEnded = true;
        freeSlot.run();
    }
}
