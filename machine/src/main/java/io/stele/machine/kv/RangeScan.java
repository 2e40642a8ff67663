package io.stele.machine.kv;

import io.stele.index.KeyRecord;
import io.stele.machine.record.MachineLimits;
import io.stele.machine.record.RevisionView;
import io.stele.storage.page.Fetch;
import io.stele.transport.ApiError;
import io.stele.transport.codec.ErrorCode;
import io.stele.transport.codec.SortOrder;
import io.stele.transport.codec.SortTarget;
import java.nio.charset.StandardCharsets;
import java.util.function.Consumer;
import org.agrona.DirectBuffer;

/**
 * A range read in slices at one revision, while the state machine keeps applying between them. Each slice is one
 * RangeReply. Only the position and, for a sorted range, the row order are kept between slices.
 *
 * <p>The scan reads versions, not a frozen copy, and skips later changes. Removal of compacted versions stops at the
 * revision of the oldest open scan, so a scan must be closed.
 */
public final class RangeScan implements SlicedRead {
    private static final byte[] TOO_MANY_TO_SORT = "stele: too many keys to sort".getBytes(StandardCharsets.US_ASCII);

    /** A transaction's range calls the yield hook after this many rows or bytes: milliseconds, even on a cold disk. */
    private static final int ROWS_PER_YIELD = 256;

    private static final int BYTES_PER_YIELD = 64 * 1024;

    /** The phase of a scan. */
    private enum State {
        /** Delivers rows in the order of their keys, or counts them. */
        ROWS,
        /** Collects rows to be sorted. */
        COLLECTING,
        SORTING,
        /** Delivers sorted rows. */
        SORTED,
        DONE
    }

    private final KeySpace space;
    private final MachineLimits limits;
    private final SortBudget sortBudget;
    private final RangeQuery query = new RangeQuery();
    private final RowCursor cursor;
    private final RangeCounter counter;
    private final RangePrefetcher prefetcher;
    private final RevisionView content = new RevisionView();

    private Consumer<RangeScan> onClose;
    private SortedRows sortedRows;
    private State state = State.DONE;
    private boolean suspended;
    private long revision;
    private long headerRevision;
    /** Keys in the range, or -1 while they are being counted. */
    private long knownCount;

    private long rowsSeen;
    private long matched;
    private boolean more;
    private int sortedPosition;
    private int frameRows;

    public RangeScan(KeySpace space, MachineLimits limits, SortBudget sortBudget) {
        this.space = space;
        this.limits = limits;
        this.sortBudget = sortBudget;
        cursor = new RowCursor(space);
        prefetcher = new RangePrefetcher(space);
        counter = new RangeCounter(space, limits);
    }

    public RangeQuery query() {
        return query;
    }

    /** Starts the scan for {@link #query}. Returns the error, or null. */
    public ApiError open() {
        headerRevision = space.revision();
        if (query.revision > headerRevision) {
            return ApiError.FUTURE_REVISION;
        }
        revision = query.revision <= 0 ? headerRevision : query.revision;
        if (revision < space.compactRevision()) {
            return ApiError.COMPACTED;
        }
        rowsSeen = 0;
        matched = 0;
        more = false;
        suspended = false;
        knownCount = counter.count(query.range(), revision);
        if (query.countOnly && knownCount >= 0) {
            state = State.SORTED;
            sortedPosition = 0;
            sortedRows = null;
            return null;
        }
        cursor.open(query.range(), revision);
        boolean sorted = query.isSorted() && !query.countOnly;
        state = sorted ? State.COLLECTING : State.ROWS;
        sortedRows = sorted ? new SortedRows(space) : null;
        sortedPosition = 0;
        return null;
    }

    /** In a probe, instead of {@link #open}: what that and the first slice read. */
    public void fetchFirst(int bytes) {
        fetchFromStart(limits.scanRowsPerSlice(), bytes, false);
    }

    /** Likewise for {@link #runNested}. */
    void fetchWhole() {
        fetchFromStart(Integer.MAX_VALUE, Integer.MAX_VALUE, true);
    }

