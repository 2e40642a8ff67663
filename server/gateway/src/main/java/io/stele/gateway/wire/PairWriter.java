package io.stele.gateway.wire;

import static io.stele.gateway.wire.WireBuffer.bytesLength;
import static io.stele.gateway.wire.WireBuffer.fieldLength;
import static io.stele.gateway.wire.WireBuffer.varintLength;

import io.stele.protocol.MessageSequence;
import io.stele.protocol.codec.KeyValueDecoder;
import org.agrona.DirectBuffer;

/**
 * Encodes one KeyValue straight from the reply's buffer.
 *
 * <pre>
 *   | 0x0A length key | 0x10 create | 0x18 mod | 0x20 version | 0x2A length value | 0x30 lease |
 * </pre>
 */
final class PairWriter {
    private static final int LENGTH_LENGTH = KeyValueDecoder.keyHeaderLength();
    /** The field tag of a pair in a RangeResponse or a PutResponse. */
    private static final int TAG_PAIR = 0x12;

    private static final int TAG_KEY = 0x0A;
    private static final int TAG_CREATE_REVISION = 0x10;
    private static final int TAG_MOD_REVISION = 0x18;
    private static final int TAG_VERSION = 0x20;
    private static final int TAG_VALUE = 0x2A;
    private static final int TAG_LEASE = 0x30;

    private final KeyValueDecoder decoder = new KeyValueDecoder();
    private DirectBuffer source;
    private int keyOffset;
    private int keyLength;
    private int valueOffset;
    private int valueLength;
    private long createRevision;
    private long modRevision;
    private long version;
    private long lease;

    /** Whether the pair is a stub: see {@link io.stele.protocol.CutFrameDescriptor}. */
    private boolean isCut;

    /** Encodes the reply's next message, which must be a pair, as a field of the response. */
    void writeNext(MessageSequence reply, WireBuffer out) {
        reply.next(KeyValueDecoder.TEMPLATE_ID);
        writeCurrent(reply, TAG_PAIR, out);
    }

    /** Encodes the pair that the reply is on as the field with this tag. */
    void writeCurrent(MessageSequence reply, int tag, WireBuffer out) {
        wrap(reply);
        int length = length();
        out.reserve(1 + varintLength(length) + length - (isCut ? valueLength : 0));
        out.tag(tag);
        out.varint(length);
        write(out);
    }

    /** Likewise its key alone. */
    void writeKey(MessageSequence reply, int tag, WireBuffer out) {
        wrap(reply);
        out.reserve(bytesLength(keyLength));
        out.bytes(tag, source, keyOffset, keyLength);
    }

    private void wrap(MessageSequence reply) {
        decoder.wrap(reply.buffer(), reply.bodyOffset(), reply.blockLength(), reply.version());
        wrap(
                reply.buffer(),
                decoder.limit(),
                decoder.createRevision(),
                decoder.modRevision(),
                decoder.version(),
                decoder.lease());
    }

    /** Selects a pair. Its length-prefixed key starts at {@code bytesOffset}, and its value follows. */
    void wrap(DirectBuffer buffer, int bytesOffset, long created, long modified, long versionNumber, long leaseId) {
        source = buffer;
        keyLength = buffer.getInt(bytesOffset, java.nio.ByteOrder.LITTLE_ENDIAN);
        keyOffset = bytesOffset + LENGTH_LENGTH;
        int valueStart = keyOffset + keyLength;
        valueLength = buffer.getInt(valueStart, java.nio.ByteOrder.LITTLE_ENDIAN);
        valueOffset = valueStart + LENGTH_LENGTH;
        createRevision = created;
        modRevision = modified;
        isCut = versionNumber < 0;
        version = Math.abs(versionNumber);
        if (isCut) {
            valueLength = buffer.getInt(valueOffset, java.nio.ByteOrder.LITTLE_ENDIAN);
        }
        lease = leaseId;
    }

    /** Length of what {@link #write} will write. */
    int length() {
        return bytesLength(keyLength)
                + fieldLength(createRevision)
                + fieldLength(modRevision)
                + fieldLength(version)
                + bytesLength(valueLength)
                + fieldLength(lease);
    }

    void write(WireBuffer out) {
        out.bytes(TAG_KEY, source, keyOffset, keyLength);
        out.field(TAG_CREATE_REVISION, createRevision);
        out.field(TAG_MOD_REVISION, modRevision);
        out.field(TAG_VERSION, version);
        if (isCut) {
            out.gap(TAG_VALUE, valueLength);
            out.reserve(fieldLength(lease));
        } else {
            out.bytes(TAG_VALUE, source, valueOffset, valueLength);
        }
        out.field(TAG_LEASE, lease);
    }
}
