package io.stele.machine.label;

import java.util.Arrays;
import org.agrona.DirectBuffer;

/**
 * The labels of one value, sorted by name. Reused for one value after another. Names and values are bytes.
 *
 * <p>The limits are part of the storage format. They exceed what fits into the 1.5 MiB of a Kubernetes object.
 */
public final class Labels {
    public static final int COUNT_MAX = 256 * 1024;
    /** Of all names and values together. */
    public static final int BYTES_MAX = 4 * 1024 * 1024;

    private static final int FIRST_COUNT = 16;
    private static final int FIRST_BYTES = 512;
    /** Larger arrays are given back. */
    private static final int KEPT_COUNT = 1024;

    private static final int KEPT_BYTES = 64 * 1024;
    private static final int NO_VALUE = -1;

    private byte[] bytes = new byte[FIRST_BYTES];
    /** By order of arrival: where the name begins, where the value begins, and where it ends or {@link #NO_VALUE}. */
    private int[] bounds = new int[3 * FIRST_COUNT];
    /** By position: the index into {@link #bounds}. */
    private int[] order = new int[FIRST_COUNT];

    private int count;
    private int length;
    private int nameAt;
    private int valueAt;
    private boolean isOverLimit;

    public void clear() {
        if (bytes.length > KEPT_BYTES) {
            bytes = new byte[FIRST_BYTES];
        }
        if (order.length > KEPT_COUNT) {
            order = new int[FIRST_COUNT];
            bounds = new int[3 * FIRST_COUNT];
        }
        count = 0;
        length = 0;
        nameAt = 0;
        isOverLimit = false;
    }

    /** Adds a label. Labels that are not added in order need {@link #finish}. */
    public void add(DirectBuffer buffer, int nameOffset, int nameLength, int valueOffset, int valueLength) {
        append(buffer, nameOffset, nameLength);
        endName();
        append(buffer, valueOffset, valueLength);
        endLabel(true);
    }

    /** Extends the name or the value that is being added. */
    void append(DirectBuffer buffer, int offset, int more) {
        if (reserve(more)) {
            buffer.getBytes(offset, bytes, length, more);
            length += more;
        }
    }

    void append(int oneByte) {
        if (reserve(1)) {
            bytes[length++] = (byte) oneByte;
        }
    }

    void endName() {
        valueAt = length;
    }

    /** Without a value, it only removes an earlier label of the same name. */
    void endLabel(boolean hasValue) {
        isOverLimit |= count == COUNT_MAX;
        if (isOverLimit) {
            return;
        }
        if (count == order.length) {
            order = Arrays.copyOf(order, 2 * count);
            bounds = Arrays.copyOf(bounds, 6 * count);
        }
        order[count] = 3 * count;
        bounds[3 * count] = nameAt;
        bounds[3 * count + 1] = valueAt;
        bounds[3 * count + 2] = hasValue ? length : NO_VALUE;
        count++;
        nameAt = length;
    }

    /** Whether the bytes appended since {@link #clear} are exactly these. */
    boolean isText(byte[] text) {
        return !isOverLimit && Arrays.equals(bytes, 0, length, text, 0, text.length);
    }

    private boolean reserve(int more) {
        isOverLimit |= more > BYTES_MAX - length;
        if (!isOverLimit && length + more > bytes.length) {
            bytes = Arrays.copyOf(bytes, Math.min(BYTES_MAX, 2 * (length + more)));
        }
        return !isOverLimit;
    }

    /** Sorts the labels and keeps the last one of each name. False if a limit was exceeded. */
    boolean finish() {
        if (isOverLimit) {
            return false;
        }
        if (!isSorted()) {
            sort();
        }
        int kept = 0;
        for (int i = 0; i < count; i++) {
            boolean isReplaced = i + 1 < count && compareNames(order[i], order[i + 1]) == 0;
            if (!isReplaced && bounds[order[i] + 2] != NO_VALUE) {
                order[kept++] = order[i];
            }
        }
        count = kept;
        return true;
    }

    private boolean isSorted() {
        for (int i = 1; i < count; i++) {
            if (isAfter(order[i - 1], order[i])) {
                return false;
            }
        }
        return true;
    }

    /** Heapsort: in place, and no input makes it quadratic. */
    private void sort() {
        for (int i = count / 2 - 1; i >= 0; i--) {
            siftDown(i, order[i], count);
        }
        for (int end = count - 1; end > 0; end--) {
            int displaced = order[end];
            order[end] = order[0];
            siftDown(0, displaced, end);
        }
    }

    private void siftDown(int from, int label, int end) {
        int at = from;
        for (int child = 2 * at + 1; child < end; child = 2 * at + 1) {
            if (child + 1 < end && isAfter(order[child + 1], order[child])) {
                child++;
            }
            if (!isAfter(order[child], label)) {
                break;
            }
            order[at] = order[child];
            at = child;
        }
        order[at] = label;
    }

    private boolean isAfter(int label, int other) {
        int byName = compareNames(label, other);
        return byName == 0 ? label > other : byName > 0;
    }

    private int compareNames(int label, int other) {
        return Arrays.compareUnsigned(bytes, bounds[label], bounds[label + 1], bytes, bounds[other], bounds[other + 1]);
    }

    public int count() {
        return count;
    }

    /** The position of the label with this name, or -1. */
    int find(byte[] name) {
        int low = 0;
        int high = count - 1;
        while (low <= high) {
            int middle = (low + high) >>> 1;
            int byName = Arrays.compareUnsigned(bytes, nameOffset(middle), valueOffset(middle), name, 0, name.length);
            if (byName == 0) {
                return middle;
            } else if (byName < 0) {
                low = middle + 1;
            } else {
                high = middle - 1;
            }
        }
        return -1;
    }

    /** The array that the offsets refer to. A value follows its name directly. */
    public byte[] bytes() {
        return bytes;
    }

    public int nameOffset(int position) {
        return bounds[order[position]];
    }

    public int valueOffset(int position) {
        return bounds[order[position] + 1];
    }

    public int endOffset(int position) {
        return bounds[order[position] + 2];
    }
}
