package io.stele.machine.kv;

import io.stele.protocol.Crc32c;
import io.stele.protocol.Crc32cAlgebra;
import io.stele.storage.page.layout.Slice;
import io.stele.storage.page.layout.SplitValue;
import org.agrona.DirectBuffer;

/**
 * Carries the checksum of the log entry that is being applied over to the extent that stores its value. The value is
 * not read for that. If any byte of the entry has changed since it was checksummed, the extent fails its verification.
 */
final class EntryChecksum {
    private final Crc32c crc = new Crc32c();
    private final Slice entry = new Slice();
    private int entryCrc;

    /**
     * Whether a value takes its checksum from its entry. If the value is a smaller part of the entry, it is cheaper to
     * checksum the value than the rest.
     */
    static boolean isDerived(int valueLength, int entryLength) {
        return valueLength > entryLength / 2;
    }

    void reset(DirectBuffer buffer, int offset, int length, int newEntryCrc) {
        entry.wrap(buffer, offset, length);
        entryCrc = newEntryCrc;
    }

    /** Whether these bytes are part of the entry. */
    boolean covers(DirectBuffer buffer, int offset, int length) {
        return buffer == entry.buffer() && offset >= entry.offset() && offset + length <= entryEnd();
    }

    /** The CRC32C of a version whose tail is part of the entry. */
    int of(SplitValue version) {
        Slice head = version.head;
        Slice value = version.tail;
        crc.begin().update(head.buffer(), head.offset(), head.length());
        if (!isDerived(value.length(), entry.length())) {
            return crc.update(value.buffer(), value.offset(), value.length()).value();
        }
        int headCrc = crc.value();
        int prefixCrc = crc.of(entry.buffer(), entry.offset(), value.offset() - entry.offset());
        int valueEnd = value.offset() + value.length();
        int suffixLength = entryEnd() - valueEnd;
        int suffixCrc = crc.of(entry.buffer(), valueEnd, suffixLength);
        int throughValue = Crc32cAlgebra.removeSuffix(entryCrc, suffixCrc, suffixLength);
        return Crc32cAlgebra.replacePrefix(throughValue, prefixCrc, headCrc, value.length());
    }

    private int entryEnd() {
        return entry.offset() + entry.length();
    }
}
