package io.stele.transport.snapshot;

import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayDeque;
import java.util.concurrent.CompletableFuture;

/** A source that only the caller's thread may read. The second thread hashes the blocks that it has finished. */
final class HashedStream extends HashedInput {
    private static final int BLOCKS_MAX = 8;

    /** Blocks that have been read to their end, oldest first. Each can be used again once it is hashed. */
    private final ArrayDeque<CompletableFuture<byte[]>> hashing = new ArrayDeque<>();

    HashedStream(InputStream source) {
        super(source);
        block = new byte[BLOCK_LENGTH];
    }

    @Override
    byte[] digest() {
        hashing.forEach(CompletableFuture::join);
        digest.update(block, 0, offset);
        return digest.digest();
    }

    @Override
    boolean fill() throws IOException {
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
                hasher()));
        block = hashing.size() < BLOCKS_MAX
                ? new byte[BLOCK_LENGTH]
                : hashing.remove().join();
        offset = 0;
        limit = 0;
    }
}
