package io.stele.harness.platform;

import com.sun.management.ThreadMXBean;
import java.lang.management.ManagementFactory;

/** Counts a thread's allocations on the heap. */
public final class Allocation {
    private static final ThreadMXBean THREADS = (ThreadMXBean) ManagementFactory.getThreadMXBean();

    private Allocation() {}

    /** The bytes that the calling thread has allocated since it started. */
    public static long bytes() {
        return THREADS.getCurrentThreadAllocatedBytes();
    }
}
