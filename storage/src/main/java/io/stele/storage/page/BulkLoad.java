package io.stele.storage.page;

import io.stele.storage.page.io.PageFile;
import io.stele.storage.page.io.WriteQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * The threads of a store that a command fills, outside a node. One grows the file and writes the values, and one syncs
 * them, so that the disk works while the caller computes. The caller closes this, and then writes a checkpoint.
 */
public final class BulkLoad implements AutoCloseable {
    /** The writer thread polls: a wake-up would move it to the caller's processor, and interrupt the caller. */
    private static final long WRITE_POLL_NS = TimeUnit.MILLISECONDS.toNanos(2);

    private static final long SYNC_POLL_NS = TimeUnit.MILLISECONDS.toNanos(10);

    /** A sync covers a multiple of this length, which is longer than a folio, and at most {@link #SYNC_BYTES_MAX}. */
    private static final int SYNC_BYTES_MIN = 16 << 20;

    private static final int SYNC_BYTES_MAX = 256 << 20;

    private final PageFile file;
    private final FileSpace space;
    private final WriteQueue values;
    private final CompletableFuture<Void> ended;
    private volatile long syncedEnd;
    private volatile boolean isClosed;

    public BulkLoad(PageStore store) {
        file = store.file();
        space = store.space();
        values = store.valueWriter().queue();
        store.expectBulkLoad();
        space.expectManyValues();
        CompletableFuture<Void> written = new CompletableFuture<>();
        CompletableFuture<Void> synced = new CompletableFuture<>();
        ended = CompletableFuture.allOf(written, synced);
        store.useWriterThread(() -> {});
        start("stele-writer", () -> repeat(this::write, WRITE_POLL_NS), written);
        start("stele-checkpoint", () -> repeat(this::sync, SYNC_POLL_NS), synced);
    }

    private static void start(String name, Supplier<Void> work, CompletableFuture<Void> result) {
        Thread thread = new Thread(() -> result.completeAsync(work, Runnable::run), name);
        thread.setDaemon(true);
        thread.start();
    }

    private Void repeat(BooleanSupplier step, long pollNs) {
        while (!isClosed) {
            if (!step.getAsBoolean()) {
                LockSupport.parkNanos(pollNs);
            }
        }
        return null;
    }

    private boolean write() {
        boolean hasGrown = space.growAhead();
        return values.writeQueued() || hasGrown;
    }

    /** Leaves out the pages of keys, which precede the values. They are still read, and clean ones may be evicted. */
    private boolean sync() {
        long end = Math.min(values.writtenEnd() & -SYNC_BYTES_MIN, file.length());
        long start = Math.min(end, Math.max(syncedEnd, values.writtenStart()));
        int length = (int) Math.min(SYNC_BYTES_MAX, end - start);
        if (length > 0) {
            file.syncRange(start, length);
            syncedEnd = start + length;
        }
        return length > 0;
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
