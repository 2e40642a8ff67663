package io.stele.machine.kv;

import io.stele.index.KeyIndex;
import io.stele.machine.record.Bytes;
import io.stele.machine.record.KeyRecord;
import io.stele.machine.record.RevisionView;
import io.stele.protocol.Crc32c;
import io.stele.protocol.codec.KeyValueDecoder;
import io.stele.protocol.codec.KeyValueEncoder;
import io.stele.protocol.codec.MessageHeaderEncoder;
import io.stele.storage.page.ExtentPlace;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * One thread's copy of an entry of the key index: a key's newest version, encoded as in a reply.
 *
 * <pre>
 *   0        4              8             12
 *   +--------+--------------+-------------+------------------+---------------+
 *   | CRC32C | sub-revision | valueLength | KeyValue message | [ExtentPlace] |
 *   +--------+--------------+-------------+------------------+---------------+
 * </pre>
 *
 * <p>The checksum covers the rest. The message has the value if that is short. For a long one, the place of its extent
 * follows, if it has one. {@code valueLength} is -1 if no read has asked for the value. An absent key has
 * version 0, and a mod revision since which it has been absent.
 */
public final class KeyEntry {
    /** Longer values lie in extents, where the page cache holds them once. */
    static final int VALUE_LENGTH_MAX = 1024;

    private static final int SUB = 4;
    private static final int VALUE_LENGTH = 8;
    private static final int PAIR = 12;
    private static final int UNKNOWN = -1;

    private final UnsafeBuffer buffer = new UnsafeBuffer(new byte[KeyIndex.ENTRY_LENGTH_MAX]);
    private final UnsafeBuffer encoded = new UnsafeBuffer();
    private final Crc32c crc = new Crc32c();
    private final MessageHeaderEncoder header = new MessageHeaderEncoder();
    private final KeyValueEncoder encoder = new KeyValueEncoder();
    private final KeyValueDecoder pair = new KeyValueDecoder();
    private boolean hasValue;
    private boolean hasPlace;

    /** {@code content} and {@code place} may be null. The result is valid until the next call. */
    DirectBuffer encode(
            DirectBuffer key, int offset, int length, KeyRecord record, RevisionView content, ExtentPlace place) {
        buffer.putInt(SUB, record.modSubRevision);
        buffer.putInt(VALUE_LENGTH, content == null ? UNKNOWN : content.valueLength());
        encoder.wrapAndApplyHeader(buffer, PAIR, header)
                .createRevision(record.createRevision)
                .modRevision(record.modRevision)
                .version(record.version)
                .lease(record.lease)
                .putKey(key, offset, length);
        if (content != null && content.valueLength() <= VALUE_LENGTH_MAX) {
            encoder.putValue(content.valueBuffer(), content.valueOffset(), content.valueLength());
        } else {
            encoder.putValue(key, offset, 0);
        }
        int end = encoder.limit();
        if (place != null) {
            place.encode(buffer, end);
            end += ExtentPlace.ENCODED_LENGTH;
        }
        buffer.putInt(0, crc.of(buffer, SUB, end - SUB));
        encoded.wrap(buffer, 0, end);
        return encoded;
    }

    /** Where a lookup copies an entry to. */
    public MutableDirectBuffer buffer() {
        return buffer;
    }

    /** Decodes the entry in {@link #buffer}. Returns false unless it is intact and belongs to the key. */
    public boolean verify(int entryLength, DirectBuffer key, int offset, int length) {
        if (entryLength < PAIR || buffer.getInt(0) != crc.of(buffer, SUB, entryLength - SUB)) {
            return false;
        }
        int body = PAIR + MessageHeaderEncoder.ENCODED_LENGTH;
        int keyLength = pair.wrap(buffer, body, KeyValueDecoder.BLOCK_LENGTH, KeyValueDecoder.SCHEMA_VERSION)
                .skipKey();
        int keyOffset = pair.limit() - keyLength;
        hasValue = pair.skipValue() == valueLength();
        hasPlace = entryLength > pair.limit();
        return Bytes.equal(buffer, keyOffset, keyLength, key, offset, length);
    }

    /** Fills in the revisions, the version and the lease. */
    public void describe(KeyRecord into) {
        into.createRevision = pair.createRevision();
        into.modRevision = pair.modRevision();
        into.modSubRevision = buffer.getInt(SUB);
        into.version = pair.version();
        into.lease = pair.lease();
    }

    public boolean isAbsent() {
        return pair.version() == 0;
    }

    /** For checks: whether the entry agrees with a live key's newest version. */
    public boolean matches(KeyRecord record, RevisionView content) {
        int length = valueLength();
        int valueOffset = pair.limit() - length;
        return pair.createRevision() == record.createRevision
                && pair.modRevision() == record.modRevision
                && buffer.getInt(SUB) == record.modSubRevision
                && pair.version() == record.version
                && pair.lease() == record.lease
                && (length == UNKNOWN || length == content.valueLength())
                && (!hasValue
                        || Bytes.equal(buffer, valueOffset, length, content.buffer(), content.valueOffset(), length));
    }

    public boolean hasValue() {
        return hasValue;
    }

    public boolean hasPlace() {
        return hasPlace;
    }

    public ExtentPlace place(ExtentPlace into) {
        return into.decode(buffer, pair.limit());
    }

    /** Adds the pair of an entry that {@link #hasPlace}. The caller fills in the value. */
    public void writeKeyAndGap(ReplyEncoder reply) {
        reply.keyAndGap(buffer, PAIR, pair.limit() - PAIR, valueLength(), pair.modRevision(), buffer.getInt(SUB));
    }

    public int valueLength() {
        return buffer.getInt(VALUE_LENGTH);
    }

    /** Adds the pair of an entry that {@link #hasValue}. */
    public void writePair(ReplyEncoder reply) {
        reply.append(buffer, PAIR, pair.limit() - PAIR);
    }
}
