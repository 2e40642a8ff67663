package io.stele.transport.snapshot;

import java.io.IOException;
import java.io.InputStream;
import java.security.MessageDigest;
import java.util.ArrayDeque;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/** A buffered stream that computes the SHA-256 of what has been read from it, on a second thread once that is much. */
final class HashedInput extends InputStream {
    private static final int BLOCK_LENGTH = 512 * 1024;
    private static final int BLOCKS_MAX = 8;

    private final InputStream source;
    private final MessageDigest digest = SnapshotWriter.sha256();
    /** Blocks that have been read to their end, oldest first. Each can be used again once it is hashed. */
    private final ArrayDeque<CompletableFuture<byte[]>> hashing = new ArrayDeque<>();

    private ExecutorService hasher;
    private byte[] block = new byte[BLOCK_LENGTH];
    private int offset;
    private int limit;

    HashedInput(InputStream source) {
        this.source = source;
    }

    @Override
    public int read() throws IOException {
        return fill() ? block[offset++] & 0xFF : -1;
    }

    @Override
    public int read(byte[] target, int targetOffset, int length) throws IOException {
        Objects.checkFromIndexSize(targetOffset, length, target.length);
        if (length == 0) {
            return 0;
        }
        if (!fill()) {
            return -1;
        }
        int count = Math.min(length, limit - offset);
        System.arraycopy(block, offset, target, targetOffset, count);
        offset += count;
        return count;
    }

    /** The hash of the bytes read so far. Call it once. */
    byte[] digest() {
        hashing.forEach(CompletableFuture::join);
        digest.update(block, 0, offset);
        return digest.digest();
    }

    /** False at the end of the source. */
    private boolean fill() throws IOException {
        if (offset == BLOCK_LENGTH) {
            hashBlock();
        }
        if (offset == limit) {
            limit += Math.max(0, source.read(block, limit, BLOCK_LENGTH - limit));
        }
        return offset < limit;
    }

    private void hashBlock() {
        if (hasher == null) {
            hasher = Executors.newSingleThreadExecutor(task -> {
                Thread thread = new Thread(task, "stele-snapshot-hash");
                thread.setDaemon(true);
                return thread;
            });
        }
        byte[] full = block;
        hashing.add(CompletableFuture.supplyAsync(
                () -> {
                    digest.update(full);
                    return full;
                },
                hasher));
        block = hashing.size() < BLOCKS_MAX
                ? new byte[BLOCK_LENGTH]
                : hashing.remove().join();
        offset = 0;
        limit = 0;
    }

    @Override
    public void close() throws IOException {
        if (hasher != null) {
            hasher.shutdown();
        }
        source.close();
    }
}
