package io.stele.storage.wal;

import io.stele.storage.file.Checksum;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Collects records for a segment, so that they are written with one system call. A record is made in two steps: its
 * payload is added, and later its header is sealed in front of it. A payload that is never sealed is never written.
 *
 * <pre>
 *   0                     begin               end                used
 *   +---------------------+-------------------+------------------+------+
 *   | written or skipped  | sealed records    | payloads only    | free |
 *   +---------------------+-------------------+------------------+------+
 * </pre>
 *
 * <p>Records are not built in the segment's mapping, because a sync write-protects the pages that it flushes. That
 * interrupts the node thread's processor and makes the next store to each page fault. A positioned write avoids both.
 */
final class RecordBatch {
    private ByteBuffer bytes;
    private UnsafeBuffer records;
    private final byte[] displaced = new byte[Wal.DISK_BLOCK_BYTES];
    private int begin;
    private int end;
    private int used;

    RecordBatch(int capacity) {
        allocate(capacity);
    }

    private void allocate(int capacity) {
        bytes = ByteBuffer.allocateDirect(capacity + Wal.DISK_BLOCK_BYTES).order(ByteOrder.LITTLE_ENDIAN);
        records = new UnsafeBuffer(bytes);
    }

    DirectBuffer buffer() {
        return records;
    }

    /** Whether no sealed record waits to be written. */
    boolean isEmpty() {
        return begin == end;
    }

    boolean hasSpace(int frameLength) {
        return frameLength <= records.capacity() - Wal.DISK_BLOCK_BYTES - used;
    }

    /** Clears the batch, which must be empty, and grows it for a record that is longer than any before. */
    void makeSpace(int frameLength) {
        assert isEmpty() : "records would be lost";
        clear();
        if (!hasSpace(frameLength)) {
            allocate(frameLength);
        }
    }

    /** Copies a payload and computes its checksum; returns the offset of its record. */
    int addPayload(DirectBuffer payload, int offset, int length, Checksum checksum) {
        int at = used;
        int payloadAt = at + WalDescriptor.RECORD_HEADER_LENGTH;
        if (length > 0) {
            records.putBytes(payloadAt, payload, offset, length);
        }
        WalDescriptor.describePayload(records, at, length, checksum.compute(records, payloadAt, length));
        used += WalDescriptor.frameLength(length);
        return at;
    }

    /** Whether a payload of this length was added for a record at {@code at}, and can still be sealed. */
    boolean holdsPayload(int at, int length) {
        return at >= end && at < used && WalDescriptor.length(records, at) == length;
    }

    /** Whether the record at {@code at} can be written together with the sealed ones. */
    boolean isNext(int at) {
        return isEmpty() || at == end;
    }

    /** Completes the record at {@code at}, which belongs at {@code offset} of a segment; returns its digest. */
    long seal(int at, WalSegment segment, int offset, WalSegment.Draft record, Checksum checksum) {
        assert isNext(at) : "a gap between records";
        if (isEmpty()) {
            begin = at;
        }
        segment.seal(records, at, offset, record, checksum);
        end = at + WalDescriptor.frameLength(WalDescriptor.length(records, at));
        return WalDescriptor.digest(records, at);
    }

    void clear() {
        begin = 0;
        end = 0;
        used = 0;
    }

    /**
     * Writes the sealed records to the segment that they were sealed for, where they end at {@code endOffset}. A block
     * that they are the first to enter is filled with zeros. Otherwise the kernel reads it unless it is cached.
     */
    void writeTo(WalSegment segment, int endOffset) {
        int offset = endOffset - (end - begin);
        boolean entersBlock = (endOffset & -Wal.DISK_BLOCK_BYTES) >= offset;
        int zeros = entersBlock ? Math.min(-endOffset & (Wal.DISK_BLOCK_BYTES - 1), segment.capacity() - endOffset) : 0;
        int displacedLength = Math.min(zeros, used - end);
        records.getBytes(end, displaced, 0, displacedLength);
        records.setMemory(end, zeros, (byte) 0);
        try {
            segment.write(offset, bytes.limit(end + zeros).position(begin));
        } finally {
            records.putBytes(end, displaced, 0, displacedLength);
        }
        begin = end;
    }
}
