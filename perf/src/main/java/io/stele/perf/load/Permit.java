package io.stele.perf.load;

/** What a load may take of a store. Any thread may call it. */
public interface Permit {
    /** For servers that the benchmark has started: any number of bytes, and no lease. */
    Permit UNLIMITED = new Permit() {};

    /** Reserves space for a write. If it returns false, the load must end. */
    default boolean tryWrite(long bytes) {
        return true;
    }

    /** A write whose space was reserved has ended. */
    default void onWritten(long bytes) {}

    /** The ID of one of the run's leases, from any number; 0 if it has none. */
    default long lease(long number) {
        return 0;
    }

    /**
     * An estimate of what one version adds to a store. It allows for a half-empty page, for the record's header and for
     * the tombstone of the clean-up.
     */
    static long storedBytes(int keyLength, int valueLength) {
        long pair = (long) keyLength + valueLength;
        return pair + Math.min(pair, 4096) + tombstoneBytes(keyLength) + 64;
    }

    /** An estimate of what deleting one key adds to a store. */
    static long tombstoneBytes(int keyLength) {
        return 2L * keyLength + 64;
    }
}
