package io.stele.storage.wal;

import io.stele.storage.file.Checksum;
import io.stele.storage.file.FileStore;
import io.stele.storage.file.MappedRegion;
import io.stele.storage.file.StorageException;
import io.stele.storage.file.StorageException.Kind;
import io.stele.storage.file.StoredFile;
import java.nio.ByteBuffer;
import org.agrona.CloseHelper;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * One mapped segment file. The node thread writes records to it, a batch at a time, and reads them through the
 * mapping; what lies below the appended position never changes.
 */
final class WalSegment implements AutoCloseable {
    /** A search asks once for this many bytes whether they are readable. */
    private static final int SEARCH_LENGTH = 4096;

    private static final int ZEROS_LENGTH = 64 * 1024;

    private final StoredFile file;
    private final MappedRegion region;
    private final MutableDirectBuffer buffer;
    private final long generation;
    private final long salt;
    private final ReadableParts readable;

    /** The segment that continues this one; set once, by the node thread, after {@link #endOffset}. */
    private volatile WalSegment next;

    private int endOffset;

    private WalSegment(StoredFile file, MappedRegion region, long generation) {
        this.file = file;
        this.region = region;
        this.generation = generation;
        buffer = region.buffer();
        salt = WalDescriptor.salt(buffer);
        readable = new ReadableParts(file, region.length());
    }

    /** Validates a segment file's header and maps the file. */
    static WalSegment open(FileStore store, long generation, boolean repair, Checksum checksum) {
        String name = WalDescriptor.segmentName(generation);
        StoredFile file = store.open(name);
        try {
            UnsafeBuffer header = new UnsafeBuffer(new byte[WalDescriptor.SEGMENT_HEADER_LENGTH]);
            String fault = "cannot be read";
            if (file.isReadable(0, header.capacity())) {
                file.read(0, header, 0, header.capacity());
                fault = WalDescriptor.segmentHeaderFault(header, checksum, generation);
            }
            if (fault != null) {
                throw new StorageException(Kind.CORRUPT, name + " offset 0: " + fault);
            }
            // A truncated file is padded with zeros; the scanner then treats the missing records like damaged ones.
            if (repair && file.length() < WalDescriptor.capacity(header)) {
                file.extend(WalDescriptor.capacity(header));
            }
            int length = (int) Math.min(file.length(), WalDescriptor.capacity(header));
            return new WalSegment(file, file.map(0, length), generation);
        } catch (RuntimeException e) {
            file.close();
            throw e;
        }
    }

    /** Turns a spare file into a segment: writes the header, syncs, then renames. A crash after any step is safe. */
    static WalSegment prepare(FileStore store, StoredFile spare, long generation, long salt, Checksum checksum) {
        MappedRegion region = null;
        try {
            region = spare.map(0, (int) spare.length());
            WalDescriptor.writeSegmentHeader(region.buffer(), checksum, generation, region.length(), salt);
            spare.sync();
            store.rename(WalDescriptor.SPARE_NAME, WalDescriptor.segmentName(generation));
            return new WalSegment(spare, region, generation);
        } catch (RuntimeException e) {
            CloseHelper.closeAll(region, spare);
            throw e;
        }
    }

    String name() {
        return WalDescriptor.segmentName(generation);
    }

    long generation() {
        return generation;
    }

    long salt() {
        return salt;
    }

    int capacity() {
        return region.length();
    }

    MutableDirectBuffer buffer() {
        return buffer;
    }

    long position(int offset) {
        return WalDescriptor.position(generation, offset);
    }

    /** Completes in {@code target} at {@code at} the header of the record for {@code offset} of this segment. */
    void seal(MutableDirectBuffer target, int at, int offset, Draft record, Checksum checksum) {
        WalDescriptor.writeRecordHeader(target, at, record.kind, record.type, record.index, record.term);
        WalDescriptor.sealRecordHeader(target, at, position(offset), record.previousDigest, record.durablePosition);
        WalDescriptor.headerCrc(target, at, WalDescriptor.computeHeaderCrc(target, at, checksum, salt));
    }

    /** True if this entry lies at {@code offset}, undamaged. */
    boolean holds(long index, int offset, Checksum checksum) {
        return valid(offset, checksum)
                && WalDescriptor.kind(buffer, offset) == WalDescriptor.KIND_ENTRY
                && WalDescriptor.index(buffer, offset) == index;
    }

