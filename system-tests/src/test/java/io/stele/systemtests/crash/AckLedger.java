package io.stele.systemtests.crash;

import java.util.concurrent.atomic.AtomicLongArray;

/**
 * The sent and the acknowledged writes of each key. A key's values are ascending numbers, so after a crash a read must
 * return at least the last acknowledged one and at most the last sent one.
 */
final class AckLedger {
    private final AtomicLongArray sent;
    private final AtomicLongArray acknowledged;

    AckLedger(int keyCount) {
        sent = new AtomicLongArray(keyCount);
        acknowledged = new AtomicLongArray(keyCount);
    }

    /** The number to write next. */
    long onSend(int key) {
        return sent.incrementAndGet(key);
    }

    void onAcknowledged(int key, long number) {
        acknowledged.accumulateAndGet(key, number, Math::max);
    }

    /** Checks the number read after a crash; returns the violation, or null. */
    String verify(int key, long number) {
        long low = acknowledged.get(key);
        long high = sent.get(key);
        if (number < low) {
            return "key " + key + ": read " + number + " but " + low + " was acknowledged: a write is lost";
        }
        return number > high ? "key " + key + ": read " + number + " but only " + high + " were sent" : null;
    }

    /** Takes the number read after a restart as the key's state, which settles the writes with an unknown outcome. */
    void settle(int key, long number) {
        acknowledged.set(key, number);
        sent.set(key, number);
    }

    long acknowledgedCount() {
        long sum = 0;
        for (int i = 0; i < acknowledged.length(); i++) {
            sum += acknowledged.get(i);
        }
        return sum;
    }
}