    private void fetchFromStart(int rows, int bytes, boolean isWhole) {
        long at = query.revision <= 0 ? space.revision() : query.revision;
        KeyRange range = query.range();
        if (at > space.revision() || at < space.compactRevision()) {
            return;
        }
        knownCount = 0; // unless the count proves to be unknown
        space.prefetcher.probe.attempt(() -> knownCount = counter.count(range, at));
        if (!query.countOnly || knownCount < 0) {
            long wanted = query.isSorted() ? query.sortedRowsWanted() : query.pairLimit;
            prefetcher
                    .of(query, at, wanted, knownCount >= 0, isWhole)
                    .rows(range.buffer(), range.keyOffset(), range.keyLength(), rows, bytes);
        }
    }

    @Override
    public boolean fetch(Fetch fetch, int bytes) {
        return !space.prefetcher.probe.isCold() || space.prefetcher.run(fetch, () -> fetchNext(bytes));
    }

    private void fetchNext(int bytes) {
        if (state == State.ROWS || state == State.COLLECTING) {
            long wanted =
                    state == State.ROWS ? query.pairLimit - matched : query.sortedRowsWanted() - sortedRows.count();
            prefetcher.of(query, revision, wanted, knownCount >= 0, false);
            cursor.fetchResumed(prefetcher, limits.scanRowsPerSlice(), bytes);
        } else if (state == State.SORTED && sortedRows != null) {
            fetchSorted(space.prefetcher, bytes);
        }
    }

    private void fetchSorted(Prefetcher lookups, int bytes) {
        long end = Math.min(sortedRows.count(), query.pairLimit);
        end = Math.min(end, (long) sortedPosition + limits.scanRowsPerSlice());
        for (int i = sortedPosition; i < end && !lookups.isExhausted(); i++) {
            int position = i;
            lookups.probe.attempt(() -> lookups.version(sortedRows.main(position), sortedRows.sub(position)));
            if (!query.keysOnly && lookups.valueBytes() >= lookups.lead(bytes)) {
                return;
            }
        }
    }

    /** Sets the callback that recycles the scan when it is closed. */
    public void onClose(Consumer<RangeScan> taker) {
        onClose = taker;
    }

    /** The revision that is being read. */
    public long revision() {
        return revision;
    }

    @Override
    public boolean isDone() {
        return state == State.DONE;
    }

    public long correlationId() {
        return query.correlationId;
    }

    @Override
    public boolean next(ReplyEncoder reply, int bytes) {
        if (state == State.DONE) {
            throw new IllegalStateException("the scan has ended");
        }
        int at = reply.beginRange(query.correlationId, headerRevision, false);
        frameRows = 0;
        if (!step(reply, bytes, limits.scanRowsPerSlice())) {
            reply.error(ErrorCode.RESOURCE_EXHAUSTED, TOO_MANY_TO_SORT, query.correlationId, headerRevision, true);
        } else if (state == State.DONE) {
            endRange(reply, at);
        } else if (frameRows > 0) {
            reply.endRange(at, frameRows, 0, false, true);
        } else {
            reply.cancel(at);
        }
        return state != State.DONE;
    }

    /** Ends the scan. Its resources are used for the next one. */
    @Override
    public void close() {
        state = State.DONE;
        if (sortedRows != null) {
            sortBudget.giveBack(sortedRows.count());
            sortedRows = null;
        }
        if (onClose != null) {
            Consumer<RangeScan> taker = onClose;
            onClose = null;
            taker.accept(this);
        }
    }

    /** Writes all of the range as one part of a transaction's reply. */
    void runNested(ReplyEncoder reply, YieldHook yieldHook) {
        int at = reply.beginRange(0, headerRevision, true);
        frameRows = 0;
        while (state != State.DONE) {
            if (!step(reply, BYTES_PER_YIELD, ROWS_PER_YIELD)) {
                reply.overflow();
                return;
            }
            yieldHook.run();
        }
        endRange(reply, at);
    }

    private void endRange(ReplyEncoder reply, int at) {
        reply.endRange(at, frameRows, knownCount >= 0 ? knownCount : rowsSeen, more, false);
    }

    /** Continues for about this many bytes and rows; false if the sort budget is exhausted, which ends the scan. */
    private boolean step(ReplyEncoder reply, int bytes, int rows) {
        int bytesEnd = bytes > Integer.MAX_VALUE - reply.length() ? Integer.MAX_VALUE : reply.length() + bytes;
        if (suspended) {
            cursor.resume();
            suspended = false;
        }
        switch (state) {
            case ROWS -> deliver(reply, bytesEnd, rows);
            case COLLECTING -> {
                if (!collect(rows)) {
                    state = State.DONE;
                    return false;
                }
                sort(reply, bytesEnd, rows);
            }
            case SORTING -> sort(reply, bytesEnd, rows);
            case SORTED -> deliverSorted(reply, bytesEnd);
            case DONE -> throw new IllegalStateException("the scan has ended");
        }
        return true;
    }

