package io.stele.machine.auth;

import io.stele.machine.record.AuthRecord;
import io.stele.machine.record.Bytes;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/** A set of keys as sorted intervals. Overlapping and adjacent permissions are merged, as in etcd. Immutable. */
final class KeyIntervals {
    private static final int INTERVAL_OVERHEAD_BYTES = 160;

    private final List<Interval> intervals = new ArrayList<>();

    KeyIntervals(List<AuthRecord.Permission> permissions) {
        List<AuthRecord.Permission> sorted = new ArrayList<>(permissions);
        sorted.sort((a, b) -> Arrays.compareUnsigned(a.key(), b.key()));
        for (AuthRecord.Permission permission : sorted) {
            add(new UnsafeBuffer(permission.key()), end(permission));
        }
    }

    /** The interval that holds the key, or null. */
    Interval find(DirectBuffer key, int offset, int length) {
        int low = 0;
        int high = intervals.size() - 1;
        while (low <= high) {
            int middle = (low + high) >>> 1;
            Interval interval = intervals.get(middle);
            if (Bytes.compare(key, offset, length, interval.start, 0, interval.start.capacity()) < 0) {
                high = middle - 1;
            } else if (interval.compareToEnd(key, offset, length) >= 0) {
                low = middle + 1;
            } else {
                return interval;
            }
        }
        return null;
    }

    /** Whether one interval holds the whole range. An empty end means one key; a single zero byte means no end. */
    boolean contains(DirectBuffer key, int keyAt, int keyLength, DirectBuffer end, int endAt, int endLength) {
        Interval interval = find(key, keyAt, keyLength);
        if (interval == null || endLength == 0) {
            return interval != null;
        }
        boolean isOpenEnded = endLength == 1 && end.getByte(endAt) == 0;
        return isOpenEnded ? interval.end == null : interval.compareToEnd(end, endAt, endLength) <= 0;
    }

    long heapBytes() {
        long bytes = 0;
        for (Interval interval : intervals) {
            bytes += INTERVAL_OVERHEAD_BYTES
                    + interval.start.capacity()
                    + (interval.end == null ? 0 : interval.end.capacity());
        }
        return bytes;
    }

    private void add(DirectBuffer start, DirectBuffer end) {
        Interval last = intervals.isEmpty() ? null : intervals.get(intervals.size() - 1);
        if (last == null || last.compareToEnd(start, 0, start.capacity()) > 0) {
            intervals.add(new Interval(start, end));
        } else if (end == null || last.compareToEnd(end, 0, end.capacity()) > 0) {
            intervals.set(intervals.size() - 1, new Interval(last.start, end));
        }
    }

    private static DirectBuffer end(AuthRecord.Permission permission) {
        byte[] end = permission.rangeEnd();
        if (end.length == 0) { // one key: its successor has a zero byte appended
            return new UnsafeBuffer(Arrays.copyOf(permission.key(), permission.key().length + 1));
        }
        return end.length == 1 && end[0] == 0 ? null : new UnsafeBuffer(end);
    }

    /** Keys from {@code start} up to but excluding {@code end}; a null end is beyond every key. */
    record Interval(DirectBuffer start, DirectBuffer end) {
        private int compareToEnd(DirectBuffer key, int offset, int length) {
            return end == null ? -1 : Bytes.compare(key, offset, length, end, 0, end.capacity());
        }
    }
}
