package io.stele.client.internal.request;

import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;

/** Runs one listener's notifications in order and never concurrently, on another executor's threads. */
public final class SerialExecutor implements Executor {
    private final Executor executor;
    private final ConcurrentLinkedQueue<Runnable> queue = new ConcurrentLinkedQueue<>();
    private final AtomicInteger count = new AtomicInteger();

    public SerialExecutor(Executor executor) {
        this.executor = executor;
    }

    @Override
    public void execute(Runnable task) {
        queue.add(task);
        if (count.getAndIncrement() == 0) {
            executor.execute(this::drain);
        }
    }

    public boolean isIdle() {
        return count.get() == 0;
    }

    private void drain() {
        do {
            CallbackQueue.runLogged(queue.poll());
        } while (count.decrementAndGet() > 0);
    }
}
