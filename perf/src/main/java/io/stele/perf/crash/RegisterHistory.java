package io.stele.perf.crash;

import java.util.concurrent.atomic.AtomicLong;

/**
 * The history of a key that one writer sets to 1, 2, 3, ..., waiting for each acknowledgement. The register is
 * linearizable if and only if each read returns at least what was acknowledged or read before it began, and at most
 * what had been sent when it ended. Each write is applied once, so the key's version equals its number.
 */
final class RegisterHistory {
    private final AtomicLong sent = new AtomicLong();

    /** The highest number that was acknowledged or read. */
    private final AtomicLong floor = new AtomicLong();

    /** The number to write. */
    long onSend() {
        return sent.incrementAndGet();
    }

    void onAcknowledged(long number) {
        floor.accumulateAndGet(number, Math::max);
    }

    /** The lowest number that a read which begins now may return. */
    long onRead() {
        return floor.get();
    }

    /** Returns the read's violation, or null. */
    String check(String key, long floorBefore, long number, long version) {
        long limit = sent.get();
        floor.accumulateAndGet(number, Math::max);
        if (number < floorBefore) {
            return key + ": read " + number + " after " + floorBefore + " was acknowledged or read: lost or stale";
        }
        if (number > limit) {
            return key + ": read " + number + " but only " + limit + " were sent";
        }
        return version == number
                ? null
                : key + ": " + number + " was written as version " + version + ": not once each";
    }

    long acknowledged() {
        return floor.get();
    }
}
