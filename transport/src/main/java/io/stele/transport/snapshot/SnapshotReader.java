package io.stele.transport.snapshot;

import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.util.Arrays;
import java.util.HexFormat;
import org.agrona.CloseHelper;
import org.agrona.concurrent.UnsafeBuffer;

/** Reads and verifies a snapshot file. Any inconsistency is a {@link SnapshotException}. */
public final class SnapshotReader implements AutoCloseable {
    private static final int BBOLT_MAGIC = 0xED0CDAED;
    private static final int BBOLT_MAGIC_OFFSET = 16;
    private static final int COPY_LENGTH = 256 * 1024;

    private final String file;
    private final DataInputStream in;
    private final SnapshotHeader header;
    private final byte[] hash;

    /** The input, if the hash is checked at the end; otherwise null. */
    private final HashedInput running;

    private long position = SnapshotDescriptor.HEADER_LENGTH;
    private UnsafeBuffer chunk = new UnsafeBuffer(new byte[0]);
    private int chunkType;
    private int chunkLength;

    private SnapshotReader(String file, InputStream in, SnapshotHeader header, byte[] hash, HashedInput running) {
        this.running = running;
        this.file = file;
        this.in = new DataInputStream(in);
        this.header = header;
        this.hash = hash;
    }

    /**
     * Opens a file and, with {@code checksHash}, reads it once to verify its SHA-256. The chunks' checksums are always
     * verified.
     */
    public static SnapshotReader open(Path file, boolean checksHash) {
        try {
            byte[] begin = begin(file);
            checkKind(file.toString(), begin);
            byte[] hash = hash(file, checksHash);
            SnapshotHeader header = readHeader(file.toString(), begin);
            InputStream in = new BufferedInputStream(Files.newInputStream(file), COPY_LENGTH);
            in.skipNBytes(SnapshotDescriptor.HEADER_LENGTH);
            return new SnapshotReader(file.toString(), in, header, hash, null);
        } catch (NoSuchFileException e) {
            throw new SnapshotException(file + " does not exist", e);
        } catch (IOException e) {
            throw unreadable(file.toString(), e);
        }
    }

    /** Reads a stream in one pass, and checks its hash after the last chunk. {@code file} names it in messages. */
    public static SnapshotReader stream(String file, InputStream source) {
        return inOnePass(file, new HashedStream(source), null);
    }

    /** Like {@link #open} with the hash check, but in one pass: {@link #next} checks the hash at the END chunk. */
    public static SnapshotReader stream(Path file) {
        try {
            checkKind(file.toString(), begin(file));
            byte[] hash = hash(file, false);
            if (hash == null) {
                throw withoutHash(file);
            }
            long length = Files.size(file);
            return inOnePass(file.toString(), new HashedFile(Files.newInputStream(file), length), hash);
        } catch (NoSuchFileException e) {
            throw new SnapshotException(file + " does not exist", e);
        } catch (IOException e) {
            throw unreadable(file.toString(), e);
        }
    }

