package io.stele.storage.page.layout;

import io.stele.storage.file.Checksum;
import org.agrona.DirectBuffer;

/** CRC32C that is never 0. One per thread. */
public final class PageChecksum {
    private final Checksum checksum = new Checksum();

    public int of(DirectBuffer buffer, int offset, int length) {
        return fromCrc(checksum.compute(buffer, offset, length));
    }

    public static int fromCrc(int crc) {
        return crc == 0 ? 1 : crc;
    }
}
