package io.stele.node.platform;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Drops a file that is read once from the page cache, behind its reader and on a thread of its own. What the reader
 * writes then takes that memory, instead of evicting other data or touching memory that a hypervisor has taken back.
 */
public final class EvictionBehind implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(EvictionBehind.class);
    private static final long POLL_NS = TimeUnit.MILLISECONDS.toNanos(20);

    /** A power of two, and longer than a folio: the kernel keeps one that a range covers only in part. */
    private static final long STEP_BYTES = 8 << 20;

    private volatile boolean isClosed;

    /** @param consumed the offset before which nothing will be read again; called on the other thread */
    public EvictionBehind(Path file, LongSupplier consumed) {
        Thread thread = new Thread(() -> follow(file, consumed), "stele-eviction");
        thread.setDaemon(true);
        thread.start();
    }

    private void follow(Path file, LongSupplier consumed) {
        try (FileChannel channel = FileChannel.open(file)) {
            for (long evicted = 0; !isClosed; LockSupport.parkNanos(POLL_NS)) {
                long end = consumed.getAsLong() & -STEP_BYTES;
                if (end > evicted && LinuxPageCache.INSTANCE.load(false)) {
                    LinuxPageCache.INSTANCE.evict(channel, evicted, end - evicted);
                    evicted = end;
                }
            }
        } catch (IOException e) {
            LOG.debug("cannot open {} again; it stays in the page cache", file, e);
        }
    }

    @Override
    public void close() {
        isClosed = true;
    }
}
