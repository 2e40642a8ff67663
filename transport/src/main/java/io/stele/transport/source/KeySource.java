package io.stele.transport.source;

/**
 * The contents of another store at one revision, for an import. Leases are listed first, in their current state. A
 * lease that the list misses appears only in {@link Keys#onKey}, and is then fetched with {@link #lease}.
 *
 * <p>All failures are {@link KeySourceException}s.
 */
public interface KeySource extends AutoCloseable {
    /** A description of the source, for messages. */
    String description();

    /** Whether the source has authentication enabled. */
    boolean isProtected();

    /** The revision that is read. */
    long revision();

    /** The number of keys at that revision. */
    long keyCount();

    /** Reports all leases. */
    void leases(Leases leases);

    /** Reports one lease, or nothing if it no longer exists. */
    void lease(long leaseId, Leases leases);

    /** Reports the next keys, in order. Returns false after the last. */
    boolean next(Keys keys);

    @Override
    void close();

    /** Receives leases. */
    interface Leases {
        /**
         * One lease.
         *
         * @param grantedSeconds the TTL that it was granted with
         * @param remainingSeconds its remaining TTL
         */
        void onLease(long leaseId, long grantedSeconds, long remainingSeconds);
    }

    /** Receives keys. */
    interface Keys {
        void onKey(SourceKey key);
    }
}
