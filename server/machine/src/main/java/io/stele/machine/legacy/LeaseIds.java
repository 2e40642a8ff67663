package io.stele.machine.legacy;

import java.util.function.LongPredicate;

/** Chooses a lease's ID for an entry of a leader before 0.4.0, which left that to the state machine. */
public final class LeaseIds {
    private LeaseIds() {}

    public static long free(long logIndex, LongPredicate exists) {
        long mixed = (logIndex ^ (logIndex >>> 31)) * 0x9E3779B97F4A7C15L;
        long leaseId = (mixed ^ (mixed >>> 29)) & Long.MAX_VALUE;
        while (leaseId == 0 || exists.test(leaseId)) {
            leaseId = (leaseId + 1) & Long.MAX_VALUE;
        }
        return leaseId;
    }
}
