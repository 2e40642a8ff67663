package io.stele.storage.wal;

import io.stele.storage.file.Checksum;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Collects records for a segment, so that they are written with one system call.
 *
 * <p>Records are not built in the segment's mapping, because a sync write-protects the pages that it flushes. That
 * interrupts the node thread's processor and makes the next store to each page fault. A positioned write avoids both.
 */
final class RecordBatch {
    private ByteBuffer bytes;
    private UnsafeBuffer records;
    private int length;

    RecordBatch(int capacity) {
        allocate(capacity);
    }

    private void allocate(int capacity) {
        bytes = ByteBuffer.allocateDirect(capacity).order(ByteOrder.LITTLE_ENDIAN);
        records = new UnsafeBuffer(bytes);
    }

    boolean isEmpty() {
        return length == 0;
    }

    boolean hasSpace(int frameLength) {
        return frameLength <= records.capacity() - length;
    }

    /** Grows, for a record that is longer than any before. The batch must be empty. */
    void makeSpace(int frameLength) {
        assert isEmpty() : "records would be lost";
        if (!hasSpace(frameLength)) {
            allocate(frameLength);
        }
    }

    /** Adds the record that belongs at {@code offset} of a segment; returns its digest. */
    long add(WalSegment segment, int offset, WalSegment.Draft record, Checksum checksum) {
        int at = length;
        length += segment.build(records, at, offset, record, checksum);
        return WalDescriptor.digest(records, at);
    }

    void clear() {
        length = 0;
    }

    /** Writes all records to the segment that they were built for, where they end at {@code endOffset}. */
    void writeTo(WalSegment segment, int endOffset) {
        bytes.limit(length).position(0);
        segment.write(endOffset - length, bytes);
        clear();
    }
}
