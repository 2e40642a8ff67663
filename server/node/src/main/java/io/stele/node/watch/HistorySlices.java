package io.stele.node.watch;

import io.stele.machine.history.HistoryReader;

/** A cache of recently read history slices, so that watchers at nearby positions share the reading and encoding. */
final class HistorySlices {
    private final HistorySlice[] slices;
    private HistoryReader history;
    private long useCount;

    HistorySlices(WatchLimits limits) {
        slices = new HistorySlice[limits.sliceCount];
        for (int i = 0; i < slices.length; i++) {
            slices[i] = new HistorySlice(limits.sliceBytes, limits.sliceEvents);
        }
    }

    /** The state that is read from now on. */
    void history(HistoryReader value) {
        history = value;
        for (HistorySlice slice : slices) {
            slice.clear();
        }
    }

    /** Whether {@link #at} would find the position without reading the store. */
    boolean has(long main, int sub) {
        for (HistorySlice slice : slices) {
            if (slice.covers(main, sub)) {
                return true;
            }
        }
        return false;
    }

    /** The slice that holds this position, which is not compacted and not in the future. */
    HistorySlice at(long main, int sub) {
        HistorySlice oldest = slices[0];
        for (HistorySlice slice : slices) {
            if (slice.covers(main, sub)) {
                slice.lastUse = ++useCount;
                return slice;
            }
            if (slice.lastUse < oldest.lastUse) {
                oldest = slice;
            }
        }
        for (HistorySlice slice : slices) {
            slice.dropIfOversized();
        }
        oldest.load(history, main, sub);
        oldest.lastUse = ++useCount;
        return oldest;
    }
}
