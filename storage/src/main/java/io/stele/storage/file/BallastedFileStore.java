package io.stele.storage.file;

import io.stele.storage.file.StorageException.Kind;
import java.nio.ByteBuffer;
import java.util.List;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;

/**
 * A file store with {@link Ballast}. When creating or extending a file fails on a full disk, the store drops the
 * ballast and retries, on any thread. {@link #isDropped} then tells the node to stop accepting writes.
 */
public final class BallastedFileStore implements FileStore {
    private final FileStore files;
    private final Ballast ballast;
    private volatile boolean dropped;
    private volatile int dropCount;

    public BallastedFileStore(FileStore files, long ballastLength) {
        this.files = files;
        this.ballast = new Ballast(files, ballastLength);
    }

    /** Whether the ballast was dropped and has not been recreated; any thread. */
    public boolean isDropped() {
        return dropped;
    }

    /** Recreates the ballast if there is enough free space. Slow: keep it off the hot path. */
    public synchronized void acquire() {
        if (ballast.acquire()) {
            dropped = false;
        }
    }

    /**
     * Drops the ballast so that a failed call can be retried. Rethrows the failure unless the disk was full and a drop
     * has happened since the call began.
     */
    private synchronized void makeSpace(int dropsBefore, StorageException failure) {
        if (failure.kind() != Kind.NO_SPACE) {
            throw failure;
        }
        if (ballast.drop()) {
            dropped = true;
            dropCount++;
        }
        if (dropCount == dropsBefore) {
            throw failure;
        }
    }

    @Override
    public StoredFile create(String name, long length) {
        int drops = dropCount;
        try {
            return new BallastedFile(files.create(name, length));
        } catch (StorageException e) {
            makeSpace(drops, e);
            return new BallastedFile(files.create(name, length));
        }
    }

    @Override
    public StoredFile open(String name) {
        return new BallastedFile(files.open(name));
    }

    @Override
    public boolean exists(String name) {
        return files.exists(name);
    }

    @Override
    public void rename(String from, String to) {
        files.rename(from, to);
    }

    @Override
    public void delete(String name) {
        files.delete(name);
    }

    @Override
    public List<String> list() {
        return files.list();
    }

    @Override
    public long freeBytes() {
        return files.freeBytes();
    }

    @Override
    public long dataFreeBytes() {
        return files.dataFreeBytes();
    }

    @Override
    public void close() {
        files.close();
    }

    private final class BallastedFile implements StoredFile {
        private final StoredFile file;

        BallastedFile(StoredFile file) {
            this.file = file;
        }

        @Override
        public String name() {
            return file.name();
        }

        @Override
        public long length() {
            return file.length();
        }

        @Override
        public void extend(long newLength) {
            int drops = dropCount;
            try {
                file.extend(newLength);
            } catch (StorageException e) {
                makeSpace(drops, e);
                file.extend(newLength);
            }
        }

        @Override
        public long reserve(long newLength) {
            int drops = dropCount;
            try {
                return file.reserve(newLength);
            } catch (StorageException e) {
                makeSpace(drops, e);
                return file.reserve(newLength);
            }
        }

        @Override
        public void evict(MappedRegion region) {
            file.evict(region);
        }

        @Override
        public void expectGrowth() {
            file.expectGrowth();
        }

        @Override
        public void expectRandomReads() {
            file.expectRandomReads();
        }

        @Override
        public long blockingReads() {
            return file.blockingReads();
        }

        @Override
        public boolean load(long position, ByteBuffer target) {
            return file.load(position, target);
        }

        @Override
        public boolean loadDirect(long position, ByteBuffer target) {
            return file.loadDirect(position, target);
        }

        @Override
        public void prefetch(long position, int length) {
            file.prefetch(position, length);
        }

        @Override
        public void startWriteBack(long position, int length) {
            file.startWriteBack(position, length);
        }

        @Override
        public void truncate(long newLength) {
            file.truncate(newLength);
        }

        @Override
        public MappedRegion map(long position, int length) {
            return file.map(position, length);
        }

        @Override
        public MappedRegion mapAhead(long position, int length) {
            return file.mapAhead(position, length);
        }

        @Override
        public void sync() {
            file.sync();
        }

        @Override
        public int read(long position, MutableDirectBuffer buffer, int offset, int length) {
            return file.read(position, buffer, offset, length);
        }

        @Override
        public boolean isReadable(long position, int length) {
            return file.isReadable(position, length);
        }

        @Override
        public boolean readFully(long position, ByteBuffer target) {
            return file.readFully(position, target);
        }

        @Override
        public void write(long position, DirectBuffer buffer, int offset, int length) {
            file.write(position, buffer, offset, length);
        }

        @Override
        public void write(long position, ByteBuffer source) {
            file.write(position, source);
        }

        @Override
        public void close() {
            file.close();
        }
    }
}
