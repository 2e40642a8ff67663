package io.stele.client;

import io.stele.client.SteleException.Reason;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Counts the requests in flight and their bytes, from their admission to their end. A request is admitted while both
 * are below their limits, so a long one neither starves nor needs a limit that fits it.
 */
final class Capacity {
    /** Both numbers are in one word, with the bytes in these low bits. */
    private static final int BYTES_BITS = 40;

    private static final long ONE = 1L << BYTES_BITS;

    private final AtomicLong used = new AtomicLong();
    private final long countMax;
    private final long bytesMax;

    Capacity(ClientContext context) {
        countMax = (long) context.inFlightMax * context.connectionCount;
        bytesMax = context.inFlightBytesMax;
    }

    boolean isAvailable() {
        return admits(used.get(), false);
    }

    boolean tryAcquire(int length, boolean hasPriority) {
        for (long now = used.get(); admits(now, hasPriority); now = used.get()) {
            if (used.compareAndSet(now, now + ONE + length)) {
                return true;
            }
        }
        return false;
    }

    void acquire(int length) {
        used.addAndGet(ONE + length);
    }

    void release(int length) {
        used.addAndGet(-ONE - length);
    }

    int count() {
        return (int) (used.get() / ONE);
    }

    long bytes() {
        return used.get() % ONE;
    }

    /** The limit that refuses requests. */
    Reason shortage() {
        return bytes() >= bytesMax ? Reason.TOO_MANY_BYTES_IN_FLIGHT : Reason.TOO_MANY_IN_FLIGHT;
    }

    String describe(Reason shortage) {
        return shortage == Reason.TOO_MANY_BYTES_IN_FLIGHT
                ? "too many bytes in flight: inFlightBytesMax is " + bytesMax
                : "too many requests in flight";
    }

    private boolean admits(long now, boolean hasPriority) {
        return hasPriority
                ? now / ONE < countMax + MemberConnection.RENEWALS_MAX
                : now / ONE < countMax && now % ONE < bytesMax;
    }
}
