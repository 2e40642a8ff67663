package io.stele.storage.file;

import java.nio.ByteBuffer;
import java.util.zip.CRC32C;
import org.agrona.DirectBuffer;

/**
 * CRC32C (Castagnoli) of buffer ranges, without allocation. The JVM's intrinsic takes about 16 ns for 256 bytes and 90
 * ns for 4 KiB.
 *
 * <p>The JDK needs an array or a {@link ByteBuffer} with a position. A buffer may be shared between threads, so each
 * instance keeps a duplicate of the last buffer it saw. Switching to another buffer allocates one small object. Not
 * thread-safe. The transport has a class of its own for this, because the two modules may not depend on each other.
 */
public final class Checksum {
    private static final int SCRATCH_LENGTH = 4096;

    private final CRC32C crc = new CRC32C();
    private ByteBuffer windowed;
    private ByteBuffer window;
    private byte[] scratch;

    public int compute(DirectBuffer buffer, int offset, int length) {
        crc.reset();
        return extend(buffer, offset, length);
    }

    /** The checksum of the last result's bytes followed by these. */
    public int extend(DirectBuffer buffer, int offset, int length) {
        update(buffer, offset, length);
        return (int) crc.getValue();
    }

    private void update(DirectBuffer buffer, int offset, int length) {
        buffer.boundsCheck(offset, length);
        byte[] array = buffer.byteArray();
        ByteBuffer bytes = buffer.byteBuffer();
        if (array != null) {
            crc.update(array, buffer.wrapAdjustment() + offset, length);
        } else if (bytes != null) {
            int start = buffer.wrapAdjustment() + offset;
            crc.update(window(bytes).limit(start + length).position(start));
        } else {
            updateByCopy(buffer, offset, length);
        }
    }

    @SuppressWarnings("ReferenceEquality") // compares identity, not content
    private ByteBuffer window(ByteBuffer bytes) {
        if (windowed != bytes) {
            windowed = bytes;
            window = bytes.duplicate();
        }
        return window.clear();
    }

    /** For buffers that wrap a raw address, which the JDK's CRC32C cannot read. */
    private void updateByCopy(DirectBuffer buffer, int offset, int length) {
        if (scratch == null) {
            scratch = new byte[SCRATCH_LENGTH];
        }
        int done = 0;
        while (done < length) {
            int count = Math.min(SCRATCH_LENGTH, length - done);
            buffer.getBytes(offset + done, scratch, 0, count);
            crc.update(scratch, 0, count);
            done += count;
        }
    }
}
