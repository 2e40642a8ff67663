package io.stele.perf.load;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Syncs a small file every few milliseconds during a run. A shared or virtual disk sometimes stalls for all its users,
 * and a put that was slow during an equally slow sync is not the store's fault.
 */
public final class DiskWatch implements AutoCloseable {
    private static final int LENGTH = 1024;
    private static final long PAUSE_MS = 5;

    private final Path file;
    private final FileChannel channel;
    private final CountDownLatch ended = new CountDownLatch(1);
    private final AtomicLong slowestNs = new AtomicLong();
    private final Thread thread = new Thread(this::run, "stele-bench-disk");
    private volatile IOException failure;

    private DiskWatch(Path file, FileChannel channel) {
        this.file = file;
        this.channel = channel;
    }

    /** Starts on a file in the directory, which {@link #close()} deletes. */
    public static DiskWatch begin(Path directory) throws IOException {
        Path file = Files.createTempFile(directory, "stele-bench-", ".tmp");
        DiskWatch watch = new DiskWatch(file, DiskBaseline.filled(file, LENGTH));
        watch.thread.setDaemon(true);
        watch.thread.start();
        return watch;
    }

    /** The slowest sync since the last call, in nanoseconds. */
    public long slowestNs() {
        IOException met = failure;
        if (met != null) {
            throw new UncheckedIOException(met);
        }
        return slowestNs.getAndSet(0);
    }

    private void run() {
        ByteBuffer bytes = ByteBuffer.allocateDirect(LENGTH);
        try {
            while (!ended.await(PAUSE_MS, TimeUnit.MILLISECONDS)) {
                bytes.clear();
                long beginNs = System.nanoTime();
                channel.write(bytes, 0);
                channel.force(false);
                slowestNs.accumulateAndGet(System.nanoTime() - beginNs, Math::max);
            }
        } catch (IOException e) {
            failure = e;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    @Override
    public void close() throws IOException {
        ended.countDown();
        try {
            thread.join();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt(); // the daemon thread ends after its next sync
        }
        channel.close();
        Files.deleteIfExists(file);
    }
}
