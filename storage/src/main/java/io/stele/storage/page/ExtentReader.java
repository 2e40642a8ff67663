package io.stele.storage.page;

import java.nio.ByteBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Reads the extents of a forward scan over a frozen tree. Each takes one system call, into a private buffer, and no
 * page fault. While the page cache is cold, a second cursor runs ahead and has the kernel read the next extents,
 * neighbours in one request. The kernel's own read-ahead is off for the page file.
 */
final class ExtentReader {
    /** Longer extents are read through the mapping, where the copy would cost more than the page faults. */
    static final int BUFFER_BYTES = 64 * 1024;

    /** How far the disk is kept ahead of the scan. */
    static final int LEAD_BYTES = 4 * 1024 * 1024;

    /** These two bound the work of one read. */
    private static final int STEP_BYTES = 512 * 1024;

    private static final int STEP_ENTRIES = 1024;

    private final Pages pages;
    private final Cursor ahead;
    private final PageChecksum checksum = new PageChecksum();
    private final byte[] bytes = new byte[BUFFER_BYTES];
    private final UnsafeBuffer buffer = new UnsafeBuffer(bytes);
    private final ByteBuffer target = ByteBuffer.wrap(bytes);

    /** The extent that is in the buffer, verified. */
    private long heldPosition = -1;

    /** Bytes of the extents between the scan and {@link #ahead}. */
    private long leadBytes;

    ExtentReader(Pages pages, TreeRoot root) {
        this.pages = pages;
        ahead = new Cursor(pages, root, null);
    }

    /** Points at the extent of the scan's entry, verified. Valid until the next extent is read. */
    Slice read(Cursor scan, long position, int length, int crc, Slice into) {
        if (position != heldPosition) {
            heldPosition = -1;
            readAhead(scan, length);
            if (length > BUFFER_BYTES) {
                return pages.readExtent(position, length, crc, false, into);
            }
            pages.copyExtent(position, length, target.clear());
            if (checksum.of(buffer, 0, length) != crc) {
                throw pages.corrupt((int) (position / pages.blockBytes()), "does not match the checksum of its value");
            }
            heldPosition = position;
        }
        return into.wrap(buffer, 0, length);
    }

    private void readAhead(Cursor scan, int length) {
        if (leadBytes <= LEAD_BYTES - STEP_BYTES && pages.isCold()) {
            if (leadBytes == 0) {
                Slice key = scan.key();
                ahead.seek(key.buffer(), key.offset(), key.length());
            }
            prefetchStep();
        }
        leadBytes = Math.max(0, leadBytes - length);
    }

    private void prefetchStep() {
        long from = 0;
        long to = 0;
        long leadBytesMax = leadBytes + STEP_BYTES;
        for (int i = 0; i < STEP_ENTRIES && leadBytes < leadBytesMax && ahead.valid(); i++, ahead.next()) {
            if (ahead.isExtent()) {
                int length = ahead.valueLength();
                long position = ahead.extentPosition();
                if (position < to || position > to + pages.blockBytes()) {
                    pages.prefetchRange(from, to);
                    from = position;
                }
                to = position + length;
                leadBytes += length;
            }
        }
        pages.prefetchRange(from, to);
    }
}
