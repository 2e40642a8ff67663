package io.stele.client.internal;

import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/**
 * The threads on which recipes and timeouts advance. Not part of the API.
 *
 * <p>The common pool cannot serve here: application tasks that wait for a recipe may occupy all of its threads. This
 * pool starts a thread whenever none is free, so a task that blocks delays no other. Idle threads end.
 */
public final class Background {
    public static final Executor EXECUTOR = new ThreadPoolExecutor(
            0, Integer.MAX_VALUE, 1, TimeUnit.SECONDS, new SynchronousQueue<>(), daemons("stele-background"));

    private static final ScheduledThreadPoolExecutor TIMER = new ScheduledThreadPoolExecutor(1, daemons("stele-timer"));

    static {
        TIMER.setRemoveOnCancelPolicy(true);
        TIMER.setKeepAliveTime(5, TimeUnit.SECONDS);
        TIMER.allowCoreThreadTimeOut(true);
    }

    private Background() {}

    /** Runs the task on the executor after a delay. */
    public static Future<?> schedule(long delayNs, Runnable task) {
        return TIMER.schedule(() -> EXECUTOR.execute(task), delayNs, TimeUnit.NANOSECONDS);
    }

    private static ThreadFactory daemons(String name) {
        return task -> {
            Thread thread = new Thread(task, name);
            thread.setDaemon(true);
            return thread;
        };
    }
}
