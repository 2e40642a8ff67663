package io.stele.server.platform;

/** Whether the host has cores for threads that move bytes in place of the node thread. */
public final class SpareCores {
    /** With fewer, the node, the gateway and the threads that write to the disk need them all. */
    private static final int PROCESSORS_MIN = 4;

    private SpareCores() {}

    /** Follows a container's CPU limit, and {@code -XX:ActiveProcessorCount}. */
    public static boolean exist() {
        return Runtime.getRuntime().availableProcessors() >= PROCESSORS_MIN;
    }
}
