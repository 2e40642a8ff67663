package io.stele.machine;

import io.stele.machine.auth.AuthOperations;
import io.stele.machine.auth.AuthTable;
import io.stele.machine.auth.Authorizer;
import io.stele.machine.auth.Principal;
import io.stele.machine.history.HistoryReader;
import io.stele.machine.index.Indexes;
import io.stele.machine.kv.CutValues;
import io.stele.machine.kv.KeySpace;
import io.stele.machine.kv.OperationCounts;
import io.stele.machine.kv.ReplyEncoder;
import io.stele.machine.kv.SlicedRead;
import io.stele.machine.kv.YieldHook;
import io.stele.machine.lease.LeaseOperations;
import io.stele.machine.range.OutlinedReply;
import io.stele.machine.range.PageCounts;
import io.stele.machine.range.PointReads;
import io.stele.machine.range.RangeQuery;
import io.stele.machine.range.RangeScan;
import io.stele.machine.range.SortBudget;
import io.stele.machine.record.MachineLimits;
import io.stele.machine.request.RequestType;
import io.stele.machine.txn.SlicedTxn;
import io.stele.machine.txn.Txn;
import io.stele.machine.txn.TxnRanges;
import io.stele.protocol.ApiError;
import io.stele.protocol.MessageSequence;
import io.stele.protocol.RequestFrame;
import io.stele.protocol.codec.LeaseTimeToLiveReplyDecoder;
import io.stele.storage.page.PageStore;
import io.stele.storage.page.io.Fetch;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.LongPredicate;
import java.util.function.LongSupplier;
import org.agrona.DirectBuffer;

/** Answers read requests from the applied state, and tracks the history that unfinished ones need. */
public final class Reads {
    private static final int SPARE_SCANS_MAX = 16;

    private final CurrentRequest request;
    private final MessageSequence sequence;
    private final MachineLimits limits;
    private final KeySpace space;
    private final LeaseOperations leaseOperations;
    private final Authorizer authorizer;
    private final Indexes indexes;
    private final AuthOperations auth;
    private final AuthTable authTable;
    private final SystemOperations systemOperations;
    private final SortBudget sortBudget;
    private final PageCounts pageCounts;
    private final PageStore store;
    private final List<HistoryHold> holds = new ArrayList<>();
    private final List<RangeScan> openScans = new ArrayList<>();
    private final List<RangeScan> spareScans = new ArrayList<>();
    private final Consumer<RangeScan> takeBack = this::release;
    private final OperationCounts counts;
    private final Txn txn;
    private final RangeScan dryRunScan;
    private final RangeQuery pointQuery = new RangeQuery();
    private final PointReads points;
    private LongSupplier historyHold = () -> Long.MAX_VALUE;

    Reads(StateParts state) {
        points = new PointReads(state.space);
        pageCounts = new PageCounts(state.space);
        RangeScan txnScan = new RangeScan(state.space, state.limits, state.txnSortBudget, pageCounts);
        txn = new Txn(state.space, state.leases, state.operations, state.limits, txnScan, points);
        request = new CurrentRequest(state);
        counts = state.counts;
        sequence = request.sequence;
        limits = state.limits;
        space = state.space;
        leaseOperations = state.leaseOperations;
        authorizer = state.authorizer;
        indexes = state.indexes;
        auth = state.auth;
        authTable = state.authTable;
        systemOperations = state.systemOperations;
        sortBudget = new SortBudget(limits.sortedRowsMax());
        store = state.store;
        dryRunScan = new RangeScan(space, limits, sortBudget, pageCounts);
    }

    /**
     * Answers a read. If the reply holds only the first slice, returns the continuation, which the caller must close.
     * If the reply, or its last slice, is {@linkplain ReplyEncoder#isCut cut}, the caller has to {@link #expand} it.
     */
    public SlicedRead read(DirectBuffer buffer, int offset, int length, int sliceBytes, ReplyEncoder reply) {
        return read(Principal.ANONYMOUS, buffer, offset, length, sliceBytes, reply);
    }

