package io.stele.transport.snapshot;

import java.io.IOException;
import java.io.InputStream;
import java.security.MessageDigest;
import java.util.Objects;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/** A snapshot's bytes, buffered in blocks, of which a second thread computes the SHA-256. */
abstract class HashedInput extends InputStream {
    static final int BLOCK_LENGTH = 512 * 1024;

    final InputStream source;
    final MessageDigest digest = SnapshotWriter.sha256();
    byte[] block;
    int offset;
    int limit;
    private ExecutorService hasher;

    HashedInput(InputStream source) {
        this.source = source;
    }

    /** The hash of all that precedes the snapshot's own. Call it once, when that much has been read. */
    abstract byte[] digest() throws IOException;

    /** Makes bytes available in the block; false at the end of the source. */
    abstract boolean fill() throws IOException;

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

    /** Runs tasks in order. Its thread starts with the first call. */
    Executor hasher() {
        if (hasher == null) {
            hasher = Executors.newSingleThreadExecutor(task -> {
                Thread thread = new Thread(task, "stele-snapshot-hash");
                thread.setDaemon(true);
                return thread;
            });
        }
        return hasher;
    }

    @Override
    public void close() throws IOException {
        if (hasher != null) {
            hasher.shutdown();
        }
        source.close();
    }
}
