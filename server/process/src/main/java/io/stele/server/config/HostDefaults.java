package io.stele.server.config;

import io.stele.index.IndexContext;
import io.stele.settings.ConfigException;
import io.stele.settings.ThreadingMode;
import io.stele.transport.platform.DirectMemory;

/** The defaults that follow the host's cores and memory, or a container's limits. They are fixed at the start. */
public final class HostDefaults {
    /** With fewer, a hand-off between two threads costs more than it frees. */
    private static final int CORES_MIN = 4;

    /** The node, sync and peer threads spin on one core each, and all other threads share the rest. */
    static final int DEDICATED_CORES_MIN = 4;

    private static final int IO_THREADS_MAX = 8;

    /** Each thread has buffers of its own, so a member with little memory gets few, however many cores it has. */
    private static final long HEAP_BYTES_PER_THREAD = 30L * 1024 * 1024;

    private HostDefaults() {}

    /** Whether other threads should move the bytes, so that the node thread only orders and applies. */
    public static boolean hasSpareCores() {
        return Runtime.getRuntime().availableProcessors() >= CORES_MIN;
    }

    /** Threads that spin on too few cores keep each other, and the heartbeats, waiting for whole time slices. */
    static void requireCores(ThreadingMode mode, int cores) {
        if (mode == ThreadingMode.DEDICATED && cores < DEDICATED_CORES_MIN) {
            throw new ConfigException("--threading-mode DEDICATED needs at least " + DEDICATED_CORES_MIN
                    + " cores, but this process may use " + cores
                    + "; raise its CPU affinity or limit, or use --threading-mode SHARED");
        }
    }

    static int ioThreads(ThreadingMode mode) {
        return ioThreads(
                mode,
                Runtime.getRuntime().availableProcessors(),
                Runtime.getRuntime().maxMemory());
    }

    /** The other half of the cores is for the node, the peers, the gateway and the disk. A node thread that spins
     * keeps its sockets: I/O threads sleep, so each write would wait for two wake-ups. */
    static int ioThreads(ThreadingMode mode, int cores, long heapBytes) {
        return cores < CORES_MIN || mode == ThreadingMode.DEDICATED
                ? 0
                : (int) Math.min(Math.min(cores / 2, IO_THREADS_MAX), heapBytes / HEAP_BYTES_PER_THREAD);
    }

    static long keyIndexBytes() {
        return keyIndexBytes(DirectMemory.limit());
    }

    /** The index is outside both the heap and the direct memory, in the fifth of the memory that those leave. */
    static long keyIndexBytes(long directBytes) {
        return Math.max(IndexContext.BYTES_MIN, Math.min(IndexContext.BYTES_DEFAULT, directBytes / 8));
    }
}
