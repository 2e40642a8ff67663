package io.stele.client.internal;

import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Stops the network threads from a separate thread, so that {@code close()} returns even if a handler never does. */
public final class Shutdown {
    /** How long {@code close()} waits for application code. */
    public static final long WAIT_NS = TimeUnit.SECONDS.toNanos(3);

    private final String name;
    private final Runnable task;

    /** Runs the task instead of a new thread, or null. */
    private final @Nullable Executor executor;

    private boolean isStarted;
    private volatile @Nullable Thread thread;

    public Shutdown(String name, Runnable task, @Nullable Executor executor) {
        this.executor = executor;
        this.name = name;
        this.task = task;
    }

    public synchronized void start() {
        if (isStarted) {
            return;
        }
        if (executor != null) {
            executor.execute(task);
        } else {
            thread = new Thread(task, name);
            thread.setDaemon(true);
            thread.start();
        }
        isStarted = true; // only now, because a full heap may prevent the start
    }

    public boolean inShutdownThread() {
        return Thread.currentThread().equals(thread);
    }

    public void await(long deadlineNs) {
        if (thread == null || inShutdownThread()) {
            return;
        }
        try {
            TimeUnit.NANOSECONDS.timedJoin(thread, deadlineNs - System.nanoTime());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return;
        }
        if (thread.isAlive()) {
            System.getLogger(Shutdown.class.getName())
                    .log(
                            System.Logger.Level.WARNING,
                            "a listener or handler is still running after close(); {0} finishes when it returns",
                            name);
        }
    }
}
