package io.stele.storage.page;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;

/**
 * The threads of a store that a command fills, outside a node. One grows the file and writes the values, and one syncs
 * them, so that the disk works while the caller computes. The caller closes this, and then writes a checkpoint.
 */
public final class BulkLoad implements AutoCloseable {
    private static final long SLEEP_NS = TimeUnit.MILLISECONDS.toNanos(5);

    /** A sync covers a multiple of the first of these, which is longer than a folio, and at most the second. */
    private static final int SYNC_BYTES_MIN = 16 << 20;

    private static final int SYNC_BYTES_MAX = 256 << 20;

    private final PageStore store;
    private final CompletableFuture<Void> ended;
    private volatile long syncedEnd;
    private volatile boolean isClosed;

    public BulkLoad(PageStore store) {
        this.store = store;
        store.expectBulkLoad();
        CompletableFuture<Void> written = new CompletableFuture<>();
        CompletableFuture<Void> synced = new CompletableFuture<>();
        ended = CompletableFuture.allOf(written, synced);
        Thread writer = start("stele-writer", this::write, written);
        start("stele-checkpoint", this::sync, synced);
        store.useWriterThread(() -> LockSupport.unpark(writer));
    }

    private Thread start(String name, BooleanSupplier step, CompletableFuture<Void> result) {
        Thread thread = new Thread(() -> result.completeAsync(() -> repeat(step), Runnable::run), name);
        thread.setDaemon(true);
        thread.start();
        return thread;
    }

    private Void repeat(BooleanSupplier step) {
        while (!isClosed) {
            if (!step.getAsBoolean()) {
                LockSupport.parkNanos(SLEEP_NS);
            }
        }
        return null;
    }

    private boolean write() {
        boolean hasGrown = store.doBackgroundWork();
        return store.writeValues() || hasGrown;
    }

    private boolean sync() {
        long end = store.valueWriter().queue().writtenEnd() & -SYNC_BYTES_MIN;
        long start = syncedEnd;
        int length = (int) Math.min(SYNC_BYTES_MAX, Math.min(end, store.fileLength()) - start);
        if (length > 0) {
            store.file().syncRange(start, length);
            syncedEnd = start + length;
        }
        return length > 0;
    }

    /** The file offset that the background syncs have reached. */
    long syncedEnd() {
        return syncedEnd;
    }

    /** Ends the threads, and throws what one has failed with. The store must then be discarded. */
    @Override
    public void close() {
        isClosed = true;
        try {
            ended.join();
        } catch (CompletionException e) {
            throw e.getCause() instanceof RuntimeException cause ? cause : e;
        }
    }
}