    /** The same for a principal that the {@link Authorizer} has accepted. */
    public SlicedRead read(
            Principal principal, DirectBuffer buffer, int offset, int length, int sliceBytes, ReplyEncoder reply) {
        sequence.wrap(buffer, offset, length);
        sequence.next();
        reply.wholeLength(limits.wholeReplyLength());
        switch (RequestType.of(sequence.templateId())) {
            case RANGE -> {
                return readRange(sliceBytes, reply);
            }
            case TXN -> {
                return readTxn(buffer, offset, length, reply);
            }
            case LEASE_TIME_TO_LIVE -> leaseOperations.readTimeToLive(sequence, -1, reply);
            case LEASE_LEASES -> {
                LongPredicate isPermitted = leaseId -> authorizer.mayListLease(principal, leaseId);
                SlicedRead scan = leaseOperations.readAll(sequence, isPermitted, sortBudget, limits.scanRowsPerSlice());
                return begin(scan, sliceBytes, reply);
            }
            case SELECT -> {
                SlicedRead scan = indexes.queries().open(sequence, reply);
                return scan == null ? null : begin(scan, sliceBytes, reply);
            }
            case INDEX_LIST -> indexes.operations().list(request.correlationId(), reply);
            case AUTH_READ -> auth.read(sequence, reply);
            case ALARM -> systemOperations.alarm(sequence, space.revision(), reply);
            case ACCESS_CHECK ->
                reply.auth(request.correlationId(), space.revision(), authTable.revision(), authTable.isEnabled(), 0);
            default -> throw new IllegalArgumentException("not a read: " + sequence.templateId());
        }
        return null;
    }

    /** Answers a lease TTL request with {@code secondsLeft}, if the lease exists. Returns the number of keys. */
    public int readTimeToLive(DirectBuffer buffer, int offset, int length, long secondsLeft, ReplyEncoder reply) {
        sequence.wrap(buffer, offset, length);
        sequence.next();
        reply.wholeLength(limits.wholeReplyLength());
        return leaseOperations.readTimeToLive(sequence, secondsLeft, reply);
    }

    /** Whether {@link #read} can run without waiting for the disk. If not, ask again when {@code fetch} has ended. */
    public boolean fetch(DirectBuffer buffer, int offset, int length, int sliceBytes, Fetch fetch) {
        return space.prefetcher.run(fetch, () -> {
            sequence.wrap(buffer, offset, length).next();
            switch (RequestType.of(sequence.templateId())) {
                case RANGE -> fetchRange(sliceBytes);
                case TXN -> txn.fetch(buffer, offset, length, true);
                case SELECT -> indexes.queries().fetchFirst(sequence, sliceBytes);
                default -> {}
            }
        });
    }

    private void fetchRange(int sliceBytes) {
        RangeQuery query = dryRunScan.query();
        query.wrap(sequence.buffer(), sequence.bodyOffset(), sequence.blockLength(), sequence.version());
        if (query.range().isSingleKey()) {
            points.fetch(query);
        } else {
            dryRunScan.fetchFirst(sliceBytes);
        }
    }

    /**
     * Opens the reply that an {@linkplain ReplyEncoder#outline outline} stands for, without reading any of it yet. The
     * state must have reached the reply's revision. Returns null if the history that it needs is gone.
     */
    public SlicedRead expand(DirectBuffer outline) {
        if (RequestFrame.templateId(outline, 0) == LeaseTimeToLiveReplyDecoder.TEMPLATE_ID) {
            return leaseOperations.readKeys(outline, store, limits.scanRowsPerSlice());
        }
        long oldest = OutlinedReply.oldestRevision(outline);
        if (oldest < space.historyBegin()) {
            return null;
        }
        RangeScan scan = new RangeScan(space, limits, sortBudget, null);
        return new OutlinedReply(space, scan, outline, limits.scanRowsPerSlice(), hold(oldest)::release);
    }

    /** Keeps all history that is readable now, and so all that the reply to a later write can need. */
    public HistoryHold holdHistory() {
        return hold(space.compactRevision());
    }

    /** Keeps the history of the read that has just been answered whole, until the result is closed. */
    public SlicedRead holdFinished() {
        return new FinishedRead(holdHistory());
    }

