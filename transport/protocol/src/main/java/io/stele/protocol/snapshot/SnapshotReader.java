package io.stele.protocol.snapshot;

import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HexFormat;
import org.agrona.CloseHelper;
import org.agrona.concurrent.UnsafeBuffer;

/** Reads and verifies a snapshot file. Any inconsistency is a {@link SnapshotException}. */
public final class SnapshotReader implements AutoCloseable {
    private static final int BBOLT_MAGIC = 0xED0CDAED;
    private static final int BBOLT_MAGIC_OFFSET = 16;
    private static final int SPARE_LENGTH_MAX = 256 * 1024;

    private enum HashCheck {
        NONE,
        FIRST,
        LAST
    }

    private final String file;
    private final SnapshotInput in;
    private final SnapshotHeader header;
    private final byte[] hash;
    private final HashCheck hashCheck;
    private final UnsafeBuffer chunk;
    private ByteBuffer chunkBytes;
    private long position = SnapshotDescriptor.HEADER_LENGTH;
    private int chunkType;
    private int chunkLength;

    private SnapshotReader(String file, SnapshotInput in, SnapshotHeader header, byte[] hash, HashCheck hashCheck) {
        this.file = file;
        this.in = in;
        this.header = header;
        this.hash = hash;
        this.hashCheck = hashCheck;
        chunkBytes = in.allocate(SnapshotDescriptor.BLOCK_LENGTH).limit(0);
        chunk = new UnsafeBuffer(chunkBytes);
    }

    /**
     * Opens a file and, with {@code checksHash}, reads it once to verify its SHA-256. The chunks' checksums are always
     * verified.
     */
    public static SnapshotReader open(Path file, boolean checksHash) {
        return openFile(file, checksHash ? HashCheck.FIRST : HashCheck.NONE);
    }

    /** Reads a stream in one pass, and checks its hash after the last chunk. {@code file} names it in messages. */
    public static SnapshotReader stream(String file, InputStream source) {
        SnapshotInput in = new HashedStream(source);
        try {
            return new SnapshotReader(file, in, readHeader(file, begin(file, in)), null, HashCheck.LAST);
        } catch (IOException | SnapshotException e) {
            throw closeAfter(e, file, in);
        }
    }

    /** Like {@link #open} with the hash check, but returns at once: {@link #next} checks the hash at the END chunk. */
    public static SnapshotReader stream(Path file) {
        return openFile(file, HashCheck.LAST);
    }

    private static SnapshotReader openFile(Path path, HashCheck hashCheck) {
        String file = path.toString();
        SnapshotFile in = null;
        try {
            in = new SnapshotFile(path);
            byte[] begin = begin(file, in);
            byte[] hash = in.storedHash();
            if (hashCheck != HashCheck.NONE) {
                if (hash == null) {
                    throw new SnapshotException(file + " is truncated: it does not end with a SHA-256");
                }
                in.startHashing();
            }
            if (hashCheck == HashCheck.FIRST) {
                checkHash(file, in.digest(), hash);
            }
            return new SnapshotReader(file, in, readHeader(file, begin), hash, hashCheck);
        } catch (NoSuchFileException e) {
            throw new SnapshotException(file + " does not exist", e);
        } catch (IOException | SnapshotException e) {
            throw closeAfter(e, file, in);
        }
    }

    private static SnapshotException closeAfter(Exception failure, String file, SnapshotInput in) {
        CloseHelper.close(failure::addSuppressed, in);
        return failure instanceof IOException cause ? unreadable(file, cause) : (SnapshotException) failure;
    }

    private static SnapshotHeader readHeader(String file, byte[] begin) {
        UnsafeBuffer buffer = new UnsafeBuffer(begin);
        if (begin.length < SnapshotDescriptor.HEADER_LENGTH) {
            throw new SnapshotException(file + " is truncated");
        }
        long format = Integer.toUnsignedLong(buffer.getInt(SnapshotDescriptor.FORMAT_OFFSET, ByteOrder.LITTLE_ENDIAN));
        if (format < 1 || format > SnapshotDescriptor.FORMAT_MAX) {
            throw new SnapshotException("the format version of snapshot " + file + " is " + format
                    + ", but this release supports at most " + SnapshotDescriptor.FORMAT_MAX
                    + "; run a newer release of Stele");
        }
        if (buffer.getInt(SnapshotDescriptor.HEADER_CRC_OFFSET, ByteOrder.LITTLE_ENDIAN)
                != SnapshotDescriptor.headerCrc(buffer, 0)) {
            throw new SnapshotException(file + " is damaged: its header does not match its checksum");
        }
        return SnapshotDescriptor.header(buffer, 0);
    }

    /** The file's SHA-256, or a description of its header if it has no hash. */
    public String fingerprint() {
        if (hash != null) {
            return HexFormat.of().formatHex(hash);
        }
        // The id of a restored cluster is derived from this text, so it must be the same in every release.
        return "SnapshotHeader[clusterId=" + header.clusterId() + ", memberId=" + header.memberId() + ", appliedIndex="
                + header.appliedIndex() + ", appliedTerm=" + header.appliedTerm() + ", revision=" + header.revision()
                + ", compactRevision=" + header.compactRevision() + ", keyCount=" + header.keyCount() + ", entryCount="
                + header.entryCount() + "]";
    }

    /** The header's bytes, or as many as there are. */
    private static byte[] begin(String file, SnapshotInput in) throws IOException {
        byte[] header = new byte[SnapshotDescriptor.HEADER_LENGTH];
        ByteBuffer target = ByteBuffer.wrap(header);
        in.read(target);
        byte[] begin = Arrays.copyOf(header, target.position());
        checkKind(file, begin);
        return begin;
    }

