package io.stele.machine.range;

import io.stele.machine.kv.FoundVersions;
import io.stele.machine.kv.KeyRange;
import io.stele.machine.kv.KeySpace;
import io.stele.machine.kv.Prefetcher;
import io.stele.machine.kv.ReplyEncoder;
import io.stele.machine.kv.ReplyOutline;
import io.stele.machine.kv.SlicedRead;
import io.stele.machine.kv.Steps;
import io.stele.machine.kv.YieldHook;
import io.stele.machine.record.KeyRecord;
import io.stele.machine.record.MachineLimits;
import io.stele.machine.record.RevisionView;
import io.stele.protocol.ApiError;
import io.stele.protocol.MessageSequence;
import io.stele.protocol.ReplyLengths;
import io.stele.protocol.codec.ErrorCode;
import io.stele.protocol.codec.SortOrder;
import io.stele.protocol.codec.SortTarget;
import io.stele.storage.page.io.Fetch;
import java.nio.charset.StandardCharsets;
import java.util.function.Consumer;
import org.agrona.ExpandableArrayBuffer;

/**
 * A range read in slices at one revision, while the state machine keeps applying between them. Each slice is one
 * RangeReply. Only the position, the row order of a sorted range, and the {@link FoundVersions} of a measured one are
 * kept between slices.
 *
 * <p>The scan reads versions, not a frozen copy, and skips later changes. Removal of compacted versions stops at the
 * revision of the oldest open scan, so a scan must be closed.
 *
 * <p>A pair is written only when the next one has been found, or the range has ended. So the last slice has the last
 * pair together with the count, which Kubernetes relies on.
 */
public final class RangeScan implements SlicedRead {
    /** The error when the sort budget is exhausted. */
    public static final String TOO_MANY_TO_SORT = "stele: too many keys to sort";

    /** A transaction's range calls the yield hook after this many rows or bytes: milliseconds, even on a cold disk. */
    private static final int ROWS_PER_YIELD = 256;

    private static final int BYTES_PER_YIELD = 64 * 1024;

    /** A sort with a limit up to this drops the rows that cannot be among its first, as for the owner of a lock. */
    private static final int SHORT_LIMIT_MAX = 256;

    /** It does so whenever it has this many times the rows that it keeps. */
    private static final int ROWS_PER_KEPT = 8;

    /** The phase of a scan. */
    private enum State {
        /** Delivers rows in the order of their keys, or counts them. */
        ROWS,
        /** Collects rows to be sorted. */
        COLLECTING,
        SORTING,
        /** Delivers sorted rows. */
        SORTED,
        /** Delivers the rows that the measuring pass has kept. */
        FOUND,
        DONE
    }

    private final KeySpace space;
    private final MachineLimits limits;
    private final SortBudget sortBudget;
    private final RangeQuery query = new RangeQuery();
    private final RowCursor cursor;
    private final RangePairs pairs;
    private final RangeCounter counter;
    private final RangePrefetcher prefetcher;
    private final RevisionView content = new RevisionView();

    /** Null for the scans of a transaction that is applied, and of an outline. */
    private final PageCounts pageCounts;

    /** The row that has been found and not written yet, with its key if only keys are wanted. */
    private final KeyRecord held = new KeyRecord();

    private final ExpandableArrayBuffer heldKey = new ExpandableArrayBuffer();
    private int heldKeyLength;
    private boolean hasHeld;

    private Consumer<RangeScan> onClose;
    private SortedRows sortedRows;
    private State state = State.DONE;
    private boolean suspended;
    private long revision;
    private int changeCount;
    private long headerRevision;
    private boolean isMeasuring;
    private boolean keepsAllRows;

    /** Whether it writes into a reply that is built in one piece, and may be cut. */
    private boolean isNested;
    /** Whether its slices are frames of their own, which go to the client as they are. */
    private boolean hasOwnFrames;
    /** Keys in the range, or -1 while they are being counted. */
    private long knownCount;

    private long rowsSeen;
    private long matched;
    private boolean more;
    private int sortedPosition;
    private long foundLeft;
    private int frameRows;
    private long stepCount;

