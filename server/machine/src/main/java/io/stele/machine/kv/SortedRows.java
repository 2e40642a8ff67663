package io.stele.machine.kv;

import io.stele.machine.record.Bytes;
import io.stele.machine.record.RevisionView;
import io.stele.protocol.codec.SortTarget;
import org.agrona.ExpandableDirectByteBuffer;
import org.agrona.MutableDirectBuffer;

/**
 * The rows of a range that is not returned in key order: their revisions and sort keys, off heap. Equal rows stay in
 * key order.
 */
public final class SortedRows {
    private static final int ROW_LENGTH = 24;
    /** A row, and its place in the two orders. */
    static final int BYTES_PER_ROW = ROW_LENGTH + 2 * Integer.BYTES;

    private static final int SUB = 8;
    private static final int SORT_KEY = 16;

    private final KeySpace space;
    private final RevisionView leftContent = new RevisionView();
    private final RevisionView rightContent = new RevisionView();
    private final MutableDirectBuffer rows = new ExpandableDirectByteBuffer(4096);
    private MutableDirectBuffer order = new ExpandableDirectByteBuffer(1024);
    private MutableDirectBuffer spare = new ExpandableDirectByteBuffer(1024);
    private int count;
    private boolean byValue;
    private boolean descending;

    // The merge sort's progress: the width of the runs that are being merged in pairs, and the first unmerged row.
    private int width;
    private int from;
    private int left;
    private int right;
    private int to;

    public SortedRows(KeySpace space) {
        this.space = space;
    }

    public int count() {
        return count;
    }

    public void add(long main, int sub, long sortKey) {
        int at = count * ROW_LENGTH;
        rows.putLong(at, main);
        rows.putInt(at + SUB, sub);
        rows.putLong(at + SORT_KEY, sortKey);
        order.putInt(count * Integer.BYTES, count);
        count++;
    }

    /** Sets the order that {@link #sort} will produce. */
    void order(int target, boolean descendingOrder) {
        descending = descendingOrder;
        byValue = target == SortTarget.VALUE.value();
        from = 0;
        width = 1;
        beginMerge();
        if (target == SortTarget.KEY.value()) {
            width = Math.max(1, count);
            if (descending) {
                reverse();
            }
        }
    }

    /** Sets the order to ascending sort keys. */
    public void orderBySortKey() {
        order(SortTarget.MOD.value(), false);
    }

    /** Sorts for at most {@code steps} comparisons; true when the rows are in order. */
    public boolean sort(int steps) {
        int stepsLeft = steps;
        while (width < count) {
            if (from >= count) {
                MutableDirectBuffer sorted = spare;
                spare = order;
                order = sorted;
                width *= 2;
                from = 0;
                beginMerge();
                continue;
            }
            stepsLeft = merge(stepsLeft);
            if (stepsLeft == 0) {
                return false;
            }
            from += 2 * width;
            beginMerge();
        }
        return true;
    }

    public long main(int position) {
        return rows.getLong(row(position) * ROW_LENGTH);
    }

    int sub(int position) {
        return rows.getInt(row(position) * ROW_LENGTH + SUB);
    }

    private int row(int position) {
        return order.getInt(position * Integer.BYTES);
    }

    private void reverse() {
        for (int i = 0; i < count; i++) {
            order.putInt(i * Integer.BYTES, count - 1 - i);
        }
    }

    private void beginMerge() {
        left = from;
        right = from + width;
        to = from;
    }

    /** Continues merging the two runs at {@code from}; returns the unused steps, or 0 if it may be unfinished. */
    private int merge(int steps) {
        int middle = Math.min(count, from + width);
        int end = Math.min(count, from + 2 * width);
        int stepsLeft = steps;
        while (to < end && stepsLeft > 0) {
            boolean takeLeft = right >= end || (left < middle && compare(row(left), row(right)) <= 0);
            spare.putInt(to * Integer.BYTES, row(takeLeft ? left++ : right++));
            to++;
            stepsLeft--;
        }
        return to < end ? 0 : Math.max(1, stepsLeft);
    }

    private int compare(int a, int b) {
        int result;
        if (byValue) {
            content(a, leftContent);
            content(b, rightContent);
            result = Bytes.compare(
                    leftContent.buffer(),
                    leftContent.valueOffset(),
                    leftContent.valueLength(),
                    rightContent.buffer(),
                    rightContent.valueOffset(),
                    rightContent.valueLength());
        } else {
            result = Long.compare(rows.getLong(a * ROW_LENGTH + SORT_KEY), rows.getLong(b * ROW_LENGTH + SORT_KEY));
        }
        return descending ? -result : result;
    }

    private void content(int row, RevisionView into) {
        space.content(rows.getLong(row * ROW_LENGTH), rows.getInt(row * ROW_LENGTH + SUB), into);
    }
}
