package io.stele.transport.peer;

import java.util.function.Consumer;

/** Runs blocking work for the polling thread, one task at a time, on a thread that lives as long as the task. */
final class BackgroundTask {
    private final String threadName;
    private final Consumer<Throwable> errors;
    private Thread thread;

    BackgroundTask(String threadName, Consumer<Throwable> errors) {
        this.threadName = threadName;
        this.errors = errors;
    }

    boolean isRunning() {
        return thread != null && thread.isAlive();
    }

    /** Does nothing while the previous task is running. */
    void start(Runnable task) {
        if (isRunning()) {
            return;
        }
        thread = new Thread(task, threadName);
        thread.setDaemon(true);
        thread.setUncaughtExceptionHandler((failed, e) -> errors.accept(e));
        try {
            thread.start();
        } catch (OutOfMemoryError e) { // the thread limit is reached; callers retry
            errors.accept(e);
        }
    }
}
