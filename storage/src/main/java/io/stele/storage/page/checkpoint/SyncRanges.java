package io.stele.storage.page.checkpoint;

import java.util.BitSet;

/** Walks the ranges of the file that a checkpoint syncs, in order. Each lies within one region. */
final class SyncRanges {
    private final BitSet dirty;
    private final int dirtyBlocksMax;
    private final int regionBlocks;
    private final int dirtyCount;
    private int passedCount;
    private int first;
    private int end;

    SyncRanges(BitSet dirty, int dirtyBlocksMax, int regionBlocks) {
        this.dirty = dirty;
        this.dirtyBlocksMax = dirtyBlocksMax;
        this.regionBlocks = regionBlocks;
        dirtyCount = dirty.cardinality();
    }

    /** Moves to the next range, which has at most this many runs of adjacent dirty blocks; false after the last. */
    boolean next(int runsMax) {
        first = dirty.nextSetBit(end);
        if (first < 0) {
            return false;
        }
        int limit = (first / regionBlocks + 1) * regionBlocks;
        int left = dirtyBlocksMax;
        int run = first;
        for (int runs = 0; runs < runsMax && left > 0 && run >= 0 && run < limit; runs++) {
            end = Math.min(dirty.nextClearBit(run), run + Math.min(left, limit - run));
            left -= end - run;
            run = dirty.nextSetBit(end);
        }
        passedCount += dirtyBlocksMax - left;
        return true;
    }

    void skipAll() {
        end = dirty.length();
    }

    int first() {
        return first;
    }

    int blockCount() {
        return end - first;
    }

    /** The share of the dirty blocks up to this range's end. It stays below 1, since the root counts as a block. */
    double progress() {
        return passedCount / (dirtyCount + 1.0);
    }
}
