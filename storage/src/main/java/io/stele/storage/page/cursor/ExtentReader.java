package io.stele.storage.page.cursor;

import io.stele.storage.file.ReadBuffers;
import io.stele.storage.page.access.Pages;
import io.stele.storage.page.layout.PageChecksum;
import io.stele.storage.page.layout.PageDescriptor;
import io.stele.storage.page.layout.Slice;
import java.nio.ByteBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Reads the extents of a frozen tree without page faults: from the copies of the {@link ScanReadAhead}, or else into a
 * private buffer. The extents of a leaf that are adjacent in the file and cached take one read together.
 */
public final class ExtentReader {
    /** Longer extents are read through the mapping, where the copy would cost more than the page faults. */
    private static final int EXTENT_BYTES_MAX = 64 * 1024;

    private static final int BUFFER_BYTES = 128 * 1024;

    private final Pages pages;
    private final ScanReadAhead readAhead;
    private final PageChecksum checksum = new PageChecksum();
    private final UnsafeBuffer buffer = new UnsafeBuffer(0, 0);
    private ByteBuffer target;

    /** The range of the file that is in the buffer. */
    private long heldStart;

    private long heldEnd;

    public ExtentReader(Pages pages, ScanReadAhead readAhead) {
        this.readAhead = readAhead;
        this.pages = pages;
    }

    /** Points at the extent of an entry of a verified leaf, and verifies it. Valid until the next extent is read. */
    Slice read(UnsafeBuffer b, int p, int index, Slice into) {
        int ref = ValueReference.offset(b, p, index);
        long position = ValueReference.extentPosition(b, ref, pages.blockBytes());
        int length = b.getInt(ref + PageDescriptor.RUN_LENGTH);
        int crc = b.getInt(ref + PageDescriptor.RUN_CRC);
        if (length > 0
                && readAhead.find(position, length, into)
                && checksum.of(into.buffer(), into.offset(), length) == crc) {
            return into;
        }
        // Also after a bad copy: only this thread's own read decides that the file is damaged.
        if (length <= 0 || length > EXTENT_BYTES_MAX) {
            return pages.readExtent(position, length, crc, false, into);
        }
        if (position < heldStart || position + length > heldEnd) {
            int joined = ValueReference.joinedLength(pages, b, p, index, BUFFER_BYTES);
            fill(position, joined > length && pages.isCached(position, joined) ? joined : length);
        }
        int offset = (int) (position - heldStart);
        if (checksum.of(buffer, offset, length) != crc) {
            throw pages.corrupt((int) (position / pages.blockBytes()), "does not match the checksum of its value");
        }
        return into.wrap(buffer, offset, length);
    }

    private void fill(long position, int length) {
        if (target == null) {
            target = ReadBuffers.allocate(BUFFER_BYTES);
            buffer.wrap(target);
        }
        heldStart = position;
        heldEnd = position;
        pages.copyExtent(position, length, target.clear());
        heldEnd = position + length;
    }
}