    private void deliver(ReplyEncoder reply, int bytesEnd, int rows) {
        for (int seen = 0; seen < rows && reply.length() < bytesEnd; seen++) {
            int result = cursor.next(rows - seen);
            if (result == RowCursor.END) {
                state = State.DONE;
                return;
            }
            if (result == RowCursor.PAUSED) {
                break;
            }
            rowsSeen++;
            if (reply.isOverflowed() || (onRow(reply) && knownCount >= 0)) {
                state = State.DONE;
                return;
            }
            if (space.prefetcher.shouldEndSlice(seen + 1)) {
                break;
            }
        }
        suspend();
    }

    /** Returns true when no further row will be delivered. */
    private boolean onRow(ReplyEncoder reply) {
        KeyRecord row = cursor.row();
        if (more || query.countOnly || !query.accepts(row.modRevision, row.createRevision)) {
            return more;
        }
        if (matched == query.pairLimit) {
            more = true;
            return true;
        }
        matched++;
        frameRows++;
        if (query.keysOnly) {
            encodeKey(reply, cursor.keyBuffer(), cursor.keyOffset(), cursor.keyLength(), row);
        } else {
            reply.keyValue(space.content(row.modRevision, row.modSubRevision, content), row.modRevision);
        }
        return false;
    }

    private boolean collect(int rows) {
        long wanted = query.sortedRowsWanted();
        for (int seen = 0; seen < rows; seen++) {
            // Once enough rows are collected, the rest of the range is read only to count its keys.
            boolean isFull = sortedRows.count() >= wanted;
            int result = isFull && knownCount >= 0 ? RowCursor.END : cursor.next(rows - seen);
            if (result == RowCursor.END) {
                finishCollecting();
                return true;
            }
            if (result == RowCursor.PAUSED) {
                break;
            }
            KeyRecord row = cursor.row();
            rowsSeen++;
            if (!isFull && query.accepts(row.modRevision, row.createRevision)) {
                if (!sortBudget.take()) {
                    return false;
                }
                sortedRows.add(row.modRevision, row.modSubRevision, sortKey(row));
            }
        }
        suspend();
        return true;
    }

    private void finishCollecting() {
        sortedRows.order(query.sortTarget, query.sortOrder == SortOrder.DESCEND.value());
        more = sortedRows.count() > query.pairLimit;
        state = State.SORTING;
    }

    private void sort(ReplyEncoder reply, int bytesEnd, int steps) {
        if (state == State.SORTING && sortedRows.sort(steps)) {
            state = State.SORTED;
            if (!space.prefetcher.probe.isCold()) { // or else after a probe
                deliverSorted(reply, bytesEnd);
            }
        }
    }

    private void deliverSorted(ReplyEncoder reply, int bytesEnd) {
        long total = sortedRows == null ? 0 : Math.min(sortedRows.count(), query.pairLimit);
        while (sortedPosition < total && reply.length() < bytesEnd && !reply.isOverflowed()) {
            long main = sortedRows.main(sortedPosition);
            space.content(main, sortedRows.sub(sortedPosition), content);
            sortedPosition++;
            frameRows++;
            if (query.keysOnly) {
                reply.keyOnly(
                        content.buffer(),
                        content.keyOffset(),
                        content.keyLength(),
                        content.createRevision(),
                        main,
                        content.version(),
                        query.omitsLease() ? 0 : content.lease());
            } else {
                reply.keyValue(content, main);
            }
        }
        if (sortedPosition >= total || reply.isOverflowed()) {
            state = State.DONE;
        }
    }

    private void encodeKey(ReplyEncoder reply, DirectBuffer key, int offset, int length, KeyRecord row) {
        long lease = query.omitsLease() ? 0 : row.lease;
        reply.keyOnly(key, offset, length, row.createRevision, row.modRevision, row.version, lease);
    }

    private void suspend() {
        cursor.suspend();
        suspended = true;
    }

    private long sortKey(KeyRecord row) {
        if (query.sortTarget == SortTarget.VERSION.value()) {
            return row.version;
        }
        return query.sortTarget == SortTarget.CREATE.value() ? row.createRevision : row.modRevision;
    }
}
