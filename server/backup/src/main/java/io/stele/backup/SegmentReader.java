package io.stele.backup;

import static io.stele.backup.SegmentDescriptor.CHUNK_HEADER_LENGTH;
import static io.stele.backup.SegmentDescriptor.ENTRY_HEADER_LENGTH;
import static io.stele.backup.SegmentDescriptor.POINT_LENGTH;
import static java.nio.ByteOrder.LITTLE_ENDIAN;

import java.io.IOException;
import java.io.InputStream;
import java.util.Arrays;
import org.agrona.CloseHelper;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/** Reads the entries of one log segment. Damage is a {@link BackupException} that names the file. */
public final class SegmentReader implements AutoCloseable {
    private final BackupFile file;
    private final long clusterId;
    private final String description;
    private final InputStream in;
    private final Point before;
    private final UnsafeBuffer chunk = new UnsafeBuffer(new byte[CHUNK_HEADER_LENGTH]);
    private long unreadBytes;
    private int limit;
    private int entryAt;
    private int nextAt;
    private long index;

    /** Opens a segment. It is read in one pass, and both of its ends are checked against its name. */
    public SegmentReader(BackupStore store, long clusterId, BackupFile file) throws IOException {
        this.file = file;
        this.clusterId = clusterId;
        description = store.describe(file.path());
        index = file.afterIndex();
        unreadBytes = file.length() - 2 * POINT_LENGTH;
        in = store.read(file.path(), 0);
        try {
            before = SegmentDescriptor.decode(in.readNBytes(POINT_LENGTH), clusterId, description);
            if (before.index() != file.afterIndex()) {
                throw damaged("its content does not match its name");
            }
            checkEndIfReached();
        } catch (IOException | RuntimeException e) {
            CloseHelper.close(e::addSuppressed, in);
            throw e;
        }
    }

    /** The point with which a file begins. */
    public static Point readPoint(BackupStore store, long clusterId, String path) throws IOException {
        try (InputStream in = store.read(path, 0)) {
            return SegmentDescriptor.decode(in.readNBytes(POINT_LENGTH), clusterId, store.describe(path));
        }
    }

    /** The point with which a segment ends. */
    public static Point readEnd(BackupStore store, long clusterId, BackupFile file) throws IOException {
        try (InputStream in = store.read(file.path(), Math.max(0, file.length() - POINT_LENGTH))) {
            return readEnd(in, clusterId, file, store.describe(file.path()));
        }
    }

    private static Point readEnd(InputStream in, long clusterId, BackupFile file, String description)
            throws IOException {
        Point end = SegmentDescriptor.decode(in.readNBytes(POINT_LENGTH), clusterId, description);
        if (!file.endsAt(end) || file.timeMs() != end.timeMs() || in.read() >= 0) {
            throw new BackupException(description + " is damaged: its content does not match its name");
        }
        return end;
    }

    private void checkEndIfReached() throws IOException {
        if (unreadBytes == 0) {
            readEnd(in, clusterId, file, description);
        }
    }

    public BackupFile file() {
        return file;
    }

    /** The state that the first entry follows. */
    public Point before() {
        return before;
    }

    /** Whether the reader is at the index at which another file ends, and this segment records another state there. */
    public boolean contradicts(BackupFile other) {
        if (index != other.index()) {
            return false;
        }
        boolean isAtStart = index == before.index();
        long ownRevision = isAtStart ? before.revision() : revision();
        long ownDigest = isAtStart ? before.digest() : digest();
        return ownRevision != 0
                && other.revision() != 0
                && (ownRevision != other.revision() || ownDigest != other.digest());
    }

    /** Moves to the next entry; false after the last one. */
    public boolean next() throws IOException {
        if (nextAt == limit && unreadBytes == 0 && index == file.index()) {
            return false;
        }
        if (nextAt == limit) {
            readChunk();
        }
        entryAt = nextAt;
        int rest = limit - entryAt - ENTRY_HEADER_LENGTH;
        if (rest < 0 || length() < 0 || length() > rest || index == file.index()) {
            throw damaged("a chunk is malformed");
        }
        nextAt = offset() + length();
        index++;
        return true;
    }

    private void readChunk() throws IOException {
        read(0, CHUNK_HEADER_LENGTH);
        int length = chunk.getInt(SegmentDescriptor.CHUNK_LENGTH_OFFSET, LITTLE_ENDIAN);
        if (length < 0 || length > Math.min(unreadBytes, SegmentDescriptor.CHUNK_LENGTH_MAX)) {
            throw damaged("the chunk after log index " + index + " has an impossible length");
        }
        limit = CHUNK_HEADER_LENGTH + length;
        if (chunk.capacity() < limit) {
            chunk.wrap(Arrays.copyOf(chunk.byteArray(), limit));
        }
        read(CHUNK_HEADER_LENGTH, length);
        if (chunk.getInt(0, LITTLE_ENDIAN) != SegmentDescriptor.chunkCrc(chunk, limit)
                || chunk.getLong(SegmentDescriptor.FIRST_INDEX_OFFSET, LITTLE_ENDIAN) != index + 1) {
            throw damaged("the chunk after log index " + index + " does not match its checksum");
        }
        nextAt = CHUNK_HEADER_LENGTH;
        checkEndIfReached();
    }

    private void read(int offset, int length) throws IOException {
        if (length > unreadBytes || in.readNBytes(chunk.byteArray(), offset, length) < length) {
            throw new BackupException(description + " is truncated");
        }
        unreadBytes -= length;
    }

    private BackupException damaged(String why) {
        return new BackupException(description + " is damaged: " + why);
    }

    public long index() {
        return index;
    }

    public long term() {
        return chunk.getLong(entryAt + SegmentDescriptor.TERM_OFFSET, LITTLE_ENDIAN);
    }

    public byte type() {
        return chunk.getByte(entryAt + SegmentDescriptor.TYPE_OFFSET);
    }

    /** Whether {@link #revision} and {@link #digest} were recorded. */
    public boolean hasState() {
        return revision() != 0;
    }

    /** The revision after the entry. */
    public long revision() {
        return chunk.getLong(entryAt + SegmentDescriptor.REVISION_OFFSET, LITTLE_ENDIAN);
    }

    public long digest() {
        return chunk.getLong(entryAt + SegmentDescriptor.DIGEST_OFFSET, LITTLE_ENDIAN);
    }

    public long timeMs() {
        return chunk.getLong(entryAt + SegmentDescriptor.TIME_OFFSET, LITTLE_ENDIAN);
    }

    /** Holds the payload: {@link #length} bytes at {@link #offset}. */
    public DirectBuffer buffer() {
        return chunk;
    }

    public int offset() {
        return entryAt + ENTRY_HEADER_LENGTH;
    }

    public int length() {
        return chunk.getInt(entryAt, LITTLE_ENDIAN);
    }

    @Override
    public void close() throws IOException {
        in.close();
    }
}
