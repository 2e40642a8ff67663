package io.stele.transport.peer;

import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * A view of a whole frame whose CRC32C is known. {@link PeerLink#send} does not read it to checksum it again, however
 * many peers it goes to, unless it is sent in pieces.
 */
public final class ChecksummedFrame extends UnsafeBuffer {
    private int crc;

    /** Points this view at the first {@code length} bytes of a buffer. */
    public void reset(DirectBuffer frame, int length, int frameCrc) {
        wrap(frame, 0, length);
        crc = frameCrc;
    }

    public int crc() {
        return crc;
    }
}
