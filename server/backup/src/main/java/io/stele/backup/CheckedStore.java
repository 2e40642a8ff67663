package io.stele.backup;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import java.util.List;
import org.agrona.CloseHelper;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Lies directly on a destination, and reduces whatever happens to a listing, a read or a deletion to three outcomes:
 *
 * <ul>
 *   <li>The answer. Only bytes that were delivered can prove damage, as a {@link BackupException} further up.
 *   <li>{@link NoSuchFileException}, once a listing has confirmed that the file is absent.
 *   <li>{@link UnavailableException} for everything else, once the {@link RetryPolicy} gives up.
 * </ul>
 *
 * <p>A stream that breaks continues at the same position. Writes pass unchanged: no decoder sees their failures.
 */
public final class CheckedStore implements BackupStore {
    /** Read in one attempt, so that an idle mark, which its member replaces, never mixes two versions. */
    private static final int HEAD_LENGTH = 1024;

    private static final Logger LOG = LoggerFactory.getLogger(CheckedStore.class);

    private final BackupStore store;
    private final RetryPolicy retryPolicy;
    private final String advice;

    private CheckedStore(BackupStore store, RetryPolicy retryPolicy, String advice) {
        this.store = store;
        this.retryPolicy = retryPolicy;
        this.advice = advice;
    }

    /** A member does not wait here: its agent tries again at a later interval. */
    public static BackupStore forMember(BackupStore destination) {
        return new CheckedStore(destination, RetryPolicy.none(), "");
    }

    public static BackupStore forCommand(BackupStore destination, RetryPolicy retryPolicy) {
        return new CheckedStore(
                destination,
                retryPolicy,
                "; this does not mean that the backup is damaged: run the command again once the destination works");
    }

    @Override
    public void checkPresent() throws IOException {
        store.checkPresent();
    }

    @Override
    public List<String> list(String directory) throws IOException {
        return call(directory, () -> directory.isEmpty() ? store.list("") : listBelowTop(directory));
    }

    @Override
    public void createDirectory(String directory) throws IOException {
        store.createDirectory(directory);
    }

    @Override
    public InputStream read(String file, long position) throws IOException {
        Resuming in = new Resuming(file, position);
        in.head = ByteBuffer.wrap(in.attempt(source -> source.readNBytes(HEAD_LENGTH)));
        in.position += in.head.remaining();
        return in;
    }

    @Override
    public byte[] readTail(String file, int length) throws IOException {
        return callOnFile(file, () -> store.readTail(file, length));
    }

    @Override
    public Output create(String temporaryFile) throws IOException {
        return store.create(temporaryFile);
    }

    @Override
    public void delete(String path) throws IOException {
        call(path, () -> {
            store.delete(path);
            return null;
        });
    }

    @Override
    public void deleteAll(List<String> files) throws IOException {
        call("", () -> {
            store.deleteAll(files);
            return null;
        });
    }

    @Override
    public String describe(String path) {
        return store.describe(path);
    }

    private <T> T call(String path, RetryPolicy.Call<T> call) throws NoSuchFileException {
        try {
            return retryPolicy.call(call);
        } catch (NoSuchFileException e) {
            throw e;
        } catch (IOException e) {
            String problem = IoFailures.describe(e);
            String place = problem.contains(describe(path)) ? "" : describe(path) + ": ";
            throw new UnavailableException(place + problem, advice, e, null);
        }
    }

    private <T> T callOnFile(String file, RetryPolicy.Call<T> call) throws NoSuchFileException {
        return call(file, () -> {
            try {
                return call.run();
            } catch (NoSuchFileException e) {
                int slash = file.lastIndexOf('/');
                if (listBelowTop(file.substring(0, slash)).contains(file.substring(slash + 1))) {
                    throw new IOException(describe(file) + " is listed, but was not found", e);
                }
                throw e;
            }
        });
    }

    /** Under a mount point that is not mounted, everything seems to be absent. */
    private List<String> listBelowTop(String directory) throws IOException {
        try {
            return store.list(directory);
        } catch (NoSuchFileException e) {
            store.checkPresent();
            throw e;
        }
    }

    @FunctionalInterface
    private interface Read<T> {
        T from(InputStream source) throws IOException;
    }

    private final class Resuming extends InputStream {
        private final String file;
        private long position;
        private ByteBuffer head;
        private InputStream source;

        Resuming(String file, long position) {
            this.file = file;
            this.position = position;
        }

        <T> T attempt(Read<T> read) throws IOException {
            return callOnFile(file, () -> {
                try {
                    source = source == null ? store.read(file, position) : source;
                    return read.from(source);
                } catch (IOException e) {
                    close();
                    throw e;
                }
            });
        }

        @Override
        public int read() throws IOException {
            byte[] one = new byte[1];
            return read(one, 0, 1) < 0 ? -1 : one[0] & 0xFF;
        }

        @Override
        public int read(byte[] bytes, int offset, int length) throws IOException {
            if (head.hasRemaining() || length == 0) {
                int count = Math.min(length, head.remaining());
                head.get(bytes, offset, count);
                return count;
            }
            if (head.capacity() < HEAD_LENGTH) {
                return -1;
            }
            int count = attempt(open -> open.read(bytes, offset, length));
            position += Math.max(0, count);
            return count;
        }

        /** A failure to close cannot affect the bytes that were read. */
        @Override
        public void close() {
            CloseHelper.close(e -> LOG.debug("backup: cannot close {}: {}", file, e.toString()), source);
            source = null;
        }
    }
}
