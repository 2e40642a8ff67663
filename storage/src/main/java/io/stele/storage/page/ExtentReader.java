package io.stele.storage.page;

import java.nio.ByteBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/** Reads the extents of a frozen tree. Each takes one system call, into a private buffer, and no page fault. */
final class ExtentReader {
    /** Longer extents are read through the mapping, where the copy would cost more than the page faults. */
    static final int BUFFER_BYTES = 64 * 1024;

    private final Pages pages;
    private final PageChecksum checksum = new PageChecksum();
    private final byte[] bytes = new byte[BUFFER_BYTES];
    private final UnsafeBuffer buffer = new UnsafeBuffer(bytes);
    private final ByteBuffer target = ByteBuffer.wrap(bytes);

    /** The extent that is in the buffer, verified. */
    private long heldPosition = -1;

    ExtentReader(Pages pages) {
        this.pages = pages;
    }

    /** Points at an extent, verified. Valid until the next extent is read. */
    Slice read(long position, int length, int crc, Slice into) {
        if (position != heldPosition) {
            heldPosition = -1;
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
}
