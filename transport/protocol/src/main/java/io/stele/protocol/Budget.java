package io.stele.protocol;

import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Divides a quantity that is limited for the whole member, such as bytes of heap, among clients. Thread-safe.
 *
 * <pre>
 *   member --+-- address --+-- connection
 *            |             +-- connection
 *            +-- address ----- connection
 * </pre>
 *
 * <p>One rule applies at each level: <b>a holder may have seven eighths of what the others leave</b>. So the largest
 * holder is refused first, and one that has nothing is refused only when nothing is left. Nothing is taken back.
 *
 * <p>The fraction leaves a proxy most of a member, and the others a useful part beside a client that leaks. It cannot
 * change, because the replicated tables of sessions and tokens use it too.
 */
public final class Budget {
    /**
     * How many times as much as is still free a holder may have. A proxy must get most of a member, and a client that
     * leaks must leave a useful part. The replicated tables of released feature levels divide their places by this
     * value, so it is part of the state machine's rules, and must not change.
     */
    private static final int HELD_PER_FREE = 7;

    private final long limit;
    private final AtomicLong held = new AtomicLong();
    private final Map<Object, Address> addresses = new HashMap<>();

    /** What the connections of one address hold together. */
    private static final class Address {
        final Object key;
        final AtomicLong held = new AtomicLong();
        int holderCount;

        Address(Object key) {
            this.key = key;
        }
    }

    public Budget(long limit) {
        this.limit = Math.min(limit, Long.MAX_VALUE / (HELD_PER_FREE + 1));
    }

    /** The rule: how much more a holder may take of what is free. It is positive while {@code held < 7 * free}. */
    public static long room(long held, long free) {
        return -Math.floorDiv(held - HELD_PER_FREE * free, HELD_PER_FREE + 1);
    }

    /** Opens the account of a connection. Equal keys, including null, are one address. */
    public synchronized Holder open(Object key) {
        Address address = addresses.computeIfAbsent(key, Address::new);
        address.holderCount++;
        return new Holder(address);
    }

    /** What a holder directly below the member may have if it is alone. */
    public long holderMax() {
        return room(0, limit);
    }

    /** What all holders have. */
    public long held() {
        return held.get();
    }

    private synchronized void leave(Address address) {
        if (--address.holderCount == 0) {
            addresses.remove(address.key);
        }
    }

    /** What one connection holds. Once it is closed, it counts and refuses nothing. */
    public final class Holder {
        /** Null after the close. */
        private Address address;

        private long own;

        private Holder(Address address) {
            this.address = address;
        }

        /** Whether it may take this much. Threads that take at the same moment may exceed the limit by that each. */
        public synchronized boolean admits(long amount) {
            return address == null || amount <= 0 || amount <= room(own, room(address.held.get(), limit - held.get()));
        }

        /** Takes the amount if the rule admits it. */
        public synchronized boolean tryAdd(long amount) {
            boolean fits = admits(amount);
            if (fits) {
                add(amount);
            }
            return fits;
        }

        /** Takes the amount whatever the rule says, or with a negative number returns it. */
        public synchronized void add(long amount) {
            if (address != null) {
                own += amount;
                assert own >= 0 : "more was returned than was taken";
                address.held.addAndGet(amount);
                held.addAndGet(amount);
            }
        }

        /** Returns everything. */
        public synchronized void close() {
            if (address != null) {
                add(-own);
                leave(address);
                address = null;
            }
        }
    }
}
