package io.stele.node.peer;

import io.stele.protocol.Crc32c;
import io.stele.protocol.Crc32cAlgebra;
import org.agrona.DirectBuffer;

/** Computes the CRC32C of an encoded append and of each payload in it, reading a long payload only once. */
final class AppendChecksum {
    private final Crc32c crc = new Crc32c();

    /** The checksum of the frame's first {@link #coveredLength} bytes. */
    private int coveredCrc;

    private int coveredLength;

    void begin() {
        coveredCrc = 0;
        coveredLength = 0;
    }

    /** The checksum of the next payload. The frame must be complete up to its end. */
    int ofPayload(DirectBuffer frame, int offset, int length) {
        int payloadCrc = crc.of(frame, offset, length);
        if (length >= Crc32cAlgebra.WORTHWHILE_LENGTH) {
            coveredCrc = Crc32cAlgebra.concat(ofFrame(frame, offset), payloadCrc, length);
            coveredLength = offset + length;
        }
        if (frame.byteArray() == null) {
            crc.forgetBuffers();
        }
        return payloadCrc;
    }

    /** The checksum of the frame's first {@code length} bytes, which include all payloads so far. */
    int ofFrame(DirectBuffer frame, int length) {
        int restLength = length - coveredLength;
        return Crc32cAlgebra.concat(coveredCrc, crc.of(frame, coveredLength, restLength), restLength);
    }
}
