package io.stele.machine.index;

import io.stele.machine.kv.ReplyEncoder;
import io.stele.machine.kv.SlicedRead;
import io.stele.protocol.codec.SelectRequestDecoder;
import io.stele.storage.page.io.Fetch;
import java.util.Arrays;

/** One label query and its progress. It delays the sweep of its revision until it is closed. */
final class SelectScan implements SlicedRead {
    final long correlationId;
    final Selection selection;
    final long revision;
    final long headerRevision;
    final long pairLimit;
    final boolean keysOnly;
    final boolean countOnly;
    final boolean skipCount;
    /** The first key after the range; null if there is none. */
    final byte[] end;

    /** The first key that is not decided yet. */
    byte[] nextKey;

    long matchCount;
    boolean hasScanned;
    boolean isDone;

    boolean isMeasuring;

    private final byte[] firstKey;
    private final IndexQueries queries;

    SelectScan(IndexQueries queries, SelectRequestDecoder request, Selection selection, long newestRevision) {
        this.queries = queries;
        this.selection = selection;
        correlationId = request.correlationId();
        headerRevision = newestRevision;
        revision = request.revision() <= 0 ? newestRevision : request.revision();
        keysOnly = request.flags().keysOnly();
        countOnly = request.flags().countOnly();
        skipCount = request.flags().skipCount() && !countOnly;
        pairLimit = request.pairLimit() > 0 && !countOnly ? request.pairLimit() : Long.MAX_VALUE;
        nextKey = new byte[request.keyLength()];
        request.getKey(nextKey, 0, nextKey.length);
        firstKey = nextKey;
        byte[] rangeEnd = new byte[request.rangeEndLength()];
        request.getRangeEnd(rangeEnd, 0, rangeEnd.length);
        if (rangeEnd.length == 0) {
            end = Arrays.copyOf(nextKey, nextKey.length + 1);
        } else {
            end = rangeEnd.length == 1 && rangeEnd[0] == 0 ? null : rangeEnd;
        }
    }

    @Override
    public boolean next(ReplyEncoder reply, int bytes) {
        if (isDone) {
            throw new IllegalStateException("the query has ended");
        }
        queries.runSlice(this, reply, bytes);
        return !isDone;
    }

    @Override
    public boolean fetch(Fetch fetch, int bytes) {
        return queries.fetchSlice(this, fetch, bytes);
    }

    @Override
    public void rewind(boolean onlyMeasures) {
        isMeasuring = onlyMeasures;
        nextKey = firstKey;
        matchCount = 0;
        isDone = false;
    }

    @Override
    public long heldRevision() {
        return revision;
    }

    @Override
    public boolean isDone() {
        return isDone;
    }

    @Override
    public void close() {
        isDone = true;
        queries.onClosed(this);
    }
}