    public RangeScan(KeySpace space, MachineLimits limits, SortBudget sortBudget, PageCounts pageCounts) {
        this.pageCounts = pageCounts;
        this.space = space;
        this.limits = limits;
        this.sortBudget = sortBudget;
        cursor = new RowCursor(space);
        prefetcher = new RangePrefetcher(space);
        pairs = new RangePairs(space, limits);
        counter = new RangeCounter(space, limits, pageCounts != null);
    }

    /** For applies: whether a sort has too many rows is part of what a session stores, in all releases. */
    public RangeScan keepAllSortedRows() {
        keepsAllRows = true;
        return this;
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
        changeCount = KeySpace.ALL_CHANGES;
        isMeasuring = false;
        knownCount = countWithoutScan(revision);
        start();
        return null;
    }

    /** Starts the scan for a source of a {@link ReplyOutline}. {@code count} is -1 if it is not known. */
    void openSource(int visibleChanges, long count, boolean onlyMeasures) {
        revision = query.revision;
        changeCount = visibleChanges;
        isMeasuring = onlyMeasures;
        knownCount = count;
        start();
    }

    /** Instead of {@link #openSource}, delivers the next pairs that were measured; false if they were not kept. */
    boolean openFound(long pairCount) {
        if (pairs.found.isComplete()) {
            foundLeft = pairCount;
            suspended = false;
            state = State.FOUND;
        }
        return pairs.found.isComplete();
    }

    private void start() {
        rowsSeen = 0;
        matched = 0;
        more = false;
        hasHeld = false;
        isNested = false;
        hasOwnFrames = false;
        sortedPosition = 0;
        boolean sorted = query.isSorted() && !query.countOnly && knownCount != 0;
        sortedRows = sorted ? new SortedRows(space) : null;
        suspended = knownCount < 0 || (knownCount > 0 && !query.countOnly);
        if (suspended) {
            cursor.openSuspended(query.range(), revision, changeCount);
            state = sorted ? State.COLLECTING : State.ROWS;
        } else {
            state = State.SORTED; // with no rows
        }
    }

    @Override
    public void beginMeasuring(ReplyEncoder slice, ReplyLengths lengths) {
        isMeasuring = true;
        if (!pairs.tryKeep(slice, lengths)) {
            rewind(true);
        }
    }

    @Override
    public void rewind(boolean onlyMeasures) {
        isMeasuring = onlyMeasures;
        if (state == State.DONE) {
            knownCount = count();
        }
        if (!onlyMeasures && openFound(pairs.found.count())) {
            return;
        }
        if (sortedRows == null) {
            start();
        } else {
            state = State.SORTED;
            sortedPosition = 0;
        }
    }

    /** Reads the keys since the list's last page, or the changes since its revision, whichever are fewer. */
    private long countWithoutScan(long atRevision) {
        KeyRange range = query.range();
        int rowsMax = (int) Math.min(PageCounts.GAP_ROWS_MAX, space.revision() - atRevision);
        if (rowsMax == 0 || pageCounts == null || range.isSingleKey() || range.isEmptyRange()) {
            return counter.count(query, atRevision);
        }
        long count = pageCounts.count(range, atRevision, rowsMax);
        count = count < 0 ? counter.count(query, atRevision) : count;
        boolean mayReadMore = count < 0 && rowsMax < PageCounts.GAP_ROWS_MAX;
        return mayReadMore ? pageCounts.count(range, atRevision, PageCounts.GAP_ROWS_MAX) : count;
    }

    private void rememberCount() {
        KeyRange range = query.range();
        if (sortedRows == null && knownCount >= 0) { // the cursor has stopped on the row after the page
            pageCounts.remember(range, cursor.nextKey(), revision, knownCount - rowsSeen);
        } else {
            byte[] start = new byte[range.keyLength()];
            range.buffer().getBytes(range.keyOffset(), start);
            pageCounts.remember(range, start, revision, count());
        }
    }

    /** In a dry run, instead of {@link #open}: what that and the first slice read. */
    public void fetchFirst(int bytes) {
        fetchFromStart(limits.scanRowsPerSlice(), bytes, false);
    }

