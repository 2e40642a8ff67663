package io.stele.server.config;

/** The default of {@code --io-threads}. It is fixed at the start, and follows a container's limits. */
final class IoThreads {
    /** With fewer, a hand-off between two threads costs more than it frees. */
    private static final int CORES_MIN = 4;

    private static final int COUNT_MAX = 8;

    /** Each thread has buffers of its own, so a member with little memory gets few, however many cores it has. */
    private static final long HEAP_BYTES_PER_THREAD = 30L * 1024 * 1024;

    private IoThreads() {}

    static int forThisHost(ThreadingMode mode) {
        return count(
                mode,
                Runtime.getRuntime().availableProcessors(),
                Runtime.getRuntime().maxMemory());
    }

    /** The other half of the cores is for the node, the peers, the gateway and the disk. A node thread that spins
     * keeps its sockets: I/O threads sleep, so each write would wait for two wake-ups. */
    static int count(ThreadingMode mode, int cores, long heapBytes) {
        return cores < CORES_MIN || mode == ThreadingMode.DEDICATED
                ? 0
                : (int) Math.min(Math.min(cores / 2, COUNT_MAX), heapBytes / HEAP_BYTES_PER_THREAD);
    }
}
