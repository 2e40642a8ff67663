package io.stele.perf.load;

import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.util.Arrays;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;

/** Real time, and this JVM's threads. */
public final class SystemClock implements Clock {
    private final ThreadMXBean threads = ManagementFactory.getThreadMXBean();

    @Override
    public long nanoTime() {
        return System.nanoTime();
    }

    @Override
    public long epochMs() {
        return System.currentTimeMillis();
    }

    @Override
    public void parkUntil(long timeNs) {
        LockSupport.parkNanos(timeNs - System.nanoTime());
    }

    @Override
    public Repetition every(long periodNs, Runnable task) {
        AtomicBoolean isClosed = new AtomicBoolean();
        CompletableFuture<Void> started = new CompletableFuture<>();
        CompletableFuture<Void> ended = started.thenRun(() -> repeat(periodNs, task, isClosed));
        Thread thread = new Thread(() -> started.complete(null), "bench-timer");
        thread.setDaemon(true);
        thread.start();
        return () -> {
            isClosed.set(true);
            LockSupport.unpark(thread);
            ended.join();
        };
    }

    private void repeat(long periodNs, Runnable task, AtomicBoolean isClosed) {
        for (long dueNs = nanoTime() + periodNs; !isClosed.get(); parkUntil(dueNs)) {
            if (nanoTime() >= dueNs) {
                task.run();
                dueNs += ((nanoTime() - dueNs) / periodNs + 1) * periodNs;
            }
            if (isClosed.get()) {
                return; // the task may have used up the permit of unpark
            }
        }
    }

    @Override
    public Map<Long, Long> threadCpuNs() {
        return Arrays.stream(threads.getAllThreadIds())
                .boxed()
                .collect(Collectors.toMap(id -> id, threads::getThreadCpuTime));
    }
}
