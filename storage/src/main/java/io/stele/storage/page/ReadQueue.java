package io.stele.storage.page;

import io.stele.storage.file.ReadBuffers;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.function.Predicate;
import org.agrona.collections.Int2ObjectHashMap;
import org.agrona.collections.IntHashSet;

/**
 * The reads that fill the page cache. The node thread queues them and hands them to the reader threads, which discard
 * the bytes. A block is read once for all that wait for it, and neighbours are read together. The copies of an
 * {@link ExtentBatch} share the same threads.
 *
 * <p>The first reads of each {@link Fetch} go first, and the others may take only some of the threads. So a get does
 * not wait behind the reads of a list or a snapshot.
 */
final class ReadQueue {
    private static final int BULK_RUNNING_MAX = PageCachePolicy.READS_MAX * 3 / 4;
    private static final int URGENT_READS_PER_FETCH = 2;
    private static final int READ_BYTES_MAX = 512 * 1024;
    /** Of all queued reads. Beyond it, a fetch waits for the newest read and then probes again. */
    static final int BLOCKS_MAX = 32 * 1024;
    /** Likewise of the pairs of a fetch and a read that it waits for. */
    private static final int WAITS_MAX = 256 * 1024;

    private final PageFile file;
    private final int blockBytes;
    private final Int2ObjectHashMap<Read> byBlock = new Int2ObjectHashMap<>();
    private final ArrayDeque<Read> urgent = new ArrayDeque<>();
    private final ArrayDeque<Read> bulk = new ArrayDeque<>();
    private final Queue<Read> ended = new ConcurrentLinkedQueue<>();
    private final IntHashSet failedBlocks = new IntHashSet();

    private Executor readers;
    /** Shared by all threads, since its content is never used. */
    private ByteBuffer discarded;

    private Read newest;
    private int waitCount;
    private int runningCount;
    private int bulkRunningCount;
    private long readCount;

    ReadQueue(PageFile file) {
        this.file = file;
        blockBytes = file.meta().blockBytes;
    }

    void readers(Executor value) {
        readers = value;
    }

    boolean hasReaders() {
        return readers != null;
    }

    boolean isEmpty() {
        return byBlock.isEmpty() && waitCount == 0;
    }

    boolean isFull(Fetch fetch) {
        return Math.max(fetch.blockCount, fetch.readCount) >= Fetch.BLOCKS_MAX || (fetch.isWaiting() && isFull());
    }

    private boolean isFull() {
        return byBlock.size() >= BLOCKS_MAX || waitCount >= WAITS_MAX;
    }

    boolean isRequested(int block) {
        return !byBlock.isEmpty() && byBlock.containsKey(block);
    }

    long readCount() {
        return readCount;
    }

    /** Whether a read of one of these blocks has failed since the last call. */
    boolean takeFailure(int block, int count) {
        boolean hasFailed = false;
        for (int i = block; i < block + count && !failedBlocks.isEmpty(); i++) {
            hasFailed |= failedBlocks.remove(i);
        }
        return hasFailed;
    }

    /** Queues a read of the blocks. {@code fetch} waits for it, unless it is null. */
    void request(Fetch fetch, int block, int count) {
        if (isFull() || (fetch != null && isFull(fetch))) {
            if (fetch != null) {
                fetch.isComplete = false;
            }
            if (fetch != null && !fetch.isWaiting()) {
                fetch.roundCount--; // this round brings it nothing
                join(
                        fetch,
                        newest != null ? newest : byBlock.values().iterator().next());
            }
            return;
        }
        for (int i = block; i < block + count; i++) {
            Read read = byBlock.get(i);
            if (read == null) {
                read = mayExtendNewest(fetch, i) ? newest : new Read(i);
                read.count++;
                byBlock.put(i, read);
                newest = read;
                if (fetch != null) {
                    fetch.blockCount++;
                }
            }
            join(fetch, read);
        }
    }

