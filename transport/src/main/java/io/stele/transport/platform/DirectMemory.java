package io.stele.transport.platform;

import io.netty.util.internal.PlatformDependent;

/** Sizes the budgets for requests and responses from the JVM's direct memory limit, which follows the container's. */
public final class DirectMemory {
    /** With this much or more, the budgets have their full sizes. */
    private static final long FULL_BYTES = 448L * 1024 * 1024;

    private DirectMemory() {}

    /** The JVM's limit, in bytes. */
    public static long limit() {
        return PlatformDependent.maxDirectMemory();
    }

    /** A budget of this full size: halved for each halving of the limit. */
    public static long budget(long fullBytes) {
        return budget(fullBytes, limit());
    }

    static long budget(long fullBytes, long limit) {
        long bytes = fullBytes;
        for (long covered = Math.max(1, limit); covered < FULL_BYTES; covered *= 2) {
            bytes /= 2;
        }
        return bytes;
    }
}