    /** Likewise for {@link #runNested}. */
    public void fetchWhole() {
        fetchFromStart(Integer.MAX_VALUE, limits.wholeReplyLength(), true);
    }

    private void fetchFromStart(int rows, int bytes, boolean isWhole) {
        long at = query.revision <= 0 ? space.revision() : query.revision;
        KeyRange range = query.range();
        if (at > space.revision() || at < space.compactRevision()) {
            return;
        }
        knownCount = 0; // unless the count proves to be unknown
        space.prefetcher.dryRun.attempt(() -> knownCount = countWithoutScan(at));
        if (!query.countOnly || knownCount < 0) {
            long wanted = query.isSorted() ? query.sortedRowsWanted() : query.pairLimit;
            prefetcher
                    .of(query, at, wanted, knownCount >= 0, isWhole)
                    .rows(range.buffer(), range.keyOffset(), range.keyLength(), rows, bytes);
        }
    }

    @Override
    public boolean fetch(Fetch fetch, int bytes) {
        return !space.prefetcher.dryRun.isCold() || space.prefetcher.run(fetch, () -> fetchNext(bytes));
    }

    private void fetchNext(int bytes) {
        if (state == State.ROWS || state == State.COLLECTING) {
            long wanted =
                    state == State.ROWS ? query.pairLimit - matched : query.sortedRowsWanted() - sortedRows.count();
            if (hasHeld && !query.keysOnly) {
                fetchVersion(held.modRevision, held.modSubRevision);
            }
            long wholeRevision = changeCount == KeySpace.ALL_CHANGES ? revision : revision - 1;
            prefetcher.of(query, wholeRevision, wanted, knownCount >= 0, false).measuring(isMeasuring);
            cursor.fetchResumed(prefetcher, limits.scanRowsPerSlice(), bytes);
        } else if (state == State.SORTED && sortedRows != null) {
            fetchSorted(space.prefetcher, bytes);
        } else if (state == State.FOUND) {
            pairs.found.fetch(space.prefetcher, (int) Math.min(foundLeft, limits.scanRowsPerSlice()), bytes);
        }
    }

    private void fetchSorted(Prefetcher lookups, int bytes) {
        long end = Math.min(sortedRows.count(), query.pairLimit);
        end = Math.min(end, (long) sortedPosition + limits.scanRowsPerSlice());
        for (int i = sortedPosition; i < end && !lookups.isExhausted(); i++) {
            fetchVersion(sortedRows.main(i), sortedRows.sub(i));
            if (!query.keysOnly && lookups.valueBytes() >= lookups.lead(bytes)) {
                return;
            }
        }
    }

    private void fetchVersion(long main, int sub) {
        Prefetcher lookups = space.prefetcher;
        if (isMeasuring || query.keysOnly) {
            lookups.dryRun.attempt(() -> lookups.header(main, sub));
        } else {
            lookups.dryRun.attempt(() -> lookups.version(main, sub));
        }
    }

    /** The keys in the range, once the scan is done. */
    long count() {
        return knownCount >= 0 ? knownCount : rowsSeen;
    }

    /** Whether the limit has left pairs out, once the scan is done. */
    boolean hasMore() {
        return more;
    }