    /** See {@link CutValues}. */
    public CutValues cutValues(ReplyEncoder reply, int frameLength) {
        return new CutValues(space, reply, frameLength);
    }

    private HistoryHold hold(long revision) {
        if (holds.isEmpty() || holds.get(holds.size() - 1).revision != revision) {
            holds.removeIf(unused -> unused.holderCount == 0);
            holds.add(new HistoryHold(revision));
        }
        HistoryHold hold = holds.get(holds.size() - 1);
        hold.holderCount++;
        return hold;
    }

    /** The memory of the rows that unfinished reads have collected to sort them. */
    public long sortedBytes() {
        return sortBudget.takenBytes();
    }

    /** Whether a read has failed for too many rows to sort since the last call. */
    public boolean takeSortRefusal() {
        return sortBudget.takeRefusal();
    }

    /** Creates a reader of past changes. */
    public HistoryReader history() {
        return new HistoryReader(space);
    }

    /** Retains compacted history from the revision that the supplier returns. */
    public void historyHold(LongSupplier oldestWanted) {
        historyHold = oldestWanted;
    }

    /** Most transactions are short, so each is first tried in one piece. */
    private SlicedRead readTxn(DirectBuffer buffer, int offset, int length, ReplyEncoder reply) {
        ApiError error = txn.prepare(buffer, offset, length, limits.scanRowsPerSlice(), YieldHook.NONE);
        if (error != null && error != ApiError.TOO_MANY_OPERATIONS) {
            request.fail(error, txn.correlationId(), reply);
            return null;
        }
        counts.txns++;
        if (error != null) {
            return new SlicedTxn(space, buffer, offset, length, limits.scanRowsPerSlice(), holdHistory()::release);
        }
        txn.execute(offset, TxnRanges.Rule.MEASURED, reply);
        reply.finish(txn.correlationId(), space.revision());
        return null;
    }

    private SlicedRead readRange(int sliceBytes, ReplyEncoder reply) {
        pointQuery.wrap(sequence.buffer(), sequence.bodyOffset(), sequence.blockLength(), sequence.version());
        if (pointQuery.range().isSingleKey()) {
            readPoint(reply);
            return null;
        }
        RangeScan scan = spareScans.isEmpty()
                ? new RangeScan(space, limits, sortBudget, pageCounts)
                : spareScans.remove(spareScans.size() - 1);
        scan.query().wrap(sequence.buffer(), sequence.bodyOffset(), sequence.blockLength(), sequence.version());
        scan.onClose(takeBack);
        openScans.add(scan);
        ApiError error = scan.open();
        if (error != null) {
            request.fail(error, scan.correlationId(), reply);
            scan.close();
            return null;
        }
        return begin(scan, sliceBytes, reply);
    }

    /** Makes the first slice; null if that was all. */
    private static SlicedRead begin(SlicedRead read, int sliceBytes, ReplyEncoder reply) {
        if (read.next(reply, sliceBytes)) {
            return read;
        }
        read.close();
        return null;
    }

    private void readPoint(ReplyEncoder reply) {
        RangeQuery query = pointQuery;
        long newest = space.revision();
        long revision = query.revisionOr(newest);
        if (revision > newest || revision < space.compactRevision()) {
            ApiError error = revision > newest ? ApiError.FUTURE_REVISION : ApiError.COMPACTED;
            request.fail(error, query.correlationId, reply);
            return;
        }
        points.read(query, reply.beginRange(query.correlationId, newest, false), reply);
    }

    private void release(RangeScan scan) {
        openScans.remove(openScans.lastIndexOf(scan)); // most scans end before the next begins
        if (spareScans.size() < SPARE_SCANS_MAX) {
            spareScans.add(scan);
        }
    }

    /** The oldest revision that an open read or a watcher still needs. */
    long oldestScanRevision() {
        long oldest = Math.min(historyHold.getAsLong(), indexes.queries().oldestRevision());
        for (int i = 0; i < openScans.size(); i++) {
            oldest = Math.min(oldest, openScans.get(i).revision());
        }
        for (int i = 0; i < holds.size(); i++) {
            oldest = holds.get(i).holderCount == 0 ? oldest : Math.min(oldest, holds.get(i).revision);
        }
        return oldest;
    }
}
