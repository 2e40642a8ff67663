package io.stele.backup;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

import io.stele.storage.file.Checksum;
import io.stele.storage.file.UnsupportedVersionException;
import io.stele.storage.wal.EntryView;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * A log segment of a backup: the committed entries between two {@link Point}s. Little endian.
 *
 * <pre>
 *   +==============+=======+     +=======+===========+
 *   | point before | chunk | ... | chunk | end point |
 *   +==============+=======+     +=======+===========+
 *
 *   point
 *   0          8        12       16           24      32     40         48       56       64               68
 *   +----------+--------+--------+------------+-------+------+----------+--------+--------+----------------+
 *   | STELEBAK | CRC32C | format | cluster id | index | term | revision | digest | timeMs | entry checksum |
 *   +----------+--------+--------+------------+-------+------+----------+--------+--------+----------------+
 *
 *   chunk
 *   0        4        8             16
 *   +--------+--------+-------------+-------+     +-------+
 *   | CRC32C | length | first index | entry | ... | entry |     length: of the entries
 *   +--------+--------+-------------+-------+     +-------+
 *
 *   entry
 *   0        4      5      13         21       29       37
 *   +--------+------+------+----------+--------+--------+---------+
 *   | length | type | term | revision | digest | timeMs | payload |
 *   +--------+------+------+----------+--------+--------+---------+
 * </pre>
 *
 * <p>Each checksum covers all that follows it in its point or chunk. An entry's revision and digest are those after
 * it; both are 0 if the member no longer knew them, which is never so for the last entry of a segment.
 */
public final class SegmentDescriptor {
    /** The version of the backup format: of this layout, and of the names in a backup directory. */
    public static final int FORMAT = 1;

    public static final int POINT_LENGTH = 68;
    public static final int CHUNK_HEADER_LENGTH = 16;
    public static final int ENTRY_HEADER_LENGTH = 37;

    /** Twice the longest request. Longer chunks are refused, because a reader holds a whole one. */
    static final int CHUNK_LENGTH_MAX = 64 * 1024 * 1024;

    static final int CHUNK_LENGTH_OFFSET = 4;
    static final int FIRST_INDEX_OFFSET = 8;
    static final int TYPE_OFFSET = 4;
    static final int TERM_OFFSET = 5;
    static final int REVISION_OFFSET = 13;
    static final int DIGEST_OFFSET = 21;
    static final int TIME_OFFSET = 29;

    private static final long MAGIC = 0x4B41_4245_4C45_5453L;
    private static final int POINT_CRC = 8;
    private static final int POINT_FORMAT = 12;
    private static final int POINT_CLUSTER = 16;
    private static final int POINT_INDEX = 24;
    private static final int POINT_TERM = 32;
    private static final int POINT_REVISION = 40;
    private static final int POINT_DIGEST = 48;
    private static final int POINT_TIME = 56;
    private static final int POINT_ENTRY_CHECKSUM = 64;

    private SegmentDescriptor() {}

    public static byte[] encode(long clusterId, Point point) {
        UnsafeBuffer buffer = new UnsafeBuffer(new byte[POINT_LENGTH]);
        buffer.putLong(0, MAGIC, LITTLE_ENDIAN);
        buffer.putInt(POINT_FORMAT, FORMAT, LITTLE_ENDIAN);
        buffer.putLong(POINT_CLUSTER, clusterId, LITTLE_ENDIAN);
        buffer.putLong(POINT_INDEX, point.index(), LITTLE_ENDIAN);
        buffer.putLong(POINT_TERM, point.term(), LITTLE_ENDIAN);
        buffer.putLong(POINT_REVISION, point.revision(), LITTLE_ENDIAN);
        buffer.putLong(POINT_DIGEST, point.digest(), LITTLE_ENDIAN);
        buffer.putLong(POINT_TIME, point.timeMs(), LITTLE_ENDIAN);
        buffer.putInt(POINT_ENTRY_CHECKSUM, point.entryChecksum(), LITTLE_ENDIAN);
        buffer.putInt(POINT_CRC, pointCrc(buffer), LITTLE_ENDIAN);
        return buffer.byteArray();
    }

