package io.stele.machine.range;

import static java.nio.ByteOrder.BIG_ENDIAN;

import io.stele.machine.kv.KeySpace;
import io.stele.machine.kv.Steps;
import io.stele.machine.record.RevisionView;
import io.stele.protocol.codec.SortTarget;
import org.agrona.ExpandableDirectByteBuffer;
import org.agrona.MutableDirectBuffer;

/**
 * The rows of a range that is not returned in key order: their revisions and sort keys, off heap. Equal rows stay in
 * key order.
 *
 * <p>A sort by value uses offset-value coding, so that it reads a value a few times and not for each comparison. Values
 * are divided into columns. A row has the number and the content of the first column in which it differs from the row
 * before it in its run. In a merge both candidates follow the same row, so the one that differs later comes first.
 * Only if numbers and contents are equal are the two values read. The first row of a run is coded against one
 * reference value instead, so that a prefix which most values share costs no further reads.
 */
public final class SortedRows {
    private static final int ROW_LENGTH = 24;
    /** A row, and its place in the two orders. */
    static final int BYTES_PER_ROW = ROW_LENGTH + 2 * Integer.BYTES;

    private static final int SUB = 8;
    private static final int COLUMN = 12;
    private static final int SORT_KEY = 16;

    /** The last byte of a sort key says how many of these the value has. */
    private static final int COLUMN_LENGTH = Long.BYTES - 1;

    /** As a column: the value has not been read. */
    private static final int UNREAD = -1;

    /** As a column: the value equals the one that it is coded against. */
    private static final int EQUAL = Integer.MAX_VALUE;

    private final KeySpace space;
    private final RevisionView reference = new RevisionView();
    private final RevisionView leftContent = new RevisionView();
    private final RevisionView rightContent = new RevisionView();
    private final MutableDirectBuffer rows = new ExpandableDirectByteBuffer(4096);
    private MutableDirectBuffer order = new ExpandableDirectByteBuffer(1024);
    private MutableDirectBuffer spare = new ExpandableDirectByteBuffer(1024);
    private int count;
    private boolean byValue;
    private boolean descending;
    /** Only so many rows of a run are kept. */
    private int wanted;

