package io.stele.machine;

import io.stele.machine.kv.LeaseTable;
import io.stele.machine.kv.LeaseVisitor;
import io.stele.machine.lease.LeaseObserver;
import io.stele.machine.lease.LeaseOperations;
import io.stele.machine.record.LeaseRecord;

/** Read access to the leases. */
public final class LeasesView {
    private final LeaseTable leases;
    private final LeaseOperations leaseOperations;

    LeasesView(StateParts state) {
        leases = state.leases;
        leaseOperations = state.leaseOperations;
    }

    public long count() {
        return leases.count();
    }

    /** Seconds that a lease was granted for, or -1. */
    public long ttl(long leaseId) {
        return leases.ttl(leaseId);
    }

    public void forEach(LeaseVisitor visitor) {
        leases.visit(0, Integer.MAX_VALUE, visitor);
    }

    /** Visits leases in unsigned ID order, from an id on, at most {@code limit}; returns how many. */
    public int visit(long fromId, int limit, LeaseVisitor visitor) {
        return leases.visit(fromId, limit, visitor);
    }

    /** False if there is no such lease. */
    public boolean find(long leaseId, LeaseRecord into) {
        return leases.find(leaseId, into);
    }

    /** Sets the observer of lease changes. */
    public void observer(LeaseObserver observer) {
        leaseOperations.observer(observer);
    }
}
