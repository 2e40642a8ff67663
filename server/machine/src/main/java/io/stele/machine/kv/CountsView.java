package io.stele.machine.kv;

/** Read access to the {@link OperationCounts}. */
public interface CountsView {
    long puts();

    /** Bytes of the keys and values that were put. */
    long putBytes();

    /** The number of keys deleted. */
    long deletes();

    long txns();

    long leasesGranted();

    long leasesRevoked();

    long leasesExpired();
}
