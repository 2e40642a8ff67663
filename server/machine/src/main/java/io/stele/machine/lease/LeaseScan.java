package io.stele.machine.lease;

import io.stele.machine.kv.KeySpace;
import io.stele.machine.kv.LeaseTable;
import io.stele.machine.kv.ReplyEncoder;
import io.stele.machine.kv.SlicedRead;
import io.stele.machine.range.SortBudget;
import io.stele.machine.range.SortedRows;
import io.stele.machine.record.LeaseRecord;
import io.stele.protocol.ApiError;
import java.util.function.LongPredicate;
import java.util.function.ToLongFunction;

/**
 * Lists all leases by expiry time, as etcd does, with ties in unsigned ID order. A lease that is granted or ends during
 * the scan may or may not be listed.
 */
final class LeaseScan implements SlicedRead {
    private enum State {
        COLLECTING,
        SORTING,
        DELIVERING,
        DONE
    }

    private final LeaseTable leases;
    private final ToLongFunction<LeaseRecord> msLeft;
    private final LongPredicate isPermitted;
    private final SortBudget sortBudget;
    private final SortedRows rows;
    private final long correlationId;
    private final long revision;
    private final int stepsPerSlice;
    private State state = State.COLLECTING;
    private long nextId;
    private ApiError refusal;
    private int deliveredCount;

    LeaseScan(
            LeaseTable leases,
            ToLongFunction<LeaseRecord> msLeft,
            LongPredicate isPermitted,
            KeySpace space,
            SortBudget sortBudget,
            long correlationId,
            int stepsPerSlice) {
        this.leases = leases;
        this.msLeft = msLeft;
        this.isPermitted = isPermitted;
        this.sortBudget = sortBudget;
        this.correlationId = correlationId;
        this.stepsPerSlice = stepsPerSlice;
        rows = new SortedRows(space);
        revision = space.revision();
    }

    @Override
    public boolean next(ReplyEncoder reply, int bytes) {
        if (state == State.COLLECTING) {
            collect();
        }
        if (refusal != null) {
            reply.error(refusal, correlationId, revision);
            state = State.DONE;
        }
        if (state == State.SORTING && rows.sort(stepsPerSlice)) {
            state = State.DELIVERING;
        }
        if (state == State.DELIVERING) {
            deliver(reply, Math.max(1, bytes / ReplyEncoder.LEASE_ITEM_LENGTH));
        }
        return state != State.DONE;
    }

    private void collect() {
        int count = leases.visit(nextId, stepsPerSlice, this::add);
        if (count < stepsPerSlice || nextId == 0) { // the ID with all bits set is the last
            rows.orderBySortKey();
            state = State.SORTING;
        }
    }

    private void add(LeaseRecord lease) {
        nextId = lease.leaseId + 1;
        if (refusal != null) {
            return;
        }
        if (!isPermitted.test(lease.leaseId)) {
            refusal = ApiError.PERMISSION_DENIED;
        } else if (!sortBudget.take()) {
            refusal = ApiError.TOO_MANY_REQUESTS;
        } else {
            rows.add(lease.leaseId, 0, Math.max(0, msLeft.applyAsLong(lease)));
        }
    }

    private void deliver(ReplyEncoder reply, int leasesMax) {
        int end = (int) Math.min(rows.count(), (long) deliveredCount + leasesMax);
        boolean isPartial = end < rows.count();
        if (deliveredCount == 0) {
            reply.leaseLeases(correlationId, revision, rows.count(), isPartial);
        } else {
            reply.continuation(correlationId, isPartial);
        }
        while (deliveredCount < end) {
            reply.leaseItem(rows.main(deliveredCount++));
        }
        if (!isPartial) {
            state = State.DONE;
        }
    }

    @Override
    public void rewind(boolean isMeasuring) {
        deliveredCount = 0;
        state = State.DELIVERING;
    }

    @Override
    public boolean isDone() {
        return state == State.DONE;
    }

    @Override
    public void close() {
        state = State.DONE;
        sortBudget.giveBack(rows.count());
    }
}