    /** True if a whole, undamaged record of this segment lies at {@code offset}. */
    boolean valid(int offset, Checksum checksum) {
        if (!validHeader(offset, checksum)) {
            return false;
        }
        int length = WalDescriptor.length(buffer, offset);
        return readable.contains(offset + WalDescriptor.RECORD_HEADER_LENGTH, length)
                && checksum.compute(buffer, offset + WalDescriptor.RECORD_HEADER_LENGTH, length)
                        == WalDescriptor.payloadCrc(buffer, offset);
    }

    /** Whether the bytes at {@code offset} have the position field of a record that belongs there. */
    boolean looksWritten(int offset) {
        return offset + WalDescriptor.RECORD_HEADER_LENGTH <= capacity()
                && readable.contains(offset, WalDescriptor.RECORD_HEADER_LENGTH)
                && WalDescriptor.position(buffer, offset) == position(offset);
    }

    /** The first offset from {@code from} on that {@link #looksWritten}; beyond {@code last} if there is none. */
    int nextWritten(int from, int last) {
        int at = from;
        while (at <= last) {
            int end = Math.min(last, at + SEARCH_LENGTH);
            if (readable.contains(at, end - at + WalDescriptor.RECORD_HEADER_LENGTH)) {
                at = skipUnwritten(at, end);
            } else {
                while (at <= end && !looksWritten(at)) {
                    at += WalDescriptor.ALIGNMENT;
                }
            }
            if (at <= end) {
                break;
            }
        }
        return at;
    }

    private int skipUnwritten(int from, int last) {
        int at = from;
        while (at <= last && WalDescriptor.position(buffer, at) != position(at)) {
            at += WalDescriptor.ALIGNMENT;
        }
        return at;
    }

    boolean validHeader(int offset, Checksum checksum) {
        return looksWritten(offset) && isHeaderIntact(offset, checksum);
    }

    /** For a header that has just been read through the mapping, so that the disk need not be asked for it. */
    boolean isHeaderIntact(int offset, Checksum checksum) {
        if (WalDescriptor.position(buffer, offset) != position(offset)
                || WalDescriptor.headerCrc(buffer, offset)
                        != WalDescriptor.computeHeaderCrc(buffer, offset, checksum, salt)) {
            return false;
        }
        int length = WalDescriptor.length(buffer, offset);
        return length >= 0 && length <= capacity() - offset - WalDescriptor.RECORD_HEADER_LENGTH;
    }

    /** Ends this segment at {@code offset} and links {@code segment} as its successor. */
    void continueIn(WalSegment segment, int offset) {
        endOffset = offset;
        next = segment;
    }

    WalSegment next() {
        return next;
    }

    /** Offset after the last record; known once there is a {@link #next()}. */
    int endOffset() {
        return endOffset;
    }

    void sync() {
        file.sync();
    }

    /** Makes the segment writable from {@code offset} on, by zeroing that range if it has an unreadable page. */
    void restoreFrom(int offset) {
        if (!readable.contains(offset, capacity() - offset)) {
            fillWithZeros(file, offset, capacity());
            readable.restored(offset);
        }
    }

    /** Writes whole pages, except for the first, so that the kernel need not read them beforehand. */
    static void fillWithZeros(StoredFile file, long from, long to) {
        UnsafeBuffer zeros = new UnsafeBuffer(new byte[ZEROS_LENGTH]);
        long end;
        for (long at = from; at < to; at = end) {
            end = Math.min(to, (at / ZEROS_LENGTH + 1) * ZEROS_LENGTH);
            file.write(at, zeros, 0, (int) (end - at));
        }
    }

    void write(int offset, DirectBuffer source, int sourceOffset, int length) {
        file.write(offset, source, sourceOffset, length);
    }

    void write(int offset, ByteBuffer source) {
        file.write(offset, source);
    }

    @Override
    public void close() {
        CloseHelper.closeAll(region, file);
    }

    /** The fields of the record to write, grouped to shorten parameter lists. Each log reuses one instance. */
    static final class Draft {
        byte kind;
        byte type;
        long index;
        long term;
        long previousDigest;
        long durablePosition;
    }
}
