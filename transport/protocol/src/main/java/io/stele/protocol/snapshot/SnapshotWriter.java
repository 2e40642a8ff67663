package io.stele.protocol.snapshot;

import java.nio.ByteOrder;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import org.agrona.MutableDirectBuffer;

/**
 * Encodes a snapshot piece by piece into the caller's buffers, and computes its hash on the way. Write the header, the
 * chunks and the end, in that order.
 */
public final class SnapshotWriter {
    private static final int COPY_LENGTH = 16 * 1024;

    private final MessageDigest hash = sha256();
    private final byte[] copy = new byte[COPY_LENGTH];
    private long length;
    private long entryCount;

    static MessageDigest sha256() {
        try {
            return MessageDigest.getInstance("SHA-256");
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException(e);
        }
    }

    /** The bytes written so far. */
    public long length() {
        return length;
    }

    /** Writes the header; returns its length. */
    public int header(MutableDirectBuffer buffer, int offset, SnapshotHeader header) {
        SnapshotDescriptor.putHeader(buffer, offset, header);
        return done(buffer, offset, SnapshotDescriptor.HEADER_LENGTH);
    }

    /**
     * Completes a chunk. The caller has left space for the chunk header at {@code offset}, and put the bytes after it.
     * Returns the total length.
     */
    public int chunk(MutableDirectBuffer buffer, int offset, int type, int bytes, int entries) {
        SnapshotDescriptor.putChunkHeader(buffer, offset, type, bytes);
        entryCount += entries;
        return done(buffer, offset, SnapshotDescriptor.CHUNK_HEADER_LENGTH + bytes);
    }

    /** Writes the END chunk, the padding and the hash. Returns their total length. */
    public int end(MutableDirectBuffer buffer, int offset) {
        int at = offset + SnapshotDescriptor.CHUNK_HEADER_LENGTH;
        buffer.putLong(at, entryCount, ByteOrder.LITTLE_ENDIAN);
        at = offset + chunk(buffer, offset, SnapshotDescriptor.END, Long.BYTES, 0);
        int zeros = (int) (-length & (SnapshotDescriptor.BLOCK_LENGTH - 1));
        buffer.putLong(at + zeros, 0); // expands the buffer if necessary
        buffer.setMemory(at, zeros, (byte) 0);
        at += done(buffer, at, zeros);
        buffer.putBytes(at, hash.digest());
        length += SnapshotDescriptor.HASH_LENGTH;
        return at + SnapshotDescriptor.HASH_LENGTH - offset;
    }

    private int done(MutableDirectBuffer buffer, int offset, int bytes) {
        for (int at = 0; at < bytes; at += copy.length) {
            int count = Math.min(copy.length, bytes - at);
            buffer.getBytes(offset + at, copy, 0, count);
            hash.update(copy, 0, count);
        }
        length += bytes;
        return bytes;
    }
}