    /** Every later format must begin with a point of this length, magic, checksum and format field. */
    static Point decode(byte[] bytes, long clusterId, String file) {
        if (bytes.length < POINT_LENGTH) {
            throw new BackupException(file + " is truncated");
        }
        UnsafeBuffer buffer = new UnsafeBuffer(bytes);
        if (buffer.getLong(0, LITTLE_ENDIAN) != MAGIC || buffer.getInt(POINT_CRC, LITTLE_ENDIAN) != pointCrc(buffer)) {
            throw new BackupException(file + " is damaged, or is not a file of a Stele backup");
        }
        long format = Integer.toUnsignedLong(buffer.getInt(POINT_FORMAT, LITTLE_ENDIAN));
        if (format != FORMAT) {
            throw new UnsupportedVersionException("the backup format of " + file, format, FORMAT);
        }
        requireCluster(buffer.getLong(POINT_CLUSTER, LITTLE_ENDIAN), clusterId, file);
        return new Point(
                buffer.getLong(POINT_INDEX, LITTLE_ENDIAN),
                buffer.getLong(POINT_TERM, LITTLE_ENDIAN),
                buffer.getLong(POINT_REVISION, LITTLE_ENDIAN),
                buffer.getLong(POINT_DIGEST, LITTLE_ENDIAN),
                buffer.getLong(POINT_TIME, LITTLE_ENDIAN),
                buffer.getInt(POINT_ENTRY_CHECKSUM, LITTLE_ENDIAN));
    }

    /** Throws if a file is of another cluster than its directory. */
    public static void requireCluster(long found, long expected, String file) {
        if (found != expected) {
            throw new BackupException(file + " belongs to cluster " + Long.toHexString(found) + ", not to cluster "
                    + Long.toHexString(expected));
        }
    }

    private static int pointCrc(DirectBuffer buffer) {
        return new Checksum().compute(buffer, POINT_FORMAT, POINT_LENGTH - POINT_FORMAT);
    }

    /** Writes an entry; returns the offset after it. */
    public static int putEntry(
            MutableDirectBuffer chunk, int offset, EntryView entry, long revision, long digest, long timeMs) {
        chunk.putInt(offset, entry.length(), LITTLE_ENDIAN);
        chunk.putByte(offset + TYPE_OFFSET, entry.type());
        chunk.putLong(offset + TERM_OFFSET, entry.term(), LITTLE_ENDIAN);
        chunk.putLong(offset + REVISION_OFFSET, revision, LITTLE_ENDIAN);
        chunk.putLong(offset + DIGEST_OFFSET, digest, LITTLE_ENDIAN);
        chunk.putLong(offset + TIME_OFFSET, timeMs, LITTLE_ENDIAN);
        chunk.putBytes(offset + ENTRY_HEADER_LENGTH, entry.buffer(), entry.offset(), entry.length());
        return offset + ENTRY_HEADER_LENGTH + entry.length();
    }

    /** Writes the header of a chunk whose entries end at {@code limit}. */
    public static void seal(MutableDirectBuffer chunk, int limit, long firstIndex) {
        chunk.putInt(CHUNK_LENGTH_OFFSET, limit - CHUNK_HEADER_LENGTH, LITTLE_ENDIAN);
        chunk.putLong(FIRST_INDEX_OFFSET, firstIndex, LITTLE_ENDIAN);
        chunk.putInt(0, chunkCrc(chunk, limit), LITTLE_ENDIAN);
    }

    static int chunkCrc(DirectBuffer chunk, int limit) {
        return new Checksum().compute(chunk, CHUNK_LENGTH_OFFSET, limit - CHUNK_LENGTH_OFFSET);
    }
}
