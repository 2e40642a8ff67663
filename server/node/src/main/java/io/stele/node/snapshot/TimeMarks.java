package io.stele.node.snapshot;

/**
 * When the entries that are not yet backed up were applied. A mark says that by its wall-clock time the member had
 * applied all entries up to its index. An entry gets the time of the first mark that covers it, so that time is never
 * too early. There is one mark per millisecond; while the destination is behind, marks are merged to fit the memory.
 */
public final class TimeMarks {
    private static final int INDEX = 0;
    private static final int REVISION = 1;
    private static final int DIGEST = 2;
    private static final int TIME = 3;
    private static final int FIELDS = 4;

    private final long[] marks;
    private final int capacity;
    private int count;
    private long resolutionMs = 1;

    public TimeMarks(int capacity) {
        this.capacity = capacity;
        marks = new long[FIELDS * capacity];
    }

    public void clear() {
        count = 0;
        resolutionMs = 1;
    }

    public void add(long index, long revision, long digest, long timeMs) {
        while (count == capacity) {
            coarsen();
        }
        if (count > 0 && isSamePeriod(timeMs(count - 1), timeMs)) {
            count--;
        }
        int at = FIELDS * count++;
        marks[at + INDEX] = index;
        marks[at + REVISION] = revision;
        marks[at + DIGEST] = digest;
        marks[at + TIME] = timeMs;
    }

    /** Drops the marks up to an index, except for the newest mark. */
    public void dropThrough(long index) {
        int dropped = Math.min(covering(index + 1), count - 1);
        if (dropped > 0) {
            count -= dropped;
            System.arraycopy(marks, FIELDS * dropped, marks, 0, FIELDS * count);
            resolutionMs = count < capacity / 4 ? 1 : resolutionMs;
        }
    }

    public int count() {
        return count;
    }

    /** The position of the first mark at or after an index; {@link #count} if there is none. */
    public int covering(long index) {
        int low = 0;
        int high = count;
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (index(middle) < index) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low;
    }

    public long index(int position) {
        return marks[FIELDS * position + INDEX];
    }

    public long revision(int position) {
        return marks[FIELDS * position + REVISION];
    }

    public long digest(int position) {
        return marks[FIELDS * position + DIGEST];
    }

    public long timeMs(int position) {
        return marks[FIELDS * position + TIME];
    }

    /** Doubles the period and keeps the last mark of each. */
    private void coarsen() {
        resolutionMs *= 2;
        int kept = 0;
        for (int i = 0; i < count; i++) {
            if (i == count - 1 || !isSamePeriod(timeMs(i), timeMs(i + 1))) {
                System.arraycopy(marks, FIELDS * i, marks, FIELDS * kept++, FIELDS);
            }
        }
        count = kept;
    }

    private boolean isSamePeriod(long firstMs, long secondMs) {
        return firstMs / resolutionMs == secondMs / resolutionMs;
    }
}
