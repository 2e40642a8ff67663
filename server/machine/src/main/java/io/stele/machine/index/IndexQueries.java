package io.stele.machine.index;

import io.stele.machine.kv.KeySpace;
import io.stele.machine.kv.ReplyEncoder;
import io.stele.machine.kv.SlicedRead;
import io.stele.machine.record.MachineLimits;
import io.stele.protocol.ApiError;
import io.stele.protocol.MessageSequence;
import io.stele.protocol.codec.SelectRequestDecoder;
import io.stele.storage.page.io.Fetch;
import java.util.ArrayList;
import java.util.List;

/** The label queries of this member: opens them, and knows which revisions the open ones still read. */
public final class IndexQueries {
    private final IndexCatalog catalog;
    private final IndexTree tree;
    private final KeySpace space;
    private final MachineLimits limits;
    private final List<SelectScan> open = new ArrayList<>();
    private final SelectRequestDecoder decoder = new SelectRequestDecoder();
    /** Made for the first query: most stores have none. */
    private SelectSlice slice;

    private long indexedCount;
    private long scannedCount;

    IndexQueries(IndexCatalog catalog, IndexTree tree, KeySpace space, MachineLimits limits) {
        this.catalog = catalog;
        this.tree = tree;
        this.space = space;
        this.limits = limits;
    }

    /** Opens the query that the sequence is on, which the caller must close; or writes an error and returns null. */
    public SlicedRead open(MessageSequence request, ReplyEncoder reply) {
        request.decode(decoder);
        long newest = space.revision();
        Selection selection = Selection.of(catalog, request);
        if (selection.error() != null) {
            reply.error(selection.error(), selection.detail(), decoder.correlationId(), newest);
            return null;
        }
        SelectScan scan = new SelectScan(this, decoder, selection, newest);
        if (scan.revision > newest || scan.revision < space.compactRevision()) {
            ApiError error = scan.revision > newest ? ApiError.FUTURE_REVISION : ApiError.COMPACTED;
            reply.error(error, scan.correlationId, newest);
            return null;
        }
        open.add(scan);
        return scan;
    }

    /** The oldest revision that an open query reads; {@code Long.MAX_VALUE} if there is none. */
    public long oldestRevision() {
        long oldest = Long.MAX_VALUE;
        for (int i = 0; i < open.size(); i++) {
            oldest = Math.min(oldest, open.get(i).revision);
        }
        return oldest;
    }

    /** Ended queries that read only the keys that postings named. */
    public long indexedCount() {
        return indexedCount;
    }

    /** Ended queries that looked at every key of their range, or of a part of it. */
    public long scannedCount() {
        return scannedCount;
    }

    /** In a dry run, instead of {@link #open}: what the query's first slice reads. */
    public void fetchFirst(MessageSequence request, int bytes) {
        request.decode(decoder);
        Selection selection = Selection.of(catalog, request);
        if (selection.error() == null) {
            SelectScan scan = new SelectScan(this, decoder, selection, space.revision());
            if (scan.revision <= space.revision() && scan.revision >= space.compactRevision()) {
                slice().fetch(scan, bytes);
            }
        }
    }

    boolean fetchSlice(SelectScan scan, Fetch fetch, int bytes) {
        return !space.prefetcher.dryRun.isCold() || space.prefetcher.run(fetch, () -> slice().fetch(scan, bytes));
    }

    void runSlice(SelectScan scan, ReplyEncoder reply, int bytes) {
        slice().run(scan, reply, bytes);
    }

    private SelectSlice slice() {
        if (slice == null) {
            slice = new SelectSlice(tree, space, limits.selectStepsPerSlice());
        }
        return slice;
    }

    void onClosed(SelectScan scan) {
        if (open.remove(scan)) {
            scannedCount += scan.hasScanned ? 1 : 0;
            indexedCount += scan.hasScanned ? 0 : 1;
        }
    }
}
