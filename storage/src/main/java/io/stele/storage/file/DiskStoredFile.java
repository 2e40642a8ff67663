package io.stele.storage.file;

import io.stele.storage.file.StorageException.Kind;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.MappedByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.agrona.DirectBuffer;
import org.agrona.IoUtil;
import org.agrona.MutableDirectBuffer;

/** A file of a {@link DiskFileStore}. Its mappings outlive {@link #close()}, but can no longer be made durable then. */
final class DiskStoredFile implements StoredFile {
    private static final int CHUNK_LENGTH = 64 * 1024;

    /** Length of a write of zeros, and so of the page cache's folios: a store through a mapping dirties all of one. */
    static final int ZEROS_LENGTH = 16 * 1024;

    private static final ByteBuffer ZEROS =
            ByteBuffer.allocateDirect(ZEROS_LENGTH).asReadOnlyBuffer();

    /** Reserved space may take pages of one block, so its folios are no longer than that. */
    private static final int RESERVING_ZEROS_LENGTH = 4 * 1024;

    /** A shorter file keeps the kernel's read-ahead: it is soon read whole, and loading the system calls costs more. */
    private static final long RANDOM_LENGTH_MIN = 32 << 20;

    private static final System.Logger LOG = System.getLogger(DiskStoredFile.class.getName());
    private static final int SYNC_INTERVAL_BYTES = 1 << 20;
    private static final int MAPPING_MAX = 1 << 30;

    private final String name;
    private final Path path;
    private final FileChannel channel;

    /**
     * A separate descriptor for {@link #extend}. The kernel reports a write-back error once per descriptor, at the next
     * fsync. With a shared descriptor, growth would mistake that error for a full disk and hide it from the fsync that
     * makes the data durable.
     */
    private final FileChannel growth;

    private final PageCacheControl cache;
    private final DiskFailures failures;
    private volatile boolean expectsRandomReads;
    private volatile boolean expectsGrowth;
    private volatile boolean isReadAheadOff;

    /** Mappings that were made before read-ahead was turned off. */
    private final Queue<MappedRegion> readingAhead = new ConcurrentLinkedQueue<>();

    private final Object directLock = new Object();

    /** The descriptor for {@link #loadDirect}; null until that is first called. */
    private FileChannel direct;

    private final Object looking = new Object();
    /** The buffer for {@link #isReadable}, used by one thread at a time. Allocated lazily, as few files need it. */
    private ByteBuffer looked;

    /** Changed under this object's monitor: one thread may extend the file while another writes to it. */
    private volatile long length;

    DiskStoredFile(
            String name,
            Path path,
            FileChannel channel,
            FileChannel growth,
            PageCacheControl cache,
            DiskFailures failures)
            throws IOException {
        this.failures = failures;
        this.cache = cache;
        this.name = name;
        this.path = path;
        this.channel = channel;
        this.growth = growth;
        length = channel.size();
    }

    @Override
    public String name() {
        return name;
    }

    @Override
    public long length() {
        return length;
    }

    @Override
    public void extend(long newLength) {
        fillTo(newLength, ZEROS_LENGTH, true);
    }

    /**
     * Falls back to zeros, also on a full disk: a file system reserves space when it accepts a write.
     */
    @Override
    public long reserve(long newLength) {
        long added = newLength - length;
        if (expectsRandomReads && disableReadAhead(false) && added > 0 && cache.allocate(growth, length, added)) {
            lengthenTo(newLength);
            return 0;
        }
        fillTo(newLength, RESERVING_ZEROS_LENGTH, false);
        return added;
    }

    /** Gives an empty file its space durably; without writing it, if the file is long and the system can. */
    void allocate(long newLength) {
        if (newLength >= RANDOM_LENGTH_MIN && cache.load(true) && cache.allocate(growth, 0, newLength)) {
            lengthenTo(newLength);
            sync();
        } else {
            extend(newLength);
        }
    }

    private void fillTo(long newLength, int writeLength, boolean isSynced) {
        long oldLength = length;
        if (newLength < oldLength) {
            throw new IllegalArgumentException(path + ": cannot extend " + oldLength + " bytes to " + newLength);
        }
        boolean isSyncing = false;
        try {
            ByteBuffer zeros = ZEROS.duplicate();
            long position = oldLength;
            long synced = oldLength;
            while (position < newLength) {
                zeros.clear().limit((int) Math.min(writeLength, newLength - position));
                position += growth.write(zeros, position);
                if (isSynced && (position - synced >= SYNC_INTERVAL_BYTES || position == newLength)) {
                    isSyncing = true;
                    syncWrittenRange(synced, (int) (position - synced));
                    isSyncing = false;
                    synced = position;
                }
            }
            lengthenTo(newLength);
        } catch (IOException | UncheckedIOException e) {
            String what = "cannot extend " + path + " to " + newLength + " bytes";
            IOException cause = e instanceof UncheckedIOException unchecked ? unchecked.getCause() : (IOException) e;
            // Some file systems find that they are full only when they write the zeros back. No data is among those.
            StorageException failure = isSyncing
                    ? failures.ofOverwrite(what, SYNC_INTERVAL_BYTES, cause)
                    : failures.ofAllocation(what, writeLength, cause);
            cutBack(oldLength, failure);
            throw failure;
        }
    }