    /** Queues a bulk read that keeps its bytes and returns whether it succeeded. Only {@code fetch} waits for it. */
    void submit(Fetch fetch, Predicate<PageFile> task) {
        Read read = new Read(0);
        read.task = task;
        read.waiters.add(fetch);
        waitCount++;
        fetch.readCount++;
        fetch.isComplete = true;
        bulk.add(read);
        dispatch();
    }

    private boolean mayExtendNewest(Fetch fetch, int block) {
        return newest != null
                && !newest.isStarted
                && newest.block + newest.count == block
                && (newest.count + 1) * blockBytes <= READ_BYTES_MAX
                && newest.lastWaiter() == fetch;
    }

    private void join(Fetch fetch, Read read) {
        if (fetch != null && read.lastWaiter() != fetch) {
            read.waiters.add(fetch);
            waitCount++;
            if (++fetch.readCount <= URGENT_READS_PER_FETCH && !read.isUrgent && !read.isStarted) {
                read.isUrgent = true;
                urgent.add(read);
            }
        }
        if (!read.isUrgent && !read.isBulk) {
            read.isBulk = true;
            bulk.add(read);
        }
    }

    /** Starts queued reads while threads are free. */
    void dispatch() {
        while (runningCount < PageCachePolicy.READS_MAX) {
            // Bulk reads keep one thread, so that a flood of gets does not stop them.
            boolean isBulksTurn = !bulk.isEmpty()
                    && (bulkRunningCount == 0 || (urgent.isEmpty() && bulkRunningCount < BULK_RUNNING_MAX));
            Read read = isBulksTurn ? bulk.poll() : urgent.poll();
            if (read == null) {
                return;
            }
            if (!read.isStarted) {
                start(read, isBulksTurn);
            }
        }
    }

    private void start(Read read, boolean asBulk) {
        if (discarded == null) {
            discarded = ReadBuffers.allocate(READ_BYTES_MAX);
        }
        read.isStarted = true;
        read.runsAsBulk = asBulk;
        runningCount++;
        bulkRunningCount += asBulk ? 1 : 0;
        readCount++;
        readers.execute(read);
    }

    /** Tells the waiters of the reads that have ended, and starts the next ones. */
    void collect() {
        for (Read read = ended.poll(); read != null; read = ended.poll()) {
            runningCount--;
            bulkRunningCount -= read.runsAsBulk ? 1 : 0;
            finish(read);
        }
        dispatch();
    }

    /** Releases all waiters, because the file is being closed. */
    void abandon() {
        for (Read read : new ArrayList<>(byBlock.values())) {
            read.waiters.forEach(Fetch::onReadEnded);
            read.waiters.clear();
        }
        urgent.clear();
        bulk.clear();
    }

    @SuppressWarnings("ReferenceEquality")
    private void finish(Read read) {
        if (failedBlocks.size() >= BLOCKS_MAX) {
            failedBlocks.clear();
        }
        for (int i = read.block; i < read.block + read.count; i++) {
            byBlock.remove(i);
            if (!read.hasSucceeded) {
                failedBlocks.add(i);
            }
        }
        waitCount -= read.waiters.size();
        newest = newest == read ? null : newest;
        for (Fetch waiter : read.waiters) {
            waiter.isComplete &= read.hasSucceeded;
            waiter.onReadEnded();
        }
    }

    private final class Read implements Runnable {
        final int block;
        final List<Fetch> waiters = new ArrayList<>(2);
        int count;
        /** The queues that it has been put into. A bulk read becomes urgent when an urgent fetch joins it. */
        boolean isUrgent;

        boolean isBulk;
        boolean isStarted;
        boolean runsAsBulk;
        boolean hasSucceeded;

        /** Null for a read of blocks into the page cache. */
        Predicate<PageFile> task;

        Read(int block) {
            this.block = block;
        }

        Fetch lastWaiter() {
            return waiters.isEmpty() ? null : waiters.get(waiters.size() - 1);
        }

        /** On a reader thread. */
        @Override
        public void run() {
            try {
                hasSucceeded = task != null
                        ? task.test(file)
                        : file.load(
                                (long) block * blockBytes, discarded.duplicate().limit(count * blockBytes));
            } finally {
                ended.add(this);
            }
        }
    }
}
