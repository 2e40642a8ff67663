package io.stele.storage.page;

import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;

/**
 * Where an extent lies, so that another thread can read it without a tree. {@link BTree#foundPlace} fills it. It means
 * nothing to another store, or after a restart, so its encoding is only for memory:
 *
 * <pre>
 *   0          8        12         16            24           32
 *   | position | length | checksum | write count | move count |
 * </pre>
 */
public final class ExtentPlace {
    public static final int ENCODED_LENGTH = 32;

    private static final int LENGTH = 8;
    private static final int CHECKSUM = 12;
    private static final int WRITE_COUNT = 16;
    private static final int MOVE_COUNT = 24;

    long position;
    int length;
    int checksum;
    /** The file has the extent once this many of the queued writes are done. */
    long writeCount;
    /** The place is outdated once the store has moved more extents than this. */
    long moveCount;

    /** The length of the extent. */
    public int length() {
        return length;
    }

    public void encode(MutableDirectBuffer buffer, int offset) {
        buffer.putLong(offset, position);
        buffer.putInt(offset + LENGTH, length);
        buffer.putInt(offset + CHECKSUM, checksum);
        buffer.putLong(offset + WRITE_COUNT, writeCount);
        buffer.putLong(offset + MOVE_COUNT, moveCount);
    }

    public ExtentPlace decode(DirectBuffer buffer, int offset) {
        position = buffer.getLong(offset);
        length = buffer.getInt(offset + LENGTH);
        checksum = buffer.getInt(offset + CHECKSUM);
        writeCount = buffer.getLong(offset + WRITE_COUNT);
        moveCount = buffer.getLong(offset + MOVE_COUNT);
        return this;
    }
}
