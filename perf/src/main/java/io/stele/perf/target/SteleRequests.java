package io.stele.perf.target;

import io.stele.transport.RequestEncoder;
import io.stele.transport.codec.CompareResult;
import io.stele.transport.codec.CompareTarget;
import org.agrona.ExpandableDirectByteBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/** Writes the bench's requests into one buffer; one per thread. Allocates nothing after the longest request. */
final class SteleRequests extends RequestEncoder<SteleRequests> {

    private final UnsafeBuffer key = new UnsafeBuffer(0, 0);
    private final UnsafeBuffer value = new UnsafeBuffer(0, 0);

    SteleRequests() {
        super(new ExpandableDirectByteBuffer(4096));
    }

    @Override
    protected SteleRequests request() {
        return this;
    }

    /** A view of the bytes, for requests that the client writes itself. */
    UnsafeBuffer keyView(byte[] bytes) {
        key.wrap(bytes);
        return key;
    }

    /** A view of the bytes, for requests that the client writes itself. */
    UnsafeBuffer valueView(byte[] bytes) {
        value.wrap(bytes);
        return value;
    }

    /** Returns the length; so do the others. */
    int put(byte[] keyBytes, byte[] values, int offset, int length) {
        limit = 0;
        addPut(keyBytes, values, offset, length);
        return limit;
    }

    private void addPut(byte[] keyBytes, byte[] values, int offset, int length) {
        appendPut(0, false, false, false);
        append(keyBytes, 0, keyBytes.length);
        append(values, offset, length);
    }

    int delete(byte[] keyBytes) {
        limit = 0;
        appendDelete(false);
        append(keyBytes, NO_BYTES);
        return limit;
    }

    int range(byte[] from, byte[] to, long pairLimit, boolean serializable, boolean countOnly) {
        limit = 0;
        appendRange(0, pairLimit, false, countOnly, serializable);
        append(from, to);
        return limit;
    }

    int get(byte[] keyBytes, boolean serializable) {
        return range(keyBytes, NO_BYTES, 0, serializable, false);
    }

    /** If the key exists, put it; else get it. */
    int txn(byte[] keyBytes, byte[] values, int offset, int length) {
        limit = 0;
        appendTxn(1, 1, 1);
        appendCompare(CompareTarget.MOD, CompareResult.GREATER, 0);
        append(keyBytes, NO_BYTES);
        append(NO_BYTES, 0, 0);
        addPut(keyBytes, values, offset, length);
        appendRange(0, 0, false, false, false);
        append(keyBytes, NO_BYTES);
        return limit;
    }
}
