package io.stele.backup.agent;

import io.stele.backup.BackupStore;
import io.stele.backup.IoFailures;
import java.io.IOException;
import java.nio.ByteBuffer;
import org.agrona.DirectBuffer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A backup file that is being written. */
final class PartialFile {
    private static final Logger LOG = LoggerFactory.getLogger(PartialFile.class);

    private final String path;
    private final BackupStore.Output output;
    private final BackupProgress progress;
    private long length;

    PartialFile(BackupStore store, String path, BackupProgress progress) throws IOException {
        this.path = path;
        this.progress = progress;
        output = store.create(path);
    }

    String path() {
        return path;
    }

    long length() {
        return length;
    }

    /** See {@link BackupStore.Output#expect}. */
    void expect(long lengthMax) {
        output.expect(lengthMax);
    }

    /** See {@link BackupStore.Output#isReady}. */
    boolean isReady() throws IOException {
        return output.isReady();
    }

    void append(byte[] bytes) throws IOException {
        append(ByteBuffer.wrap(bytes));
    }

    /** Appends the first bytes of a buffer that wraps a whole array or {@link ByteBuffer}. */
    void append(DirectBuffer buffer, int count) throws IOException {
        byte[] array = buffer.byteArray();
        append((array != null
                        ? ByteBuffer.wrap(array)
                        : buffer.byteBuffer().duplicate().clear())
                .limit(count));
    }

    private void append(ByteBuffer bytes) throws IOException {
        int count = bytes.remaining();
        output.write(bytes);
        length += count;
        progress.writtenBytes.addAndGet(count);
    }

    void publish(String finalPath) throws IOException {
        output.publish(finalPath);
    }

    /** See {@link BackupStore.Output#tryPublish}. */
    boolean tryPublish(String finalPath) throws IOException {
        return output.tryPublish(finalPath);
    }

    /** Follows a failure that has been reported. What cannot be deleted now is left to {@link Retention}. */
    void discard() {
        try {
            output.discard();
        } catch (IOException e) {
            LOG.debug("backup: cannot delete {}: {}", path, IoFailures.describe(e));
        }
    }
}
