package io.stele.node.platform;

import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Returns to the system the memory that a burst of work has left behind. Neither the JVM nor the C library does so by
 * itself: the heap shrinks, and unreachable direct buffers are freed, only in a collection of the whole heap, which a
 * quiet process never needs.
 *
 * <p>A collection pauses the member. So it happens only after a quiet interval, and only if the process has grown
 * since the last one: a member under a steady load is not paused again. The start counts as the first burst.
 */
public final class MemoryReturn {
    static final long INTERVAL_NS = TimeUnit.SECONDS.toNanos(20);
    static final long GROWTH_BYTES_MIN = 16L << 20;

    /**
     * An interval is quiet if the process has used or waited for less than a third of a core. On a host that is short
     * of CPU time, a collection could take long enough to cause an election.
     */
    static final int QUIET_SHARE = 3;

    /** A full collection of more than this could take as long as an election timeout. */
    private static final long COLLECTED_BYTES_MAX = 256L << 20;

    /** The process, or a test's model of it. */
    interface Usage {
        /** The time for which its threads have run, or waited to run. */
        long cpuNs();

        long residentBytes();

        void giveBack();
    }

    private final Usage usage;
    private long intervalBeganNs;
    private long cpuNs;
    /** The least resident memory since the last return. */
    private long floorBytes;

    /** For a process that runs nothing but the server. */
    public MemoryReturn(long nowNs) {
        this(new ThisProcess(), nowNs);
    }

    MemoryReturn(Usage usage, long nowNs) {
        this.usage = usage;
        beginInterval(nowNs, usage.cpuNs());
    }

    /** Collects the garbage and returns the free memory at once. */
    public static void now() {
        Runtime runtime = Runtime.getRuntime();
        if (runtime.totalMemory() - runtime.freeMemory() <= COLLECTED_BYTES_MAX || collectsConcurrently()) {
            System.gc();
        }
        LinuxMemory.INSTANCE.trim();
    }

    private static boolean collectsConcurrently() {
        List<String> flags = ManagementFactory.getRuntimeMXBean().getInputArguments();
        return flags.contains("-XX:+UseG1GC") && flags.contains("-XX:+ExplicitGCInvokesConcurrent");
    }

    /** Call it every few seconds or more often, on a thread that may block. */
    public void poll(long nowNs) {
        long elapsedNs = nowNs - intervalBeganNs;
        if (elapsedNs < INTERVAL_NS) {
            return;
        }
        long usedNs = usage.cpuNs(); // reads a file for each thread
        boolean isQuiet = (usedNs - cpuNs) * QUIET_SHARE < elapsedNs;
        if (isQuiet && usage.residentBytes() - floorBytes >= GROWTH_BYTES_MIN) {
            usage.giveBack();
            usedNs = usage.cpuNs();
            floorBytes = Long.MAX_VALUE;
        }
        beginInterval(nowNs, usedNs);
    }

    private void beginInterval(long nowNs, long usedNs) {
        intervalBeganNs = nowNs;
        cpuNs = usedNs;
        floorBytes = Math.min(floorBytes, usage.residentBytes());
    }

    private static final class ThisProcess implements Usage {
        private long lastRunQueueNs;
        private long waitedNs;

        @Override
        public long cpuNs() {
            long runQueueNs = ThreadScheduling.runQueueNs();
            waitedNs += Math.max(0, runQueueNs - lastRunQueueNs); // the sum falls when a thread ends
            lastRunQueueNs = runQueueNs;
            Duration used = ProcessHandle.current().info().totalCpuDuration().orElse(Duration.ZERO);
            return used.toNanos() + waitedNs;
        }

        @Override
        public long residentBytes() {
            return LinuxMemory.INSTANCE.anonymousBytes();
        }

        @Override
        public void giveBack() {
            now();
        }
    }
}
