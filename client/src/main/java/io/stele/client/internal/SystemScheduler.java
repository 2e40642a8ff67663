package io.stele.client.internal;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.locks.LockSupport;

/** The JVM's clock and the {@link Background} threads. */
public final class SystemScheduler implements Scheduler {
    @Override
    public long nanoTime() {
        return System.nanoTime();
    }

    @Override
    public long random(long origin, long bound) {
        return ThreadLocalRandom.current().nextLong(origin, bound);
    }

    @Override
    public void execute(Runnable task) {
        Background.EXECUTOR.execute(task);
    }

    @Override
    public Runnable schedule(Runnable task, long delayNs) {
        Future<?> timer = Background.schedule(delayNs, task);
        return () -> timer.cancel(false);
    }

    @Override
    public void park(long durationNs) {
        LockSupport.parkNanos(durationNs);
    }

    @Override
    public void await(CompletableFuture<?> future) throws InterruptedException {
        try {
            Signal.of(future.handle((value, failure) -> true)).get();
        } catch (ExecutionException e) {
            throw new AssertionError("a handled future cannot fail", e);
        }
    }
}
