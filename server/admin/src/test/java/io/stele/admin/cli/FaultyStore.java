package io.stele.admin.cli;

import io.stele.backup.BackupStore;
import io.stele.backup.RefusedException;
import java.io.EOFException;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.file.AccessDeniedException;
import java.nio.file.NoSuchFileException;
import java.util.List;
import java.util.Random;
import java.util.function.LongConsumer;
import java.util.function.Supplier;

/** A link to a destination that is slow, throttles, fails for minutes and refuses operations, but changes no byte. */
final class FaultyStore implements BackupStore {
    /** What the link does to calls. */
    enum Fault {
        NONE,
        /** Takes written bytes in parts, each of which takes longer than half a minute, and reads slowly too. */
        SLOW,
        /** Fails one call in four, also within a stream and after it has been carried out. */
        THROTTLING,
        DOWN,
        /** Denies one call in twenty. */
        DENYING,
        /** Finds one file in five absent, although it lists them. */
        FORGETFUL,
        /** Takes snapshots and never returns them, as an archive storage class does. */
        ARCHIVING,
        /** Refuses all renames and deletions. */
        APPEND_ONLY
    }

    private static final int PART_BYTES = 16 * 1024;
    private static final long PART_MS = 40_000;
    private static final long SLOW_CALL_MS = 300;

    int snapshotCount;
    int failureCount;

    private final BackupStore store;
    private final Random random;
    private final Supplier<Fault> fault;
    private final LongConsumer waitMs;

    FaultyStore(BackupStore store, Random random, Supplier<Fault> fault, LongConsumer waitMs) {
        this.store = store;
        this.random = random;
        this.fault = fault;
        this.waitMs = waitMs;
    }

    @Override
    public void checkPresent() throws IOException {
        store.checkPresent();
    }

    @Override
    public List<String> list(String directory) throws IOException {
        request(directory);
        return store.list(directory);
    }

    @Override
    public void createDirectory(String directory) throws IOException {
        request(directory);
        store.createDirectory(directory);
    }

    @Override
    public InputStream read(String file, long position) throws IOException {
        request(file);
        failIf(strikes(Fault.FORGETFUL, 5), () -> new NoSuchFileException(describe(file)));
        failIf(strikes(Fault.ARCHIVING, 1) && file.endsWith(".snap"), () -> new RefusedException("InvalidObjectState"));
        return new FilterInputStream(store.read(file, position)) {
            @Override
            public int read(byte[] bytes, int offset, int length) throws IOException {
                // Decoders take the end of a file for truncation.
                failIf(
                        strikes(Fault.THROTTLING, 20) || strikes(Fault.DOWN, 1),
                        () -> new EOFException("the connection broke"));
                return in.read(bytes, offset, Math.min(length, 1 + random.nextInt(PART_BYTES)));
            }
        };
    }

    @Override
    public Output create(String temporaryFile) throws IOException {
        request(temporaryFile);
        Output output = store.create(temporaryFile);
        return new Output() {
            private int unsentBytes;

            @Override
            public void write(ByteBuffer bytes) throws IOException {
                for (unsentBytes += bytes.remaining(); unsentBytes >= PART_BYTES; unsentBytes -= PART_BYTES) {
                    waitMs.accept(strikes(Fault.SLOW, 1) ? PART_MS : 0);
                    request(temporaryFile);
                }
                output.write(bytes);
            }

            @Override
            public void publish(String file) throws IOException {
                change(file);
                output.publish(file);
                snapshotCount += file.endsWith(".snap") ? 1 : 0;
                failIf(strikes(Fault.THROTTLING, 8), () -> new IOException("the response was lost"));
            }

            @Override
            public void discard() throws IOException {
                change(temporaryFile);
                output.discard();
            }
        };
    }

    @Override
    public void delete(String path) throws IOException {
        change(path);
        store.delete(path);
    }

    @Override
    public String describe(String path) {
        return store.describe(path);
    }

    private void change(String path) throws IOException {
        request(path);
        failIf(strikes(Fault.APPEND_ONLY, 1), () -> new AccessDeniedException(describe(path)));
    }

    private void request(String path) throws IOException {
        waitMs.accept(strikes(Fault.SLOW, 1) ? SLOW_CALL_MS : 0);
        failIf(strikes(Fault.DOWN, 1) || strikes(Fault.THROTTLING, 4), () -> new IOException("SlowDown (HTTP 503)"));
        failIf(strikes(Fault.DENYING, 20), () -> new AccessDeniedException(describe(path)));
    }

    private boolean strikes(Fault kind, int oneIn) {
        return fault.get() == kind && random.nextInt(oneIn) == 0;
    }

    private void failIf(boolean fails, Supplier<IOException> failure) throws IOException {
        if (fails) {
            failureCount++;
            throw failure.get();
        }
    }
}