    /**
     * Syncs one range, so that a concurrent fsync of another file waits for that range at most. The rest of the file
     * may have dirty pages that should not be written yet.
     */
    private void syncWrittenRange(long position, int count) throws IOException {
        MappedByteBuffer mapped = growth.map(FileChannel.MapMode.READ_WRITE, position, count);
        try {
            mapped.force();
        } finally {
            IoUtil.unmap(mapped);
        }
    }

    private synchronized void lengthenTo(long newLength) {
        length = Math.max(length, newLength);
    }

    /** Frees the space that a failed {@link #extend} allocated, which other files need on a full disk. */
    private void cutBack(long oldLength, StorageException failure) {
        try {
            channel.truncate(oldLength);
        } catch (IOException e) {
            failure.addSuppressed(e);
        }
    }

    @Override
    public void truncate(long newLength) {
        if (newLength > length) {
            throw new IllegalArgumentException(path + ": cannot truncate " + length + " bytes to " + newLength);
        }
        try {
            shorten(newLength);
            synchronized (this) {
                length = newLength;
            }
        } catch (IOException e) {
            throw DiskFailures.io("cannot truncate " + path, e);
        }
    }

    /** Windows refuses while any part is mapped. The excess then stays, as after a crash before the truncation. */
    private void shorten(long newLength) throws IOException {
        try {
            channel.truncate(newLength);
        } catch (IOException e) {
            if (DiskFileStore.isPosix(path) || !channel.isOpen()) {
                throw e;
            }
            LOG.log(System.Logger.Level.DEBUG, "{0} keeps its length until the next start: {1}", path, e.getMessage());
        }
    }

    @Override
    public MappedRegion map(long position, int mappedLength) {
        if (position < 0 || mappedLength <= 0 || mappedLength > MAPPING_MAX || position + mappedLength > length) {
            throw new IllegalArgumentException(
                    path + ": cannot map " + mappedLength + " bytes at " + position + " of " + length);
        }
        try {
            MappedByteBuffer mapped = channel.map(FileChannel.MapMode.READ_WRITE, position, mappedLength);
            return region(mapped, position, mappedLength);
        } catch (IOException e) {
            throw DiskFailures.io("cannot map " + path, e);
        }
    }

    @Override
    public MappedRegion mapAhead(long position, int mappedLength) {
        long end = length;
        if (position >= end || position + mappedLength <= end) {
            return map(position, mappedLength);
        }
        try {
            // The JVM lengthens the file to what it maps, by a hole that takes no space. The hole goes at once; only a
            // process that is killed in between leaves it there.
            MappedByteBuffer mapped = channel.map(FileChannel.MapMode.READ_WRITE, position, mappedLength);
            shorten(end);
            return region(mapped, position, mappedLength);
        } catch (IOException e) {
            throw DiskFailures.io("cannot map " + path, e);
        }
    }

    private MappedRegion region(MappedByteBuffer mapped, long position, int mappedLength) {
        MappedRegion region = new DiskMappedRegion(name, mapped, position, mappedLength);
        if (expectsRandomReads) {
            readingAhead.removeIf(earlier -> earlier.buffer().capacity() == 0); // closed
            readingAhead.add(region);
            if (disableReadAhead(false)) {
                for (MappedRegion next = readingAhead.poll(); next != null; next = readingAhead.poll()) {
                    cache.disableReadAhead(next.buffer().addressOffset(), next.length());
                }
            }
        }
        return region;
    }

    @Override
    public void expectRandomReads() {
        expectsRandomReads = true;
        disableReadAhead(true);
    }

    @Override
    public void expectGrowth() {
        expectsGrowth = true;
    }

    /** Returns whether read-ahead is off. A file that is growing must not wait for the system calls to load. */
    private boolean disableReadAhead(boolean mayWait) {
        if (!isReadAheadOff && (expectsGrowth || length >= RANDOM_LENGTH_MIN) && cache.load(mayWait)) {
            cache.disableReadAhead(channel);
            isReadAheadOff = true;
        }
        return isReadAheadOff;
    }

    @Override
    public long blockingReads() {
        return isReadAheadOff ? cache.blockingReads() : 0;
    }

    @Override
    public boolean load(long position, ByteBuffer target) {
        return load(channel, position, target);
    }

    @Override
    public boolean loadDirect(long position, ByteBuffer target) {
        return load(directChannel(), position, target.duplicate()) || load(channel, position, target);
    }

    private FileChannel directChannel() {
        synchronized (directLock) {
            if (direct == null && isReadAheadOff && channel.isOpen()) {
                direct = cache.openDirect(channel);
            }
            return direct == null ? channel : direct;
        }
    }