    // The merge sort's progress: the width of the runs that are being merged in pairs, and the first unmerged row.
    private int width;
    private int from;
    private int left;
    private int right;
    private int to;
    private long stepCount;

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
        rows.putInt(at + COLUMN, UNREAD);
        rows.putLong(at + SORT_KEY, sortKey);
        order.putInt(count * Integer.BYTES, count);
        count++;
    }

    /** Sets the order that {@link #sort} will produce in the first {@code limit} positions. */
    void order(int target, boolean descendingOrder, long limit) {
        wanted = (int) Math.min(count, limit);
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

    /** Drops all but the first rows of an order that is not by value. More rows may be added afterwards. */
    void keepFirst(int target, boolean descendingOrder, int keptCount) {
        order(target, descendingOrder, keptCount);
        sort(Integer.MAX_VALUE);
        boolean isReversed = descendingOrder && target == SortTarget.KEY.value();
        for (int i = 0; i < keptCount; i++) {
            spare.putBytes(i * ROW_LENGTH, rows, row(isReversed ? keptCount - 1 - i : i) * ROW_LENGTH, ROW_LENGTH);
        }
        rows.putBytes(0, spare, 0, keptCount * ROW_LENGTH);
        for (count = 0; count < keptCount; count++) {
            order.putInt(count * Integer.BYTES, count);
        }
    }

    /** Sets the order to ascending sort keys. */
    public void orderBySortKey() {
        order(SortTarget.MOD.value(), false, count);
    }

    /** The comparisons so far, and the {@link Steps} of the values that they have read. */
    long stepCount() {
        return stepCount;
    }

    /** Sorts for about this many steps; true when the rows are in order. */
    public boolean sort(int steps) {
        if (byValue && width < count) {
            content(0, reference); // the store may have changed since the last call
        }
        long stepsEnd = stepCount + steps;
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
            if (!merge(stepsEnd)) {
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

    /** Continues merging the two runs at {@code from}; true when they are merged. */
    private boolean merge(long stepsEnd) {
        int runLength = Math.min(width, wanted);
        int leftEnd = Math.min(count, from + runLength);
        int rightEnd = Math.min(count, from + width + runLength);
        int end = Math.min(count, from + Math.min(2 * width, wanted));
        while (to < end && stepCount < stepsEnd) {
            boolean takeLeft =
                    right >= rightEnd || (left < leftEnd && isFirst(row(left) * ROW_LENGTH, row(right) * ROW_LENGTH));
            spare.putInt(to * Integer.BYTES, row(takeLeft ? left++ : right++));
            to++;
            stepCount++;
        }
        return to == end;
    }

    /** Whether the row at offset {@code a} stays before the one at {@code b}. */
    private boolean isFirst(int a, int b) {
        return byValue ? isFirstByValue(a, b) : isInOrder(rows.getLong(a + SORT_KEY), rows.getLong(b + SORT_KEY));
    }

    private boolean isInOrder(long leftKey, long rightKey) {
        return descending ? leftKey >= rightKey : leftKey <= rightKey;
    }

    /** Also codes the later row against the earlier one. */
    private boolean isFirstByValue(int a, int b) {
        int leftColumn = column(a);
        int rightColumn = column(b);
        int column = Math.min(leftColumn, rightColumn);
        if (leftColumn != rightColumn && to > from) {
            return leftColumn > rightColumn;
        }
        long leftKey = leftColumn == column ? rows.getLong(a + SORT_KEY) : sortKey(reference, column);
        long rightKey = rightColumn == column ? rows.getLong(b + SORT_KEY) : sortKey(reference, column);
        if (leftKey == rightKey && column != EQUAL) {
            column = differingColumn(content(a, leftContent), content(b, rightContent), column);
            leftKey = sortKey(leftContent, column);
            rightKey = sortKey(rightContent, column);
        }
        boolean isFirst = isInOrder(leftKey, rightKey);
        code(isFirst ? b : a, column, isFirst ? rightKey : leftKey);
        return isFirst;
    }

    private int column(int row) {
        if (rows.getInt(row + COLUMN) == UNREAD) {
            int column = differingColumn(reference, content(row, leftContent), 0);
            code(row, column, sortKey(leftContent, column));
        }
        return rows.getInt(row + COLUMN);
    }

    private RevisionView content(int row, RevisionView into) {
        space.content(rows.getLong(row), rows.getInt(row + SUB), into);
        stepCount += Steps.ofValue(into.valueLength());
        return into;
    }

    /** Of two values that agree before the column {@code first}. */
    private static int differingColumn(RevisionView a, RevisionView b, int first) {
        int length = Math.min(a.valueLength(), b.valueLength());
        int left = a.valueOffset();
        int right = b.valueOffset();
        int common = first * COLUMN_LENGTH;
        while (common + Long.BYTES <= length
                && a.buffer().getLong(left + common) == b.buffer().getLong(right + common)) {
            common += Long.BYTES;
        }
        while (common < length
                && a.buffer().getByte(left + common) == b.buffer().getByte(right + common)) {
            common++;
        }
        return common == a.valueLength() && common == b.valueLength() ? EQUAL : common / COLUMN_LENGTH;
    }

    private void code(int row, int column, long sortKey) {
        rows.putInt(row + COLUMN, column);
        rows.putLong(row + SORT_KEY, sortKey);
    }

    /** A column of a value, as a signed number in the same order. */
    private static long sortKey(RevisionView content, int column) {
        if (column == EQUAL) {
            return 0;
        }
        int offset = content.valueOffset() + column * COLUMN_LENGTH;
        int length = content.valueLength() - column * COLUMN_LENGTH;
        long bytes = 0;
        if (length >= Long.BYTES) {
            bytes = content.buffer().getLong(offset, BIG_ENDIAN) & ~0xFFL;
        } else {
            for (int i = 0; i < length; i++) {
                bytes |= (content.buffer().getByte(offset + i) & 0xFFL) << (Byte.SIZE * (COLUMN_LENGTH - i));
            }
        }
        return (bytes | Math.min(length, COLUMN_LENGTH)) ^ Long.MIN_VALUE;
    }
}
