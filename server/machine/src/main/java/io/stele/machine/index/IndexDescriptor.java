package io.stele.machine.index;

import static java.nio.ByteOrder.BIG_ENDIAN;
import static java.nio.ByteOrder.LITTLE_ENDIAN;
import static java.nio.charset.StandardCharsets.US_ASCII;

import io.stele.machine.label.LabelSource;
import io.stele.machine.record.StateDigest;
import io.stele.protocol.codec.LabelFormat;
import io.stele.storage.page.layout.Slice;
import java.util.Arrays;
import java.util.List;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Entries of the tree of label indexes. Keys are big endian and values little endian. The suffix is the user's key
 * without the index's prefix.
 *
 * <pre>
 *               key                                          value
 *               0    1           5            9
 *   definition  | 0  | DEFINITIONS            | id     |     see below
 *   marker      | 0  | MARKERS                | key    |     revision at which the key last lost a posting, 8 bytes
 *   record      | id | RECORDS                | suffix |     see {@link LabelRecord}
 *   posting     | id | OVERSIZED, UNPARSABLE  | suffix |     empty
 *   posting     | id | name hash | value hash | suffix |     empty; the name hash is never 0
 *   definition
 *   0               8               16      17       18     20       22        24
 *   +---------------+---------------+-------+--------+------+--------+---------+------+--------+---------+---------+
 *   | createdIndex  | readyRevision | state | format |nameLn|prefixLn|pointerLn| name | prefix | pointer | nextKey |
 *   +---------------+---------------+-------+--------+------+--------+---------+------+--------+---------+---------+
 * </pre>
 *
 * <p>The eight bytes after the ID are the entry's <i>term</i>. Records and postings are counted.
 */
final class IndexDescriptor {
    /** No more than the key length limit leaves room for: see {@link KeyDescriptor#keyLengthMax}. */
    static final int HEADER_LENGTH = 9;

    static final int CATALOG_ID = 0;
    static final int ID_MAX = 255;

    static final long DEFINITIONS = 0;
    static final long MARKERS = 1;

    static final long RECORDS = 0;
    static final long OVERSIZED = 1;
    static final long UNPARSABLE = 2;

    private static final long NAME_SEED = 0xBE54_66CF_34E9_0C6CL;
    private static final long VALUE_SEED = 0xC0AC_29B7_C97C_50DDL;

    private static final int CREATED_INDEX = 0;
    private static final int READY_REVISION = 8;
    private static final int STATE = 16;
    private static final int FORMAT = 17;
    private static final int NAME_LENGTH = 18;
    private static final int PREFIX_LENGTH = 20;
    private static final int POINTER_LENGTH = 22;
    private static final int NAME = 24;

    private IndexDescriptor() {}

    /** Writes a key at offset 0 and returns its length. */
    static int encodeKey(MutableDirectBuffer into, int id, long term, DirectBuffer suffix, int offset, int length) {
        encodeHeader(into, id, term);
        into.putBytes(HEADER_LENGTH, suffix, offset, length);
        return HEADER_LENGTH + length;
    }

    static void encodeHeader(MutableDirectBuffer into, int id, long term) {
        into.putByte(0, (byte) id);
        into.putLong(1, term, BIG_ENDIAN);
    }

    static int id(Slice key) {
        return key.buffer().getByte(key.offset()) & 0xFF;
    }

    static long term(Slice key) {
        return key.buffer().getLong(key.offset() + 1, BIG_ENDIAN);
    }

    static boolean isMarker(Slice key) {
        return id(key) == CATALOG_ID && term(key) == MARKERS;
    }

    static long markerRevision(Slice value) {
        return value.buffer().getLong(value.offset(), LITTLE_ENDIAN);
    }

    /** The lowest term of a label name. */
    static long nameTerm(DirectBuffer name, int offset, int length) {
        return (StateDigest.hash(NAME_SEED, name, offset, length) | 1) << Integer.SIZE;
    }

    static long labelTerm(long nameTerm, DirectBuffer value, int offset, int length) {
        return nameTerm | (StateDigest.hash(VALUE_SEED, value, offset, length) >>> Integer.SIZE);
    }

    static boolean haveSameName(long term, long other) {
        return (term ^ other) >>> Integer.SIZE == 0;
    }

    /** Writes a definition at offset 0 and returns its length. */
    static int encodeDefinition(MutableDirectBuffer into, Index index) {
        byte[] name = index.name().getBytes(US_ASCII);
        byte[] pointer = index.source().pointer();
        into.putLong(CREATED_INDEX, index.createdIndex(), LITTLE_ENDIAN);
        into.putLong(READY_REVISION, index.readyRevision, LITTLE_ENDIAN);
        into.putByte(STATE, index.state.code);
        into.putByte(FORMAT, (byte) index.source().format().value());
        into.putShort(NAME_LENGTH, (short) name.length, LITTLE_ENDIAN);
        into.putShort(PREFIX_LENGTH, (short) index.prefixLength(), LITTLE_ENDIAN);
        into.putShort(POINTER_LENGTH, (short) pointer.length, LITTLE_ENDIAN);
        int at = NAME;
        for (byte[] part : List.of(name, index.prefix.byteArray(), pointer, index.nextKey)) {
            into.putBytes(at, part);
            at += part.length;
        }
        return at;
    }

    static Index decodeDefinition(int id, Slice value) {
        byte[] bytes = value.toByteArray();
        if (bytes.length < NAME) {
            throw new IllegalStateException("index definition of " + bytes.length + " bytes");
        }
        UnsafeBuffer buffer = new UnsafeBuffer(bytes);
        int prefixAt = NAME + buffer.getChar(NAME_LENGTH, LITTLE_ENDIAN);
        int pointerAt = prefixAt + buffer.getChar(PREFIX_LENGTH, LITTLE_ENDIAN);
        int nextKeyAt = pointerAt + buffer.getChar(POINTER_LENGTH, LITTLE_ENDIAN);
        if (nextKeyAt > bytes.length) {
            throw new IllegalStateException("index definition of " + bytes.length + " bytes needs " + nextKeyAt);
        }
        Index index = new Index(
                id,
                new String(bytes, NAME, prefixAt - NAME, US_ASCII),
                Arrays.copyOfRange(bytes, prefixAt, pointerAt),
                new LabelSource(LabelFormat.get(bytes[FORMAT]), Arrays.copyOfRange(bytes, pointerAt, nextKeyAt)),
                buffer.getLong(CREATED_INDEX, LITTLE_ENDIAN));
        index.readyRevision = buffer.getLong(READY_REVISION, LITTLE_ENDIAN);
        index.state = Index.State.of(bytes[STATE]);
        index.nextKey = Arrays.copyOfRange(bytes, nextKeyAt, bytes.length);
        return index;
    }
}