    private static void checkKind(String file, byte[] begin) {
        UnsafeBuffer buffer = new UnsafeBuffer(begin);
        if (begin.length >= Long.BYTES && buffer.getLong(0, ByteOrder.LITTLE_ENDIAN) == SnapshotDescriptor.MAGIC) {
            return;
        }
        boolean isEtcds = begin.length >= BBOLT_MAGIC_OFFSET + Integer.BYTES
                && buffer.getInt(BBOLT_MAGIC_OFFSET, ByteOrder.LITTLE_ENDIAN) == BBOLT_MAGIC;
        throw new SnapshotException(file
                + (isEtcds
                        ? " is an etcd snapshot; use 'stele snapshot status' or 'stele snapshot restore'"
                        : " is not a Stele snapshot"));
    }

    private static void checkHash(String file, byte[] found, byte[] expected) {
        if (!Arrays.equals(found, expected)) {
            throw new SnapshotException(file + " is damaged: its SHA-256 is "
                    + HexFormat.of().formatHex(found, 0, Integer.BYTES) + "..., expected "
                    + HexFormat.of().formatHex(expected, 0, Integer.BYTES) + "...");
        }
    }

    private static SnapshotException unreadable(String file, IOException e) {
        return new SnapshotException(
                file + (e instanceof EOFException ? " is truncated" : " cannot be read: " + e.getMessage()), e);
    }

    public SnapshotHeader header() {
        return header;
    }

    /** The offset in the file before which nothing will be read again; 0 for a stream. Any thread. */
    public long consumedLength() {
        return in instanceof SnapshotFile source ? source.consumedLength() : 0;
    }

    /** The first bytes of the hash, to identify a snapshot; 0 if it has none. */
    public int shortHash() {
        return hash == null ? 0 : new UnsafeBuffer(hash).getInt(0, ByteOrder.BIG_ENDIAN);
    }

    /** Reads the next chunk. Returns false at the END chunk. */
    public boolean next() {
        try {
            readFully(chunkBytes.compact().limit(SnapshotDescriptor.CHUNK_HEADER_LENGTH));
            chunkType = SnapshotDescriptor.chunkType(chunk, 0);
            chunkLength = SnapshotDescriptor.chunkLength(chunk, 0);
            if (chunkType < SnapshotDescriptor.ENTRIES
                    || chunkType > SnapshotDescriptor.END
                    || chunkLength < 0
                    || chunkLength > SnapshotDescriptor.CHUNK_LENGTH_MAX) {
                throw damaged();
            }
            readBody();
        } catch (IOException e) {
            throw unreadable(file, e);
        }
        if (!SnapshotDescriptor.isChunkWhole(chunk, 0, chunkLength)) {
            throw damaged();
        }
        position += SnapshotDescriptor.CHUNK_HEADER_LENGTH + chunkLength;
        if (chunkType == SnapshotDescriptor.END && hashCheck == HashCheck.LAST) {
            checkRunningHash();
        }
        return chunkType != SnapshotDescriptor.END;
    }

    /** Also reads what there is of the next chunk's header, to save a system call, and leaves that remaining. */
    private void readBody() throws IOException {
        int whole = SnapshotDescriptor.CHUNK_HEADER_LENGTH + chunkLength;
        int wanted = whole + (chunkType == SnapshotDescriptor.END ? 0 : SnapshotDescriptor.CHUNK_HEADER_LENGTH);
        if (chunk.capacity() < wanted) {
            chunkBytes =
                    in.allocate(wanted + Math.min(wanted, SPARE_LENGTH_MAX)).put(chunkBytes.flip());
            chunk.wrap(chunkBytes);
        }
        in.read(chunkBytes.limit(wanted));
        if (chunkBytes.position() < whole) {
            throw new EOFException();
        }
        chunkBytes.flip().position(whole);
    }

    private void readFully(ByteBuffer target) throws IOException {
        in.read(target);
        if (target.hasRemaining()) {
            throw new EOFException();
        }
    }

    private void checkRunningHash() {
        try {
            readFully(ByteBuffer.allocate((int) (-position & (SnapshotDescriptor.BLOCK_LENGTH - 1))));
            byte[] found = in.digest();
            byte[] expected = new byte[SnapshotDescriptor.HASH_LENGTH];
            readFully(ByteBuffer.wrap(expected));
            if (hash != null) {
                checkHash(file, found, hash);
            }
            ByteBuffer surplus = ByteBuffer.allocate(1);
            in.read(surplus);
            if (!Arrays.equals(expected, found) || surplus.position() > 0) {
                throw new SnapshotException(file + " is damaged: it does not end with its SHA-256");
            }
        } catch (IOException e) {
            throw unreadable(file, e);
        }
    }

    /** Checks the number of entries found against the number that the snapshot declares. */
    public void checkEnd(long found) {
        long said = chunk.getLong(offset(), ByteOrder.LITTLE_ENDIAN);
        if (chunkType != SnapshotDescriptor.END || found != said || found != header.entryCount()) {
            throw new SnapshotException(
                    file + " is damaged: it has " + found + " of " + header.entryCount() + " entries");
        }
    }

    private SnapshotException damaged() {
        return new SnapshotException(file + " is damaged: a chunk does not match its checksum");
    }

    public int type() {
        return chunkType;
    }

    /** The buffer with the chunk's bytes, from {@link #offset} on. */
    public UnsafeBuffer buffer() {
        return chunk;
    }

    public int offset() {
        return SnapshotDescriptor.CHUNK_HEADER_LENGTH;
    }

    public int length() {
        return chunkLength;
    }

    @Override
    public void close() {
        try {
            in.close();
        } catch (IOException e) {
            throw unreadable(file, e);
        }
    }
}
