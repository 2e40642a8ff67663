package io.stele.machine.label;

import static java.nio.ByteOrder.BIG_ENDIAN;
import static java.nio.charset.StandardCharsets.US_ASCII;

import io.stele.machine.record.Bytes;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Reads {@code metadata.labels} from kube-apiserver's protobuf encoding. The fields of these four messages must be well
 * formed; the content of all other fields is skipped.
 *
 * <pre>
 *   "k8s" 0x00  runtime.Unknown { 2: raw, 3: contentEncoding, 4: contentType }
 *   raw         any object      { 1: metadata }
 *   metadata    ObjectMeta      { 11: labels, repeated }
 *   labels      map entry       { 1: name, 2: value }
 * </pre>
 */
final class ProtobufLabels {
    private static final int MAGIC = 0x6B38_7300;
    private static final UnsafeBuffer CONTENT_TYPE =
            new UnsafeBuffer("application/vnd.kubernetes.protobuf".getBytes(US_ASCII));

    private static final int UNKNOWN_RAW = 2;
    private static final int UNKNOWN_CONTENT_ENCODING = 3;
    private static final int UNKNOWN_CONTENT_TYPE = 4;
    private static final int OBJECT_METADATA = 1;
    private static final int METADATA_LABELS = 11;
    private static final int ENTRY_NAME = 1;
    private static final int ENTRY_VALUE = 2;

    private final UnsafeBuffer value;
    private final Fields unknown;
    private final Fields object;
    private final Fields metadata;
    private final Fields entry;

    ProtobufLabels(UnsafeBuffer value) {
        this.value = value;
        unknown = new Fields(value);
        object = new Fields(value);
        metadata = new Fields(value);
        entry = new Fields(value);
    }

    boolean hasMagic() {
        return value.capacity() >= Integer.BYTES && value.getInt(0, BIG_ENDIAN) == MAGIC;
    }

    boolean read(Labels into) {
        int rawOffset = 0;
        int rawLength = 0;
        boolean isEncoded = false;
        boolean isOtherType = false;
        unknown.wrap(Integer.BYTES, value.capacity() - Integer.BYTES);
        while (unknown.next()) {
            if (unknown.isBytes(UNKNOWN_RAW)) {
                rawOffset = unknown.offset;
                rawLength = unknown.length;
            } else if (unknown.isBytes(UNKNOWN_CONTENT_ENCODING)) {
                isEncoded = unknown.length > 0;
            } else if (unknown.isBytes(UNKNOWN_CONTENT_TYPE)) {
                isOtherType = unknown.length > 0
                        && !Bytes.equal(
                                value, unknown.offset, unknown.length, CONTENT_TYPE, 0, CONTENT_TYPE.capacity());
            }
        }
        return !unknown.isMalformed && !isEncoded && !isOtherType && readObject(rawOffset, rawLength, into);
    }

    /** As protobuf prescribes, repeated metadata is merged. */
    private boolean readObject(int offset, int length, Labels into) {
        object.wrap(offset, length);
        while (object.next()) {
            if (object.isBytes(OBJECT_METADATA) && !readMetadata(into)) {
                return false;
            }
        }
        return !object.isMalformed;
    }

    private boolean readMetadata(Labels into) {
        metadata.wrap(object.offset, object.length);
        while (metadata.next()) {
            if (metadata.isBytes(METADATA_LABELS) && !readEntry(into)) {
                return false;
            }
        }
        return !metadata.isMalformed;
    }

    private boolean readEntry(Labels into) {
        int nameOffset = 0;
        int nameLength = 0;
        int valueOffset = 0;
        int valueLength = 0;
        entry.wrap(metadata.offset, metadata.length);
        while (entry.next()) {
            if (entry.isBytes(ENTRY_NAME)) {
                nameOffset = entry.offset;
                nameLength = entry.length;
            } else if (entry.isBytes(ENTRY_VALUE)) {
                valueOffset = entry.offset;
                valueLength = entry.length;
            }
        }
        into.add(value, nameOffset, nameLength, valueOffset, valueLength);
        return !entry.isMalformed;
    }

    /** Steps through the fields of one message. Kubernetes uses no groups, so a group is malformed. */
    private static final class Fields {
        private static final int VARINT = 0;
        private static final int FIXED_64 = 1;
        private static final int LENGTH_DELIMITED = 2;
        private static final int FIXED_32 = 5;
        private static final int TYPE_BITS = 3;
        private static final int TYPE_MASK = 7;

        private final UnsafeBuffer buffer;
        private int position;
        private int limit;
        private long tag;
        private int offset;
        private int length;
        private boolean isMalformed;

        Fields(UnsafeBuffer buffer) {
            this.buffer = buffer;
        }

        void wrap(int messageOffset, int messageLength) {
            position = messageOffset;
            limit = messageOffset + messageLength;
            isMalformed = false;
        }

        boolean next() {
            if (isMalformed || position == limit) {
                return false;
            }
            tag = varint();
            long contentLength = switch ((int) tag & TYPE_MASK) {
                case VARINT -> {
                    varint();
                    yield 0;
                }
                case FIXED_64 -> Long.BYTES;
                case LENGTH_DELIMITED -> varint();
                case FIXED_32 -> Integer.BYTES;
                default -> -1;
            };
            isMalformed |= tag >>> TYPE_BITS == 0 || tag >>> Integer.SIZE != 0;
            isMalformed |= contentLength < 0 || contentLength > limit - position;
            offset = position;
            length = (int) contentLength;
            position += length;
            return !isMalformed;
        }

        /** Whether this is that field, which is malformed unless it is length-delimited. */
        boolean isBytes(int fieldNumber) {
            boolean isField = tag >>> TYPE_BITS == fieldNumber;
            isMalformed |= isField && (tag & TYPE_MASK) != LENGTH_DELIMITED;
            return isField && !isMalformed;
        }

        private long varint() {
            long result = 0;
            for (int shift = 0; shift < Long.SIZE && position < limit; shift += 7) {
                byte next = buffer.getByte(position++);
                result |= (next & 0x7FL) << shift;
                if (next >= 0) {
                    return result;
                }
            }
            isMalformed = true;
            return 0;
        }
    }
}
