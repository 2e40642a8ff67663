package io.stele.protocol.snapshot;

import java.io.EOFException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.agrona.BitUtil;
import org.agrona.BufferUtil;

/**
 * A snapshot in a file. The second thread reads the file by itself, so the caller never waits for the hash of a block.
 * It runs ahead, and so brings an uncached file into the page cache.
 */
final class SnapshotFile implements SnapshotInput {
    /** Short enough that the caller still finds the bytes in the page cache. */
    private static final long LEAD_BYTES_MAX = 256L << 20;

    private static final long LEAD_PAUSE_NS = TimeUnit.MILLISECONDS.toNanos(10);

    /** The kernel's read-ahead grows to this length, so the disk gets several requests at a time. */
    private static final int READ_LENGTH = 4 * 1024 * 1024;

    private final FileChannel channel;
    private CompletableFuture<byte[]> digest;
    private volatile long position;
    private volatile long hashedLength = Long.MAX_VALUE;
    private volatile boolean isDigestAwaited;

    SnapshotFile(Path file) throws IOException {
        channel = FileChannel.open(file);
    }

    /** The hash at the end of the file; null if the file's length shows that it has none. */
    byte[] storedHash() throws IOException {
        long length = channel.size();
        if (length % SnapshotDescriptor.BLOCK_LENGTH != SnapshotDescriptor.HASH_LENGTH) {
            return null;
        }
        byte[] hash = new byte[SnapshotDescriptor.HASH_LENGTH];
        readFully(length - hash.length, ByteBuffer.wrap(hash));
        return hash;
    }

    /** From then on, {@link #digest} may be called at any position. */
    void startHashing() throws IOException {
        long length = channel.size() - SnapshotDescriptor.HASH_LENGTH;
        hashedLength = 0;
        digest = CompletableFuture.supplyAsync(
                () -> hash(length), task -> SnapshotInput.hashThread(task).start());
    }

    /** The offset that both threads have passed. Any thread. */
    long consumedLength() {
        return Math.min(position, hashedLength);
    }

    private byte[] hash(long length) {
        MessageDigest sha256 = SnapshotWriter.sha256();
        ByteBuffer block = allocate((int) Math.min(READ_LENGTH, length));
        for (long at = 0; at < length; at += READ_LENGTH) {
            while (at - position > LEAD_BYTES_MAX && !isDigestAwaited && channel.isOpen()) {
                LockSupport.parkNanos(LEAD_PAUSE_NS);
            }
            try {
                readFully(at, block.clear().limit((int) Math.min(READ_LENGTH, length - at)));
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
            sha256.update(block.flip());
            hashedLength = at + block.limit();
        }
        return sha256.digest();
    }

    @Override
    public byte[] digest() throws IOException {
        isDigestAwaited = true;
        try {
            return digest.join();
        } catch (CompletionException e) {
            if (e.getCause() instanceof UncheckedIOException failure) {
                throw failure.getCause();
            }
            throw e;
        }
    }

    /** Aligned, because AMD's processors copy slowly to the place in a page where a long buffer would begin. */
    @Override
    public ByteBuffer allocate(int capacity) {
        return BufferUtil.allocateDirectAligned(capacity, BitUtil.CACHE_LINE_LENGTH);
    }

    @Override
    public void read(ByteBuffer target) throws IOException {
        long from = position;
        position = from + readAt(from, target);
    }

    private void readFully(long from, ByteBuffer target) throws IOException {
        readAt(from, target);
        if (target.hasRemaining()) {
            throw new EOFException();
        }
    }

    private int readAt(long from, ByteBuffer target) throws IOException {
        int start = target.position();
        int count = 1;
        while (target.hasRemaining() && count > 0) {
            count = channel.read(target, from + target.position() - start);
        }
        return target.position() - start;
    }

    /** Also ends the second thread, at its next read. */
    @Override
    public void close() throws IOException {
        channel.close();
    }
}
