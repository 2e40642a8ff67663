package io.stele.storage.wal;

import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * A reusable view of one WAL entry, filled by {@link Wal#read}. The bytes are not copied, and stay valid until the
 * entry is truncated or released.
 */
public final class EntryView {
    private long index;
    private long term;
    private byte type;
    private DirectBuffer buffer = new UnsafeBuffer(0, 0);
    private int offset;
    private int length;
    private int crc;

    public long index() {
        return index;
    }

    public long term() {
        return term;
    }

    /** The type given to {@link Wal#append}. */
    public byte type() {
        return type;
    }

    /** The buffer that holds the payload: {@link #length()} bytes at {@link #offset()}. */
    public DirectBuffer buffer() {
        return buffer;
    }

    public int offset() {
        return offset;
    }

    public int length() {
        return length;
    }

    /** The CRC32C that the payload had when it was appended. */
    public int crc() {
        return crc;
    }

    void wrap(DirectBuffer segment, int recordOffset) {
        index = WalDescriptor.index(segment, recordOffset);
        term = WalDescriptor.term(segment, recordOffset);
        type = WalDescriptor.type(segment, recordOffset);
        buffer = segment;
        offset = recordOffset + WalDescriptor.RECORD_HEADER_LENGTH;
        length = WalDescriptor.length(segment, recordOffset);
        crc = WalDescriptor.payloadCrc(segment, recordOffset);
    }
}