    private static SnapshotReader inOnePass(String file, HashedInput in, byte[] hash) {
        try {
            byte[] begin = in.readNBytes(SnapshotDescriptor.HEADER_LENGTH);
            checkKind(file, begin);
            return new SnapshotReader(file, in, readHeader(file, begin), hash, in);
        } catch (IOException | SnapshotException e) {
            CloseHelper.close(e::addSuppressed, in);
            throw e instanceof IOException cause ? unreadable(file, cause) : (SnapshotException) e;
        }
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

    private static byte[] begin(Path file) throws IOException {
        try (InputStream in = Files.newInputStream(file)) {
            return in.readNBytes(SnapshotDescriptor.HEADER_LENGTH);
        }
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

    /** The hash at the end of the file; null if it has none and none is required. */
    private static byte[] hash(Path file, boolean checks) throws IOException {
        long length = Files.size(file);
        if (length % SnapshotDescriptor.BLOCK_LENGTH != SnapshotDescriptor.HASH_LENGTH) {
            if (checks) {
                throw withoutHash(file);
            }
            return null;
        }
        MessageDigest digest = SnapshotWriter.sha256();
        try (InputStream in = Files.newInputStream(file)) {
            byte[] copy = new byte[COPY_LENGTH];
            long left = length - SnapshotDescriptor.HASH_LENGTH;
            while (checks && left > 0) {
                int read = in.readNBytes(copy, 0, (int) Math.min(left, copy.length));
                if (read == 0) {
                    throw new EOFException();
                }
                digest.update(copy, 0, read);
                left -= read;
            }
            in.skipNBytes(left);
            byte[] expected = in.readNBytes(SnapshotDescriptor.HASH_LENGTH);
            byte[] found = digest.digest();
            if (checks && !Arrays.equals(expected, found)) {
                throw wrongHash(file.toString(), found, expected);
            }
            return expected;
        }
    }

    private static SnapshotException withoutHash(Path file) {
        return new SnapshotException(file + " is truncated: it does not end with a SHA-256");
    }

    private static SnapshotException wrongHash(String file, byte[] found, byte[] expected) {
        return new SnapshotException(file + " is damaged: its SHA-256 is "
                + HexFormat.of().formatHex(found, 0, Integer.BYTES) + "..., expected "
                + HexFormat.of().formatHex(expected, 0, Integer.BYTES) + "...");
    }

    private static SnapshotException unreadable(String file, IOException e) {
        return new SnapshotException(
                file + (e instanceof EOFException ? " is truncated" : " cannot be read: " + e.getMessage()), e);
    }

    public SnapshotHeader header() {
        return header;
    }

    /** The first bytes of the hash, to identify a snapshot; 0 if it has none. */
    public int shortHash() {
        return hash == null ? 0 : new UnsafeBuffer(hash).getInt(0, ByteOrder.BIG_ENDIAN);
    }

    /** Reads the next chunk. Returns false at the END chunk. */
    public boolean next() {
        try {
            byte[] head = in.readNBytes(SnapshotDescriptor.CHUNK_HEADER_LENGTH);
            if (head.length < SnapshotDescriptor.CHUNK_HEADER_LENGTH) {
                throw new EOFException();
            }
            UnsafeBuffer headBuffer = new UnsafeBuffer(head);
            chunkType = SnapshotDescriptor.chunkType(headBuffer, 0);
            chunkLength = SnapshotDescriptor.chunkLength(headBuffer, 0);
            if (chunkType < SnapshotDescriptor.ENTRIES
                    || chunkType > SnapshotDescriptor.END
                    || chunkLength < 0
                    || chunkLength > SnapshotDescriptor.CHUNK_LENGTH_MAX) {
                throw damaged();
            }
            int whole = SnapshotDescriptor.CHUNK_HEADER_LENGTH + chunkLength;
            if (chunk.capacity() < whole) {
                chunk = new UnsafeBuffer(new byte[whole + Math.min(whole, COPY_LENGTH)]);
            }
            chunk.putBytes(0, head);
            in.readFully(chunk.byteArray(), SnapshotDescriptor.CHUNK_HEADER_LENGTH, chunkLength);
        } catch (IOException e) {
            throw unreadable(file, e);
        }
        if (!SnapshotDescriptor.isChunkWhole(chunk, 0, chunkLength)) {
            throw damaged();
        }
        position += SnapshotDescriptor.CHUNK_HEADER_LENGTH + chunkLength;
        if (chunkType == SnapshotDescriptor.END && running != null) {
            checkRunningHash();
        }
        return chunkType != SnapshotDescriptor.END;
    }

    private void checkRunningHash() {
        try {
            in.readFully(new byte[(int) (-position & (SnapshotDescriptor.BLOCK_LENGTH - 1))]);
            byte[] found = running.digest();
            byte[] expected = new byte[SnapshotDescriptor.HASH_LENGTH];
            in.readFully(expected);
            if (hash != null && !Arrays.equals(hash, found)) {
                throw wrongHash(file, found, hash);
            }
            if (!Arrays.equals(expected, found) || in.read() >= 0) {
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
