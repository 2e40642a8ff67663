package io.stele.transport.client;

import java.util.concurrent.atomic.AtomicLong;

/** The memory of native frames that have partly arrived. Threads share it, so that no limit depends on their number. */
final class PartialFrames {
    private final long bytesMax;
    private final AtomicLong bytes = new AtomicLong();
    private final AtomicLong unauthenticatedBytes = new AtomicLong();

    PartialFrames(long bytesMax) {
        this.bytesMax = bytesMax;
    }

    /** Unauthenticated connections may take half of the budget. Counts the bytes even if it returns false. */
    boolean reserve(int length, boolean isUnauthenticated) {
        boolean fitsHalf = !isUnauthenticated || unauthenticatedBytes.addAndGet(length) <= bytesMax / 2;
        return bytes.addAndGet(length) <= bytesMax && fitsHalf;
    }

    void release(int length, boolean isUnauthenticated) {
        unauthenticatedBytes.addAndGet(isUnauthenticated ? -length : 0);
        long left = bytes.addAndGet(-length);
        assert left >= 0;
    }
}
