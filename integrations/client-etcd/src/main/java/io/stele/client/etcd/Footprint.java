package io.stele.client.etcd;

import com.google.protobuf.ByteString;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/** The keys and leases that a request may read or write, as spans of one ordered space. */
final class Footprint {
    private static final byte AUTH = 0;
    private static final byte LEASES = 1;
    private static final byte KEYS = 2;
    private static final byte[] AFTER_ALL_KEYS = {KEYS + 1};

    /** From a key up to an exclusive end, which is null for the single key. */
    @SuppressWarnings("ArrayRecordComponent") // never changed, and never compared with equals
    record Span(byte[] key, byte[] end, boolean isWrite) {
        boolean overlaps(Span other) {
            return contains(other.key) || other.contains(key);
        }

        private boolean contains(byte[] other) {
            int order = Arrays.compareUnsigned(key, other);
            return order == 0 || (order < 0 && end != null && Arrays.compareUnsigned(other, end) < 0);
        }
    }

    final List<Span> spans = new ArrayList<>(2);

    /** A key or a range, in etcd's notation. */
    Footprint keys(ByteString key, ByteString rangeEnd, boolean isWrite) {
        byte[] first = prefixed(key);
        boolean isOpen = rangeEnd.size() == 1 && rangeEnd.byteAt(0) == 0;
        byte[] end = rangeEnd.isEmpty() ? null : isOpen ? AFTER_ALL_KEYS : prefixed(rangeEnd);
        if (end == null || Arrays.compareUnsigned(first, end) < 0) {
            spans.add(new Span(first, end, isWrite));
        }
        return this;
    }

    Footprint lease(long leaseId, boolean isWrite) {
        if (leaseId != 0) {
            byte[] key = ByteBuffer.allocate(1 + Long.BYTES)
                    .put(LEASES)
                    .putLong(leaseId)
                    .array();
            spans.add(new Span(key, null, isWrite));
        }
        return this;
    }

    /** A change of users or roles. */
    Footprint auth() {
        spans.add(new Span(new byte[] {AUTH}, null, true));
        return this;
    }

    private static byte[] prefixed(ByteString key) {
        byte[] bytes = new byte[1 + key.size()];
        bytes[0] = KEYS;
        key.copyTo(bytes, 1);
        return bytes;
    }
}
