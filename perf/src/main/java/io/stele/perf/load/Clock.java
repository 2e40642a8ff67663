package io.stele.perf.load;

import java.util.Map;

/** The generator's time and CPU. Tests simulate them. */
public interface Clock {
    /** A task that repeats. Closing waits until it is not running, and throws what it has thrown. */
    interface Repetition extends AutoCloseable {
        @Override
        void close();
    }

    long nanoTime();

    long epochMs();

    /** May return early. */
    void parkUntil(long timeNs);

    /** Runs the task beside the caller, first after one period. */
    Repetition every(long periodNs, Runnable task);

    /** The CPU time of each of the generator's threads, by its ID. */
    Map<Long, Long> threadCpuNs();
}
