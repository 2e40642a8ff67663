package io.stele.machine.record;

/** The replicated state of one lease. Reusable. Times are in seconds. */
public final class LeaseRecord {
    public long leaseId;
    public long ttl;
    public long grantedIndex;
    public long remaining;
    public long epoch;

    public long leaseId() {
        return leaseId;
    }

    /** The granted TTL. */
    public long ttl() {
        return ttl;
    }

    /** Log index of its grant, which tells two leases apart that had the same id. */
    public long grantedIndex() {
        return grantedIndex;
    }

    /** The TTL that a new leader starts from: that of the last checkpoint, or the granted one. */
    public long remaining() {
        return remaining;
    }

    /** The log index of the lease's last checkpoint, or of its grant. */
    public long epoch() {
        return epoch;
    }

    /** A hash of all fields but the ID, for the state's digest. */
    public long digest() {
        return epoch == grantedIndex ? ttl : (ttl * 31 + remaining) * 0x9E3779B97F4A7C15L + epoch;
    }
}
