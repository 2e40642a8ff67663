package io.stele.protocol;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.zip.CRC32C;
import org.agrona.DirectBuffer;

/** CRC32C over buffer ranges. It does not allocate while they lie in recently used memory. Not thread-safe. */
public final class Crc32c {
    private static final int SCRATCH_LENGTH = 4096;
    private static final int WINDOWS = 8; // a power of two; covers the term buffers of a few streams

    private final CRC32C crc = new CRC32C();
    private final ByteBuffer[] origins = new ByteBuffer[WINDOWS];
    private final ByteBuffer[] windows = new ByteBuffer[WINDOWS];
    private byte[] scratch;
    private int nextWindow;

    public static int ofArray(byte[] bytes, int offset, int length) {
        CRC32C crc = new CRC32C();
        crc.update(bytes, offset, length);
        return (int) crc.getValue();
    }

    public Crc32c begin() {
        crc.reset();
        return this;
    }

    public int value() {
        return (int) crc.getValue();
    }

    /** The checksum of one range. */
    public int of(DirectBuffer buffer, int offset, int length) {
        return begin().update(buffer, offset, length).value();
    }

    /** Drops the references to the buffers that were read, which would keep a {@link LongBuffer}'s memory. */
    public void forgetBuffers() {
        Arrays.fill(origins, null);
        Arrays.fill(windows, null);
    }

    public Crc32c update(DirectBuffer buffer, int offset, int length) {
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
        return this;
    }

    @SuppressWarnings("ReferenceEquality") // compares identity, not contents
    private ByteBuffer window(ByteBuffer bytes) {
        for (int i = 0; i < WINDOWS; i++) {
            if (origins[i] == bytes) {
                return windows[i].clear();
            }
        }
        int place = nextWindow++ & WINDOWS - 1;
        origins[place] = bytes;
        windows[place] = bytes.duplicate();
        return windows[place].clear();
    }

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
