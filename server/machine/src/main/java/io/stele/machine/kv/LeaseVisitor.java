package io.stele.machine.kv;

import io.stele.machine.record.LeaseRecord;

/** Receives leases one at a time. */
public interface LeaseVisitor {
    /** The record is only valid until the call returns. */
    void onLease(LeaseRecord lease);
}
