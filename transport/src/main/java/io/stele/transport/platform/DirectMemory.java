package io.stele.transport.platform;

import io.netty.util.internal.PlatformDependent;

/** The JVM's direct memory limit, which {@code bin/stele} derives from the container's. */
public final class DirectMemory {
    private DirectMemory() {}

    /** The JVM's limit, in bytes. */
    public static long limit() {
        return PlatformDependent.maxDirectMemory();
    }
}
