package io.stele.node.platform;

import io.stele.storage.file.PageCacheControl;
import java.io.FileDescriptor;
import java.io.IOException;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.nio.channels.FileChannel;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * {@code fallocate}, {@code madvise}, {@code posix_fadvise}, {@code sync_file_range} and {@code getrusage} on 64-bit
 * Linux, bound by JNA. Where that fails, as on another system, without JNA, or without a temporary directory that
 * allows execution, the kernel's defaults stay. The results of hints are ignored: a refused hint changes nothing.
 */
public final class LinuxPageCache implements PageCacheControl {
    public static final LinuxPageCache INSTANCE = new LinuxPageCache();

    private static final Logger LOG = LoggerFactory.getLogger(LinuxPageCache.class);

    private static final int ADVICE_RANDOM = 1;
    private static final int ADVICE_WILL_NEED = 3;
    private static final int ADVICE_DONT_NEED = 4;

    /** The kernel cuts one request short at the device's read-ahead or I/O size, usually no less than this. */
    private static final int PREFETCH_LENGTH_MAX = 128 * 1024;

    /** Alone: the flags that wait would also consume a write-back error, which the next fsync has to report. */
    private static final int SYNC_FILE_RANGE_WRITE = 2;

    /** EPERM, EACCES, EINVAL, ENOSYS and EOPNOTSUPP: a filter or the system has refused the call, and done nothing. */
    private static final Set<Integer> REFUSALS = Set.of(1, 13, 22, 38, 95);

    private static final int RUSAGE_THREAD = 1;
    private static final int RUSAGE_LONGS = 18;
    private static final int RUSAGE_BLOCKS_READ = 11;
    private static final int RUSAGE_MAJOR_FAULTS = 9;

    private final ThreadLocal<long[]> usage = ThreadLocal.withInitial(() -> new long[RUSAGE_LONGS]);
    private CompletableFuture<Boolean> loaded;
    private Field descriptorField;
    private Method descriptorNumber;

    private LinuxPageCache() {}

    @Override
    public boolean load(boolean mayWait) {
        return mayWait ? startLoading().join() : startLoading().getNow(false);
    }

    @Override
    public void disableReadAhead(FileChannel channel) {
        Libc.posix_fadvise(descriptor(channel), 0, 0, ADVICE_RANDOM);
    }

    @Override
    public void disableReadAhead(long address, int length) {
        Libc.madvise(address, length, ADVICE_RANDOM);
    }

    @Override
    public void prefetch(FileChannel channel, long position, int length) {
        int descriptor = descriptor(channel);
        for (int done = 0; done < length; done += PREFETCH_LENGTH_MAX) {
            int count = Math.min(PREFETCH_LENGTH_MAX, length - done);
            Libc.posix_fadvise(descriptor, position + done, count, ADVICE_WILL_NEED);
        }
    }

    @Override
    public void startWriteBack(FileChannel channel, long position, int length) throws IOException {
        if (Libc.sync_file_range(descriptor(channel), position, length, SYNC_FILE_RANGE_WRITE) != 0) {
            int error = lastError();
            if (!REFUSALS.contains(error)) {
                throw new IOException("sync_file_range failed with errno " + error);
            }
        }
    }

    private static int lastError() throws IOException {
        try {
            return (Integer) Class.forName("com.sun.jna.Native")
                    .getMethod("getLastError")
                    .invoke(null);
        } catch (ReflectiveOperationException e) {
            throw new IOException("a system call failed, and its errno is unknown", e);
        }
    }

    /** The kernel keeps pages that are mapped, so they are unmapped first. A shared mapping loses nothing by that. */
    @Override
    public void evict(FileChannel channel, long position, long address, int length) {
        Libc.madvise(address, length, ADVICE_DONT_NEED);
        evict(channel, position, length);
    }

    void evict(FileChannel channel, long position, long length) {
        Libc.posix_fadvise(descriptor(channel), position, length, ADVICE_DONT_NEED);
    }

    /** The file is opened by its descriptor, because it may have been renamed. */
    @Override
    public FileChannel openDirect(FileChannel channel) {
        try {
            Object direct = Class.forName("com.sun.nio.file.ExtendedOpenOption")
                    .getField("DIRECT")
                    .get(null);
            return FileChannel.open(Path.of("/proc/self/fd/" + descriptor(channel)), (OpenOption) direct);
        } catch (IOException | ReflectiveOperationException | UnsupportedOperationException e) {
            LOG.debug("cannot use direct I/O; snapshots read uncached values through the page cache", e);
            return channel;
        }
    }

    @Override
    public boolean allocate(FileChannel channel, long position, long length) {
        return Libc.fallocate(descriptor(channel), 0, position, length) == 0;
    }

    @Override
    public long blockingReads() {
        long[] figures = usage.get();
        Libc.getrusage(RUSAGE_THREAD, figures);
        return figures[RUSAGE_MAJOR_FAULTS] + figures[RUSAGE_BLOCKS_READ];
    }

    private synchronized CompletableFuture<Boolean> startLoading() {
        if (loaded == null) {
            loaded = CompletableFuture.supplyAsync(this::bind, task -> {
                Thread thread = new Thread(task, "stele-native-load");
                thread.setDaemon(true);
                thread.start();
            });
        }
        return loaded;
    }

    private boolean bind() {
        if (!System.getProperty("os.name").equals("Linux")
                || !List.of("amd64", "aarch64").contains(System.getProperty("os.arch"))) {
            return false;
        }
        try {
            descriptorField = Class.forName("sun.nio.ch.FileChannelImpl").getDeclaredField("fd");
            descriptorField.setAccessible(true);
            descriptorNumber = Class.forName("sun.nio.ch.IOUtil").getMethod("fdVal", FileDescriptor.class);
            bindToLibc(Libc.class);
            return true;
        } catch (ReflectiveOperationException | LinkageError | RuntimeException e) {
            LOG.info(
                    "cannot control read-ahead ({}); reads of uncached pages will fetch more from the disk,"
                            + " and new space will be filled with zeros",
                    String.valueOf(e.getCause() == null ? e : e.getCause()));
            return false;
        }
    }

    /** Binds a class's native methods. JNA is called by name, so that an application may exclude it. */
    static void bindToLibc(Class<?> functions) throws ReflectiveOperationException {
        Class.forName("com.sun.jna.Native")
                .getMethod("register", Class.class, String.class)
                .invoke(null, functions, "c");
    }

    private int descriptor(FileChannel channel) {
        try {
            return (Integer) descriptorNumber.invoke(null, descriptorField.get(channel));
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("cannot get the descriptor of a file", e);
        }
    }

    /** The C library's functions, by their names there. */
    private static final class Libc {
        static native int fallocate(int descriptor, int mode, long position, long length);

        static native int madvise(long address, long length, int advice);

        static native int posix_fadvise(int descriptor, long position, long length, int advice);

        static native int sync_file_range(int descriptor, long position, long length, int flags);

        static native int getrusage(int who, long[] usage);
    }
}
