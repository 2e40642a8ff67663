package io.stele.transport.snapshot;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.ArrayDeque;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;

/** A source of known length. The second thread reads and hashes its blocks ahead of the caller. */
final class HashedFile extends HashedInput {
    /** A length of 0 marks the end. */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    private record Block(byte[] bytes, int length) {}

    /** Enough for the caller to go on while the second thread waits for a processor. */
    private static final int AHEAD_BLOCKS = 32;

    /** Short, because the JVM uses its fastest SHA-256 code only after some thousand calls. */
    private static final int UPDATE_LENGTH = 4096;

    private final ArrayDeque<CompletableFuture<Block>> ahead = new ArrayDeque<>();

    /** Belongs to the second thread. */
    private long unhashedLength;

    /** {@code length} includes the hash at the end. */
    HashedFile(InputStream source, long length) {
        super(source);
        unhashedLength = length - SnapshotDescriptor.HASH_LENGTH;
        for (long i = Math.min(AHEAD_BLOCKS, length / BLOCK_LENGTH + 1); i > 0; i--) {
            readAhead(new byte[BLOCK_LENGTH]);
        }
        block = new byte[BLOCK_LENGTH];
    }

    @Override
    byte[] digest() throws IOException {
        return await(CompletableFuture.supplyAsync(digest::digest, hasher()));
    }

    @Override
    boolean fill() throws IOException {
        if (offset == limit) {
            Block next = await(ahead.element());
            ahead.remove();
            readAhead(block);
            block = next.bytes();
            offset = 0;
            limit = next.length();
        }
        return offset < limit;
    }

    private void readAhead(byte[] bytes) {
        ahead.add(CompletableFuture.supplyAsync(() -> readAndHash(bytes), hasher()));
    }

    private Block readAndHash(byte[] bytes) {
        try {
            int length = source.readNBytes(bytes, 0, bytes.length);
            int hashed = (int) Math.min(length, unhashedLength);
            for (int at = 0; at < hashed; at += UPDATE_LENGTH) {
                digest.update(bytes, at, Math.min(UPDATE_LENGTH, hashed - at));
            }
            unhashedLength -= hashed;
            return new Block(bytes, length);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static <T> T await(CompletableFuture<T> task) throws IOException {
        try {
            return task.join();
        } catch (CompletionException e) {
            if (e.getCause() instanceof UncheckedIOException failure) {
                throw failure.getCause();
            }
            throw e;
        }
    }
}
