package io.stele.perf.process;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/**
 * The times when this process was stopped or descheduled. Servers on the same machine were probably paused too, so the
 * checks subtract these times. A lease does not age while its leader is paused.
 */
public final class ProcessPauses implements AutoCloseable {
    private static final long LOOK_NS = TimeUnit.MILLISECONDS.toNanos(10);

    /** A longer time between two clock reads is a pause. */
    private static final long SHORTEST_NS = TimeUnit.MILLISECONDS.toNanos(250);

    private final List<long[]> spans = new ArrayList<>();
    private volatile boolean isOver;

    /** Records only the pauses that are added explicitly. */
    public ProcessPauses() {}

    /** Starts a thread that detects pauses. */
    public static ProcessPauses watched() {
        ProcessPauses pauses = new ProcessPauses();
        Thread thread = new Thread(pauses::look, "standstills");
        thread.setDaemon(true);
        thread.start();
        return pauses;
    }

    private void look() {
        long lastNs = System.nanoTime();
        while (!isOver) {
            LockSupport.parkNanos(LOOK_NS);
            long nowNs = System.nanoTime();
            if (nowNs - lastNs > SHORTEST_NS) {
                add(lastNs, nowNs);
            }
            lastNs = nowNs;
        }
    }

    public synchronized void add(long fromNs, long toNs) {
        spans.add(new long[] {fromNs, toNs});
    }

    /** The paused part of the interval. */
    public synchronized long within(long fromNs, long toNs) {
        long sum = 0;
        for (long[] span : spans) {
            sum += Math.max(0, Math.min(toNs, span[1]) - Math.max(fromNs, span[0]));
        }
        return sum;
    }

    public synchronized int count() {
        return spans.size();
    }

    /** The total length of all pauses. */
    public synchronized long totalNs() {
        return spans.stream().mapToLong(span -> span[1] - span[0]).sum();
    }

    @Override
    public void close() {
        isOver = true;
    }
}