    private static boolean load(FileChannel from, long position, ByteBuffer target) {
        int count = target.remaining();
        try {
            int read = 1;
            while (target.hasRemaining() && read > 0) {
                read = from.read(target, position + count - target.remaining());
            }
            return !target.hasRemaining();
        } catch (IOException e) {
            return false; // the node thread reads the range again, and reports the error
        }
    }

    @Override
    public void prefetch(long position, int count) {
        if (isReadAheadOff) {
            cache.prefetch(channel, position, count);
        }
    }

    @Override
    public void startWriteBack(long position, int count) {
        try {
            if (isReadAheadOff) {
                cache.startWriteBack(channel, position, count);
            }
        } catch (IOException e) {
            throw DiskFailures.io("cannot write back " + path, e);
        }
    }

    @Override
    public void evict(MappedRegion region) {
        if (isReadAheadOff) {
            cache.evict(channel, region.position(), region.buffer().addressOffset(), region.length());
        }
    }

    /** {@code fdatasync}. */
    @Override
    public void sync() {
        try {
            channel.force(false);
        } catch (IOException e) {
            throw DiskFailures.io("cannot fsync " + path, e);
        }
    }

    @Override
    public int read(long position, MutableDirectBuffer buffer, int offset, int count) {
        buffer.boundsCheck(offset, count);
        try {
            ByteBuffer chunk = ByteBuffer.allocateDirect(Math.max(1, Math.min(CHUNK_LENGTH, count)));
            int done = 0;
            while (done < count) {
                chunk.clear().limit(Math.min(chunk.capacity(), count - done));
                int read = channel.read(chunk, position + done);
                if (read <= 0) {
                    break;
                }
                buffer.putBytes(offset + done, chunk.flip(), 0, read);
                done += read;
            }
            return done;
        } catch (IOException e) {
            throw DiskFailures.io("cannot read " + path, e);
        }
    }

    @Override
    public boolean isReadable(long position, int count) {
        if (count > CHUNK_LENGTH) {
            prefetch(position, count);
        }
        synchronized (looking) {
            if (looked == null) {
                looked = ReadBuffers.allocate(CHUNK_LENGTH);
            }
            try {
                int read = 1;
                for (int done = 0; done < count && read > 0; done += read) {
                    looked.clear().limit(Math.min(CHUNK_LENGTH, count - done));
                    read = channel.read(looked, position + done);
                }
                return true;
            } catch (IOException e) {
                onUnreadable(position, count, e);
                return false;
            }
        }
    }

    @Override
    public boolean readFully(long position, ByteBuffer target) {
        int count = target.remaining();
        try {
            int read = 1;
            while (target.hasRemaining() && read > 0) {
                read = channel.read(target, position + count - target.remaining());
            }
        } catch (IOException e) {
            onUnreadable(position, count, e);
        }
        return !target.hasRemaining();
    }

    private void onUnreadable(long position, int count, IOException cause) {
        if (cause instanceof ClosedChannelException) {
            throw DiskFailures.io("cannot read " + path, cause);
        }
        LOG.log(
                System.Logger.Level.ERROR,
                "cannot read {1} bytes at offset {2} of {0}: {3}; check the disk",
                path,
                count,
                position,
                cause.getMessage());
    }

    @Override
    public void write(long position, DirectBuffer buffer, int offset, int count) {
        buffer.boundsCheck(offset, count);
        try {
            ByteBuffer chunk = ByteBuffer.allocateDirect(Math.max(1, Math.min(CHUNK_LENGTH, count)));
            int done = 0;
            while (done < count) {
                int chunkLength = Math.min(chunk.capacity(), count - done);
                chunk.clear();
                buffer.getBytes(offset + done, chunk, 0, chunkLength);
                chunk.position(0).limit(chunkLength);
                done += channel.write(chunk, position + done);
            }
            if (position + count > length) {
                lengthenTo(position + count);
            }
        } catch (IOException e) {
            throw writeFailure(position, count, e);
        }
    }

    @Override
    public void write(long position, ByteBuffer source) {
        int count = source.remaining();
        try {
            long end = position;
            while (source.hasRemaining()) {
                end += channel.write(source, end);
            }
            if (end > length) {
                lengthenTo(end);
            }
        } catch (IOException e) {
            throw writeFailure(position, count, e);
        }
    }

    private StorageException writeFailure(long position, int count, IOException cause) {
        String what = "cannot write " + path;
        return position + count > length
                ? failures.ofAllocation(what, count, cause)
                : failures.ofOverwrite(what, count, cause);
    }

    @Override
    public void close() {
        try (growth) {
            synchronized (directLock) {
                FileChannel opened = direct;
                try (opened) {
                    channel.close();
                }
            }
        } catch (IOException e) {
            throw new StorageException(Kind.IO, "cannot close " + path, e);
        }
    }
}
