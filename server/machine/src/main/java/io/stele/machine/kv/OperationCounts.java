package io.stele.machine.kv;

/** Counts the operations applied since this state was loaded. Not replicated. */
public final class OperationCounts implements CountsView {
    long puts;
    long putBytes;
    long deletes;
    public long txns;
    public long leasesGranted;
    public long leasesRevoked;
    public long leasesExpired;

    @Override
    public long puts() {
        return puts;
    }

    @Override
    public long putBytes() {
        return putBytes;
    }

    @Override
    public long deletes() {
        return deletes;
    }

    @Override
    public long txns() {
        return txns;
    }

    @Override
    public long leasesGranted() {
        return leasesGranted;
    }

    @Override
    public long leasesRevoked() {
        return leasesRevoked;
    }

    @Override
    public long leasesExpired() {
        return leasesExpired;
    }
}
