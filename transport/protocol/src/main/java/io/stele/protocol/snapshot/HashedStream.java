package io.stele.protocol.snapshot;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.util.ArrayDeque;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/** A source that only the caller's thread may read. The second thread hashes the blocks that it has finished. */
final class HashedStream implements SnapshotInput {
    private static final int BLOCK_LENGTH = 512 * 1024;
    private static final int BLOCKS_MAX = 8;

    /** Blocks that have been read to their end, oldest first. Each can be used again once it is hashed. */
    private final ArrayDeque<CompletableFuture<byte[]>> hashing = new ArrayDeque<>();

    private final InputStream source;
    private final MessageDigest digest = SnapshotWriter.sha256();
    private final ExecutorService hasher = Executors.newSingleThreadExecutor(SnapshotInput::hashThread);
    private byte[] block = new byte[BLOCK_LENGTH];
    private int offset;
    private int limit;

    HashedStream(InputStream source) {
        this.source = source;
    }

    @Override
    public ByteBuffer allocate(int capacity) {
        return ByteBuffer.allocate(capacity);
    }

    @Override
    public void read(ByteBuffer target) throws IOException {
        while (target.hasRemaining() && fill()) {
            int count = Math.min(target.remaining(), limit - offset);
            target.put(block, offset, count);
            offset += count;
        }
    }

    @Override
    public void close() throws IOException {
        hasher.shutdown();
        source.close();
    }

    @Override
    public byte[] digest() {
        hashing.forEach(CompletableFuture::join);
        digest.update(block, 0, offset);
        return digest.digest();
    }

    /** Makes bytes available in the block; false at the end of the source. */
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
}
