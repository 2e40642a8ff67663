package io.stele.transport.server.limit;

import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;

/**
 * Counts the memory of one use against its limit. Every request queue and every budget of the gateway has one, and
 * decides what happens at the limit. Thread-safe.
 */
public final class MemoryAccount {
    private final AtomicLong bytes = new AtomicLong();
    private final long shareBytes;
    private final long limitBytes;
    private final BooleanSupplier isReserveUsedUp;

    /** An account that stands alone, and has no reserve to draw on. */
    public MemoryAccount(long limitBytes) {
        this(limitBytes, limitBytes, () -> true);
    }

    /** An account that may go beyond its share, into a reserve that it has in common with others. */
    public MemoryAccount(long shareBytes, long limitBytes, BooleanSupplier isReserveUsedUp) {
        this.shareBytes = shareBytes;
        this.limitBytes = limitBytes;
        this.isReserveUsedUp = isReserveUsedUp;
    }

    /** Adds bytes whatever the limit, or with a negative number returns them. Returns the new total. */
    public long add(long length) {
        long total = bytes.addAndGet(length);
        assert total >= 0 : "more bytes were returned than were charged";
        return total;
    }

    /** Adds bytes unless the account is full. An empty account therefore accepts any length. */
    public boolean tryAdd(long length) {
        if (isFull()) {
            return false;
        }
        add(length);
        return true;
    }

    public long bytes() {
        return bytes.get();
    }

    /** Sets the total, for a use that one thread measures. */
    public void bytes(long total) {
        bytes.lazySet(total);
    }

    /** What this use can have whatever the others hold. */
    public long shareBytes() {
        return shareBytes;
    }

    /** The limit at which the account is full: its share, plus the part of the reserve that it may still borrow. */
    public long limitBytes() {
        return limitBytes;
    }

    /** Whether the account is at its limit, so that its user should apply back pressure. */
    public boolean isFull() {
        return bytes() >= limitBytes || isOverdrawn();
    }

    /** Whether this use is beyond its share, and the reserve is used up. */
    public boolean isOverdrawn() {
        return bytes() > shareBytes && isReserveUsedUp.getAsBoolean();
    }
}
