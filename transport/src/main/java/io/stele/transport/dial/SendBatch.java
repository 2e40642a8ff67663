package io.stele.transport.dial;

import java.util.ArrayDeque;
import java.util.concurrent.TimeUnit;
import java.util.function.ObjLongConsumer;

/**
 * Lets a thread that is about to send many requests wake the network threads once, at the end. Otherwise they would
 * write each request alone. A timer ends the wait if that thread takes long or blocks.
 */
public final class SendBatch {
    private static final long DELAY_NS_MAX = TimeUnit.MILLISECONDS.toNanos(1);

    private final ObjLongConsumer<Runnable> timer;
    private final Runnable onTimer = this::onTimer;
    private final ArrayDeque<Runnable> wakeUps = new ArrayDeque<>();
    private boolean hasTimer;
    private volatile Thread sender;

    /** The timer runs a task after a delay in nanoseconds. */
    SendBatch(ObjLongConsumer<Runnable> timer) {
        this.timer = timer;
    }

    /** Only the last thread that has called this has a batch. */
    public void begin() {
        if (!Thread.currentThread().equals(sender)) {
            sender = Thread.currentThread();
        }
    }

    /** Does nothing unless the calling thread has the batch. */
    public void end() {
        if (Thread.currentThread().equals(sender)) {
            sender = null;
            flush();
        }
    }

    /** Runs the wake-up now, or at the end of the calling thread's batch. */
    void wake(Runnable wakeUp) {
        if (!Thread.currentThread().equals(sender)) {
            wakeUp.run();
            return;
        }
        synchronized (this) {
            wakeUps.add(wakeUp);
            if (hasTimer) {
                return;
            }
            hasTimer = true;
        }
        timer.accept(onTimer, DELAY_NS_MAX);
    }

    void flush() {
        for (Runnable wakeUp = poll(); wakeUp != null; wakeUp = poll()) {
            wakeUp.run();
        }
    }

    private synchronized Runnable poll() {
        return wakeUps.poll();
    }

    private void onTimer() {
        synchronized (this) {
            hasTimer = false;
        }
        sender = null; // a thread that waits for each reply is delayed only once
        flush();
    }
}