    /** Rises with the {@link Steps} that it takes to count, find, sort and deliver rows. */
    public long stepCount() {
        return stepCount + counter.stepCount() + (pageCounts == null ? 0 : pageCounts.stepCount());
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
    public long heldRevision() {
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
        hasOwnFrames = true;
        frameRows = 0;
        boolean readsKeys = state != State.FOUND;
        if (!step(reply, bytes, limits.scanRowsPerSlice())) {
            byte[] text = TOO_MANY_TO_SORT.getBytes(StandardCharsets.US_ASCII);
            reply.error(ErrorCode.RESOURCE_EXHAUSTED, text, query.correlationId, headerRevision, true);
        } else if (state == State.DONE) {
            reply.endRange(at, frameRows, count(), more, false);
            if (readsKeys && more && count() > limits.scanRowsPerSlice()) {
                rememberCount();
            }
        } else if (frameRows > 0) {
            reply.endRange(at, frameRows, 0, false, true);
        } else {
            reply.cancel(at);
        }
        return state != State.DONE;
    }

    /** Ends the source of a {@link ReplyOutline}. The pairs that were measured stay. */
    void closeSource() {
        state = State.DONE;
        if (sortedRows != null) {
            sortBudget.giveBack(sortedRows.count());
            sortedRows = null;
        }
    }

    /** Ends the scan. Its resources are used for the next one. */
    @Override
    public void close() {
        pairs.clear();
        closeSource();
        if (onClose != null) {
            Consumer<RangeScan> taker = onClose;
            onClose = null;
            taker.accept(this);
        }
    }

    /**
     * Writes the range that the sequence is on as one part of a transaction's reply, until that reply is cut. It cuts
     * the reply itself if it is unfinished when its {@link #stepCount} reaches {@code stepsEnd}.
     */
    public void runNested(MessageSequence request, ReplyEncoder reply, long stepsEnd, YieldHook yieldHook) {
        int at = reply.beginRange(0, headerRevision, true);
        reply.sources().addRange(at, request, revision, query.revision <= 0 ? space.changeCount() : changeCount);
        isNested = true;
        frameRows = 0;
        while (state != State.DONE && !reply.isCut()) {
            if (!step(reply, BYTES_PER_YIELD, ROWS_PER_YIELD)) {
                reply.abandon(TOO_MANY_TO_SORT);
                return;
            }
            if (state != State.DONE && stepCount() >= stepsEnd) {
                reply.cut();
            }
            yieldHook.run();
        }
        reply.endRange(at, frameRows, state == State.DONE ? count() : knownCount, more, false);
    }

    /** Continues for about this many bytes and rows; false if the sort budget is exhausted, which ends the scan. */
    boolean step(ReplyEncoder reply, int bytes, int rows) {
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
            case SORTED -> deliverSorted(reply, bytesEnd, rows);
            case FOUND -> deliverFound(reply, bytesEnd, rows);
            case DONE -> throw new IllegalStateException("the scan has ended");
        }
        return true;
    }

    private void deliver(ReplyEncoder reply, int bytesEnd, int rows) {
        long stepsEnd = stepCount + rows;
        for (int seen = 0; stepCount < stepsEnd && reply.length() < bytesEnd; seen++) {
            int result = nextRow(stepsEnd, more || query.countOnly);
            if (result == RowCursor.PAUSED) {
                break;
            }
            if (result == RowCursor.END || (onRow(reply) && knownCount >= 0)) {
                writeHeld(reply);
                state = State.DONE;
                return;
            }
            if (space.prefetcher.shouldEndSlice(seen + 1)) {
                break;
            }
        }
        suspend();
    }

    private int nextRow(long stepsEnd, boolean onlyCounts) {
        int result = cursor.next((int) (stepsEnd - stepCount), onlyCounts);
        stepCount += cursor.skippedCount() + (result == RowCursor.ROW ? Steps.ofKey(cursor.keyLength()) : 0);
        return result;
    }

    /** Returns true when no further row will be delivered. */
    private boolean onRow(ReplyEncoder reply) {
        rowsSeen++;
        if (more || query.countOnly) {
            return more;
        }
        KeyRecord row = query.keysOnly || query.hasFilters() ? cursor.row() : cursor.rowRevision();
        if (!query.accepts(row.modRevision, row.createRevision)) {
            return false;
        }
        if (matched == query.pairLimit) {
            more = true;
            return true;
        }
        matched++;
        writeHeld(reply);
        hasHeld = true;
        held.createRevision = row.createRevision;
        held.modRevision = row.modRevision;
        held.modSubRevision = row.modSubRevision;
        held.version = row.version;
        held.lease = 0;
        if (query.keysOnly) {
            heldKeyLength = cursor.keyLength();
            heldKey.putBytes(0, cursor.keyBuffer(), cursor.keyOffset(), heldKeyLength);
        }
        return false;
    }

