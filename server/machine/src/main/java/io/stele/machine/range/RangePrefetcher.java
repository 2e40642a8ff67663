package io.stele.machine.range;

import io.stele.machine.kv.KeySpace;
import io.stele.machine.kv.Prefetcher;
import io.stele.machine.record.Bytes;
import io.stele.machine.record.KeyRecord;
import io.stele.protocol.codec.SortTarget;
import io.stele.storage.page.layout.Slice;
import org.agrona.DirectBuffer;

/** The lookups of a range's next slice, for a dry run. */
public final class RangePrefetcher {
    private final KeySpace space;
    private final Prefetcher prefetcher;
    private final Prefetcher.Rows onLive = this::onLive;
    private final Prefetcher.Rows onDeleted = this::onDeleted;

    private RangeQuery query;
    private long revision;
    private long pairsLeft;
    private boolean endsAtLimit;
    private boolean wantsValues;
    private boolean isMeasuring;
    private long rowsLeft;
    private long bytesBegin;
    private long bytesMax;
    private long keyBytes;
    /** The live key at which the dry run stopped; null if it reached the end of the range. */
    private Slice lastKey;

    public RangePrefetcher(KeySpace space) {
        this.space = space;
        prefetcher = space.prefetcher;
    }

    /**
     * Describes the scan.
     *
     * @param pairsLeft the rows that the scan still wants
     * @param isCounted whether the count is known, so that the scan ends after those rows
     * @param isWhole whether a sorted range is delivered without another dry run
     */
    public RangePrefetcher of(
            RangeQuery newQuery, long atRevision, long pairsLeft, boolean isCounted, boolean isWhole) {
        query = newQuery;
        revision = atRevision;
        this.pairsLeft = pairsLeft;
        endsAtLimit = isCounted;
        boolean sortsByValue = query.sortTarget() == SortTarget.VALUE.value();
        wantsValues = !query.countOnly && (query.isSorted() ? isWhole || sortsByValue : !query.keysOnly);
        isMeasuring = false;
        return this;
    }

    /** Says whether the scan only measures its pairs, and so needs their headers in place of their values. */
    public RangePrefetcher measuring(boolean value) {
        isMeasuring = value && !query.isSorted();
        return this;
    }

    /** Looks up about this many rows or bytes from a key on. */
    void rows(DirectBuffer from, int offset, int length, int rows, int bytes) {
        rowsLeft = rows;
        bytesBegin = prefetcher.valueBytes();
        bytesMax = query.isSorted() ? Integer.MAX_VALUE : bytes;
        keyBytes = 0;
        lastKey = null;
        prefetcher.liveKeys(query.range(), from, offset, length, onLive);
        if (revision < space.revision()) {
            rowsLeft = rows;
            bytesBegin = prefetcher.valueBytes();
            prefetcher.deletedKeys(query.range(), from, offset, length, onDeleted);
        }
    }

    private boolean onLive(Slice key, KeyRecord newest) {
        boolean isCurrent = newest.modRevision <= revision;
        boolean isMatch = isCurrent && query.accepts(newest.modRevision, newest.createRevision);
        boolean isSent = isMatch && pairsLeft-- > 0;
        // The scan reads one row beyond those that fill its slice.
        long bytes = prefetcher.valueBytes() - bytesBegin + keyBytes;
        if (!isCurrent || (isSent && wantsValues)) {
            fetchVersion(newest);
        }
        if (!isCurrent && newest.createRevision <= revision && !query.hasFilters()) {
            pairsLeft--;
        }
        keyBytes += isSent && query.keysOnly && !isMeasuring ? key.length() : 0;
        // Rows that are only counted add nothing to the reply, so only their number ends the slice.
        boolean isFull = !query.countOnly && pairsLeft >= 0 && bytes >= prefetcher.lead(bytesMax);
        boolean goesOn = --rowsLeft > 0 && !isFull && (pairsLeft >= 0 || !endsAtLimit);
        lastKey = goesOn ? null : key;
        return goesOn;
    }

    private boolean onDeleted(Slice key, KeyRecord tombstone) {
        if (lastKey != null && compare(key, lastKey) > 0) {
            return false;
        }
        long bytes = prefetcher.valueBytes() - bytesBegin;
        if (tombstone.modRevision > revision) {
            fetchVersion(tombstone);
        }
        return --rowsLeft > 0 && bytes < prefetcher.lead(bytesMax);
    }

    private void fetchVersion(KeyRecord newest) {
        if (wantsValues && !isMeasuring) {
            prefetcher.dryRun.attempt(() -> prefetcher.versionAt(newest, revision, true));
        } else {
            prefetcher.dryRun.attempt(() -> prefetcher.headerAt(newest, revision));
        }
    }

    private static int compare(Slice a, Slice b) {
        return Bytes.compare(a.buffer(), a.offset(), a.length(), b.buffer(), b.offset(), b.length());
    }
}
