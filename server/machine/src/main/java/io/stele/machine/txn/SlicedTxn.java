package io.stele.machine.txn;

import io.stele.machine.kv.KeySpace;
import io.stele.machine.kv.ReplyEncoder;
import io.stele.machine.kv.SlicedRead;
import io.stele.machine.kv.Steps;
import io.stele.machine.range.RangePrefetcher;
import io.stele.machine.range.RangeQuery;
import io.stele.machine.range.RowCursor;
import io.stele.machine.record.KeyRecord;
import io.stele.machine.record.RevisionView;
import io.stele.protocol.ApiError;
import io.stele.protocol.MessageSequence;
import io.stele.protocol.codec.CompareDecoder;
import io.stele.protocol.codec.CompareTarget;
import io.stele.protocol.codec.RangeRequestDecoder;
import io.stele.protocol.codec.TxnRequestDecoder;
import io.stele.storage.page.io.Fetch;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * A read-only transaction whose comparisons take more than a slice. They read the revision at which it began, while the
 * state machine keeps applying between the slices.
 *
 * <p>Only the last slice writes anything: the reply without its pairs. If that is {@linkplain ReplyEncoder#isCut cut},
 * the owner has to expand its outline before the sweep runs again.
 */
public final class SlicedTxn implements SlicedRead {
    private final KeySpace space;
    private final int stepsPerSlice;
    private final Runnable onClose;
    private final long revision;
    private final long compactRevision;
    private final MessageSequence sequence = new MessageSequence();
    private final TxnRequestDecoder txn = new TxnRequestDecoder();
    private final Comparison comparison;
    private final RowCursor cursor;
    private final RangeQuery fetched = new RangeQuery();
    private final RangePrefetcher prefetcher;
    private final RevisionView content = new RevisionView();

    /** The comparisons after the one that the sequence is on. */
    private long comparesLeft;

    /** The steps that are no test: skipped keys, and lookups of a key's lease. */
    private long stepCount;

    private boolean hasKey;
    private boolean isDone;

    /** The transaction has a comparison, and only ranges as operations. All history must stay until this is closed. */
    public SlicedTxn(KeySpace space, DirectBuffer request, int offset, int length, int steps, Runnable onClose) {
        this.space = space;
        this.onClose = onClose;
        stepsPerSlice = steps;
        revision = space.revision();
        compactRevision = space.compactRevision();
        comparison = new Comparison(space);
        cursor = new RowCursor(space);
        prefetcher = new RangePrefetcher(space);
        byte[] copy = new byte[length];
        request.getBytes(offset, copy);
        comparesLeft =
                sequence.first(new UnsafeBuffer(copy), 0, length).decode(txn).compareCount();
        openNextComparison();
    }

    /** Reads nothing from the store, so that a dry run can come first. */
    private void openNextComparison() {
        comparesLeft--;
        sequence.next(CompareDecoder.TEMPLATE_ID);
        comparison.wrap(sequence);
        cursor.openSuspended(comparison.range, revision, KeySpace.ALL_CHANGES);
        hasKey = false;
    }

    @Override
    public boolean fetch(Fetch fetch, int bytes) {
        return !space.prefetcher.dryRun.isCold() || space.prefetcher.run(fetch, this::fetchNext);
    }

    private void fetchNext() {
        boolean readsValues = comparison.target() == CompareTarget.VALUE;
        boolean readsVersions = readsValues || comparison.target() == CompareTarget.LEASE;
        fetched.wrapKeys(comparison.range, !readsVersions);
        prefetcher.of(fetched, revision, Long.MAX_VALUE, false, false).measuring(!readsValues);
        int rows = readsVersions ? 1 + stepsPerSlice / Steps.ofValue(0) : stepsPerSlice;
        cursor.fetchResumed(prefetcher, rows, (int) Math.min(Integer.MAX_VALUE, (long) stepsPerSlice * Steps.BYTES));
    }

    @Override
    public boolean next(ReplyEncoder reply, int bytes) {
        long stepsEnd = steps() + stepsPerSlice;
        do {
            int result = compareRows(stepsEnd);
            if (result == RowCursor.PAUSED) {
                return true;
            }
            boolean holds = result == RowCursor.END && (hasKey || comparison.holdsForNothing());
            if (!holds || comparesLeft == 0) {
                writeReply(holds, reply);
                isDone = true;
                return false;
            }
            openNextComparison();
        } while (steps() < stepsEnd && !space.prefetcher.dryRun.isCold());
        return true;
    }

    private long steps() {
        return stepCount + comparison.stepCount();
    }

    /** Returns the cursor's last result: a row means that the comparison fails for it. */
    private int compareRows(long stepsEnd) {
        cursor.resume();
        int seen = 0;
        do {
            int result = cursor.next((int) (stepsEnd - steps()));
            stepCount += cursor.skippedCount();
            if (result == RowCursor.PAUSED) {
                break;
            }
            if (result == RowCursor.END || !holdsForRow()) {
                return result;
            }
        } while (steps() < stepsEnd && !space.prefetcher.shouldEndSlice(++seen));
        cursor.suspend();
        return RowCursor.PAUSED;
    }

    private boolean holdsForRow() {
        hasKey = true;
        KeyRecord row = cursor.row();
        if (comparison.target() == CompareTarget.LEASE) { // the cursor may have that of a later version
            space.fill(row, content);
            stepCount += Steps.ofValue(0);
        }
        return comparison.holdsFor(row, cursor.keyLength());
    }

    private void writeReply(boolean succeeded, ReplyEncoder reply) {
        for (long i = comparesLeft + (succeeded ? 0 : txn.successCount()); i > 0; i--) {
            sequence.next();
        }
        long taken = succeeded ? txn.successCount() : txn.failureCount();
        reply.endTxn(reply.beginTxn(txn.correlationId(), false, succeeded, taken), revision);
        RangeRequestDecoder range = new RangeRequestDecoder();
        for (long i = 0; i < taken; i++) {
            sequence.next(RangeRequestDecoder.TEMPLATE_ID);
            long wanted = sequence.decode(range).revision();
            ApiError error = Txn.revisionError(wanted, revision, compactRevision);
            if (error != null) {
                reply.error(error, txn.correlationId(), revision);
                return;
            }
            int at = reply.beginRange(0, revision, true);
            reply.sources().addRange(at, sequence, wanted > 0 ? wanted : revision, KeySpace.ALL_CHANGES);
            reply.endRange(at, 0, -1, false, false); // counted when the outline is expanded
            reply.cut();
        }
    }

    @Override
    public long heldRevision() {
        return compactRevision;
    }

    @Override
    public boolean isDone() {
        return isDone;
    }

    @Override
    public void close() {
        isDone = true;
        onClose.run();
    }
}