    private void writeHeld(ReplyEncoder reply) {
        if (!hasHeld || (isNested && !reply.takesPair())) {
            return;
        }
        hasHeld = false;
        frameRows++;
        if (query.keysOnly) {
            pairs.writeKey(heldKey, 0, heldKeyLength, held, reply);
        } else {
            pairs.write(held.modRevision, held.modSubRevision, reply, hasOwnFrames);
        }
    }

    private void deliverFound(ReplyEncoder reply, int bytesEnd, int rows) {
        for (int seen = 0; foundLeft > 0 && seen < rows && reply.length() < bytesEnd; seen++) {
            pairs.writeFound(reply, hasOwnFrames);
            foundLeft--;
            stepCount++;
            frameRows++;
            if (space.prefetcher.shouldEndSlice(seen + 1)) {
                break;
            }
        }
        if (foundLeft == 0) {
            state = State.DONE;
        }
    }

    private boolean collect(int rows) {
        long wanted = query.sortedRowsWanted();
        long stepsEnd = stepCount + rows;
        while (stepCount < stepsEnd) {
            // Once enough rows are collected, the rest of the range is read only to count its keys.
            boolean isFull = sortedRows.count() >= wanted;
            int result = isFull && knownCount >= 0 ? RowCursor.END : nextRow(stepsEnd, false);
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
                dropLateRows();
            }
        }
        suspend();
        return true;
    }

    /** Thousands of a lock's contenders may be sorting its keys at once. One more row shows that there are more. */
    private void dropLateRows() {
        if (keepsAllRows || query.pairLimit > SHORT_LIMIT_MAX || query.sortTarget() == SortTarget.VALUE.value()) {
            return;
        }
        int keptCount = (int) query.pairLimit + 1;
        if (sortedRows.count() >= ROWS_PER_KEPT * keptCount) {
            long before = sortedRows.stepCount();
            sortBudget.giveBack(sortedRows.count() - keptCount);
            sortedRows.keepFirst(query.sortTarget(), query.sortOrder == SortOrder.DESCEND.value(), keptCount);
            stepCount += sortedRows.stepCount() - before;
        }
    }

    private void finishCollecting() {
        sortedRows.order(query.sortTarget(), query.sortOrder == SortOrder.DESCEND.value(), query.pairLimit);
        more = sortedRows.count() > query.pairLimit;
        state = State.SORTING;
    }

    private void sort(ReplyEncoder reply, int bytesEnd, int steps) {
        if (state != State.SORTING) {
            return;
        }
        long before = sortedRows.stepCount();
        boolean isSorted = sortedRows.sort(steps);
        stepCount += sortedRows.stepCount() - before;
        if (isSorted) {
            state = State.SORTED;
            if (!space.prefetcher.dryRun.isCold()) { // or else after a dry run
                deliverSorted(reply, bytesEnd, steps);
            }
        }
    }

    private void deliverSorted(ReplyEncoder reply, int bytesEnd, int rows) {
        long total = sortedRows == null ? 0 : Math.min(sortedRows.count(), query.pairLimit);
        long end = Math.min(total, (long) sortedPosition + rows);
        while (sortedPosition < end && reply.length() < bytesEnd && (!isNested || reply.takesPair())) {
            long main = sortedRows.main(sortedPosition);
            int sub = sortedRows.sub(sortedPosition);
            sortedPosition++;
            stepCount++;
            frameRows++;
            if (query.keysOnly) {
                held.modRevision = main;
                held.modSubRevision = sub;
                space.fill(held, content);
                held.lease = query.omitsLease() ? 0 : held.lease;
                pairs.writeKey(content.buffer(), content.keyOffset(), content.keyLength(), held, reply);
            } else {
                pairs.write(main, sub, reply, hasOwnFrames);
            }
        }
        if (sortedPosition >= total) {
            state = State.DONE;
        }
    }

    private void suspend() {
        cursor.suspend();
        suspended = true;
    }

    private long sortKey(KeyRecord row) {
        if (query.sortTarget() == SortTarget.VERSION.value()) {
            return row.version;
        }
        return query.sortTarget() == SortTarget.CREATE.value() ? row.createRevision : row.modRevision;
    }
}
