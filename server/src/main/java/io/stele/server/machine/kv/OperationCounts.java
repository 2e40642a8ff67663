package io.stele.server.machine.kv;

/** Counts the operations applied since this state was loaded. Not replicated. */
public final class OperationCounts {
    long puts;
    long putBytes;
    long deletes;
    public long txns;
    public long leasesGranted;
    public long leasesRevoked;
    public long leasesExpired;

    public long puts() {
        return puts;
    }

    /** Bytes of the keys and values that were put. */
    public long putBytes() {
        return putBytes;
    }

    /** The number of keys deleted. */
    public long deletes() {
        return deletes;
    }

    public long txns() {
        return txns;
    }

    public long leasesGranted() {
        return leasesGranted;
    }

    public long leasesRevoked() {
        return leasesRevoked;
    }

    public long leasesExpired() {
        return leasesExpired;
    }
}
