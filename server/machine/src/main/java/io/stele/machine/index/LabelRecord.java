package io.stele.machine.index;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

import io.stele.machine.kv.KeySpace;
import io.stele.machine.label.Labels;
import io.stele.machine.record.Bytes;
import io.stele.storage.page.layout.Slice;
import java.util.Arrays;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * What an index stores about one key, and the terms under which it lists the key. Reused for one key after another.
 *
 * <pre>
 *   little endian
 *   0               8      9
 *   +---------------+------+--------+---------+------+-------+----
 *   | since         | kind | nameLn | valueLn | name | value | ...    lengths of 2 bytes; sorted by name
 *   +---------------+------+--------+---------+------+-------+----
 *   since:  the key has existed with this content from that revision on
 *   kind:   0 with labels; else the key's only term, OVERSIZED or UNPARSABLE
 * </pre>
 */
final class LabelRecord {
    /** A key beyond either limit is oversized, which bounds what one put adds to an index. */
    static final int POSTINGS_MAX = 256;

    static final int ENTRY_BYTES_MAX = 32 * 1024;

    private static final int SINCE = 0;
    private static final int KIND = 8;
    private static final int LABELS = 9;
    private static final int LENGTHS = 2 * Short.BYTES;
    private static final int WITH_LABELS = 0;

    private final UnsafeBuffer buffer = KeySpace.scratch(ENTRY_BYTES_MAX);
    private final long[] terms = new long[POSTINGS_MAX];
    private int length;

    static long since(Slice record) {
        return record.buffer().getLong(record.offset() + SINCE, LITTLE_ENDIAN);
    }

    /** Reads the labels of a stored record; false if it is oversized and has none stored. */
    static boolean readLabels(Slice record, Labels into) {
        DirectBuffer stored = record.buffer();
        into.clear();
        for (int at = record.offset() + LABELS; at < record.offset() + record.length(); ) {
            int nameLength = stored.getChar(at, LITTLE_ENDIAN);
            int valueLength = stored.getChar(at + Short.BYTES, LITTLE_ENDIAN);
            into.add(stored, at + LENGTHS, nameLength, at + LENGTHS + nameLength, valueLength);
            at += LENGTHS + nameLength + valueLength;
        }
        return stored.getByte(record.offset() + KIND) != IndexDescriptor.OVERSIZED;
    }

    /** Makes the record of a key from the result of an extraction. */
    void encode(long since, boolean isParsed, Labels labels, int suffixLength) {
        buffer.putLong(SINCE, since, LITTLE_ENDIAN);
        length = LABELS;
        if (!isParsed || isOversized(labels, suffixLength)) {
            buffer.putByte(KIND, (byte) (isParsed ? IndexDescriptor.OVERSIZED : IndexDescriptor.UNPARSABLE));
            return;
        }
        buffer.putByte(KIND, (byte) WITH_LABELS);
        for (int i = 0; i < labels.count(); i++) {
            int nameLength = labels.valueOffset(i) - labels.nameOffset(i);
            int valueLength = labels.endOffset(i) - labels.valueOffset(i);
            buffer.putShort(length, (short) nameLength, LITTLE_ENDIAN);
            buffer.putShort(length + Short.BYTES, (short) valueLength, LITTLE_ENDIAN);
            buffer.putBytes(length + LENGTHS, labels.bytes(), labels.nameOffset(i), nameLength + valueLength);
            length += LENGTHS + nameLength + valueLength;
        }
    }

    private static boolean isOversized(Labels labels, int suffixLength) {
        if (labels.count() > POSTINGS_MAX) {
            return true;
        }
        int bytes = LABELS;
        for (int i = 0; i < labels.count(); i++) {
            bytes += LENGTHS + labels.endOffset(i) - labels.nameOffset(i);
            bytes += IndexDescriptor.HEADER_LENGTH + suffixLength;
        }
        return bytes > ENTRY_BYTES_MAX;
    }

    /** Copies a stored record; null stands for none, which has no terms. */
    void load(Slice record) {
        length = record == null ? 0 : record.length();
        if (record != null) {
            buffer.putBytes(0, record.buffer(), record.offset(), length);
        }
    }

    /** Whether the other record differs in {@code since} at most. */
    boolean hasContentOf(Slice record) {
        return Bytes.equal(
                buffer, KIND, length - KIND, record.buffer(), record.offset() + KIND, record.length() - KIND);
    }

    /** Computes the terms, sorted and distinct, and returns their number. */
    int computeTerms() {
        if (length > 0 && buffer.getByte(KIND) != WITH_LABELS) {
            terms[0] = buffer.getByte(KIND);
            return 1;
        }
        int count = 0;
        for (int at = LABELS; at < length; ) {
            int nameLength = buffer.getChar(at, LITTLE_ENDIAN);
            int valueLength = buffer.getChar(at + Short.BYTES, LITTLE_ENDIAN);
            long nameTerm = IndexDescriptor.nameTerm(buffer, at + LENGTHS, nameLength);
            long term = IndexDescriptor.labelTerm(nameTerm, buffer, at + LENGTHS + nameLength, valueLength);
            int place = -Arrays.binarySearch(terms, 0, count, term) - 1;
            if (place >= 0) { // else the hashes of two labels collide
                System.arraycopy(terms, place, terms, place + 1, count++ - place);
                terms[place] = term;
            }
            at += LENGTHS + nameLength + valueLength;
        }
        return count;
    }

    long term(int i) {
        return terms[i];
    }

    /** After {@link #computeTerms} has returned {@code termCount}. */
    boolean hasTerm(long term, int termCount) {
        return Arrays.binarySearch(terms, 0, termCount, term) >= 0;
    }

    DirectBuffer buffer() {
        return buffer;
    }

    int length() {
        return length;
    }
}
