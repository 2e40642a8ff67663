package io.stele.storage.page.io;

import io.stele.storage.file.ReadBuffers;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.function.Predicate;
import org.agrona.collections.Int2ObjectHashMap;
import org.agrona.collections.IntHashSet;

/**
 * The reads that fill the page cache. The node thread queues them and hands them to the reader threads, which discard
 * the bytes. A block is read once for all that wait for it, and neighbours are read together. The copies of an
 * {@code ExtentBatch} share the same threads.
 *
 * <p>The log's reads go first, and some threads are kept free for them. A disk serves its reads in its own order, so
 * while the log reads, only a few others are started. Those take turns: see {@link ReadOrder}.
 */
public final class DiskReadQueue {
    /** The threads that only the log may use, and equally those that it must leave to the others. */
    static final int RESERVED_THREADS = 4;

    /** Of all queued reads. Beyond it, a fetch waits for the newest read and then repeats its dry run. */
    static final int BLOCKS_MAX = 32 * 1024;

    /** Likewise of the pairs of a fetch and a read that it waits for. */
    private static final int WAITS_MAX = 256 * 1024;

    private static final int READ_BYTES_MAX = 512 * 1024;

    private final PageFile file;
    private final int blockBytes;
    private final Int2ObjectHashMap<BlockRead> byBlock = new Int2ObjectHashMap<>();
    private final ReadOrder order = new ReadOrder();
    private final Queue<BlockRead> ended = new ConcurrentLinkedQueue<>();
    private final IntHashSet failedBlocks = new IntHashSet();

    /** Owns the read-ahead, for which no operation waits yet. */
    private final Fetch readAhead = new Fetch();

    private Executor readers;

    /** Shared by all threads, since its content is never used. */
    private ByteBuffer discarded;

    private BlockRead newest;
    private int waitCount;
    private int logRunningCount;
    private int otherRunningCount;
    private long readCount;

    /** Whether the last {@link #collect} ended a read of the log. Its entry may need another one in this duty cycle. */
    private boolean hasLogJustRead;

    DiskReadQueue(PageFile file) {
        this.file = file;
        blockBytes = file.meta().blockBytes;
    }

    void readers(Executor value) {
        readers = value;
    }

    public boolean hasReaders() {
        return readers != null;
    }

    boolean isEmpty() {
        return waitCount == 0 && logRunningCount + otherRunningCount == 0;
    }

    public boolean isFull(Fetch fetch) {
        return Math.max(fetch.blockCount, fetch.reads.size()) >= Fetch.BLOCKS_MAX
                || (fetch.isWaiting() && isFullFor(fetch));
    }

    /**
     * The log and a client without queued reads have higher limits, so that other clients' backlog cannot block them.
     */
    private boolean isFullFor(Fetch fetch) {
        int multiple = Math.max(byBlock.size() / BLOCKS_MAX, waitCount / WAITS_MAX);
        return multiple > 0 && multiple >= (fetch.isOfLog() ? 3 : order.hasLine(fetch.owner) ? 1 : 2);
    }

    public boolean isRequested(int block) {
        return !byBlock.isEmpty() && byBlock.containsKey(block);
    }

    long readCount() {
        return readCount;
    }

    /** Whether {@link #takeFailure} would return true. */
    public boolean hasFailure(int block, int count) {
        for (int i = block; i < block + count && !failedBlocks.isEmpty(); i++) {
            if (failedBlocks.contains(i)) {
                return true;
            }
        }
        return false;
    }

    /** Whether a read of one of these blocks has failed since the last call. */
    public boolean takeFailure(int block, int count) {
        boolean hasFailed = false;
        for (int i = block; i < block + count && !failedBlocks.isEmpty(); i++) {
            hasFailed |= failedBlocks.remove(i);
        }
        return hasFailed;
    }

    /** Queues a read of the blocks. {@code fetch} waits for it, unless it is null. */
    public void request(Fetch fetch, int block, int count) {
        if (fetch == null) {
            if (!isFullFor(readAhead)) {
                add(readAhead, block, count);
            }
        } else if (!isFullFor(fetch) && !isFull(fetch)) {
            add(fetch, block, count);
        } else {
            fetch.isComplete = false;
            if (!fetch.isWaiting()) {
                fetch.roundCount--; // this round brings it nothing
                join(
                        fetch,
                        newest != null ? newest : byBlock.values().iterator().next());
            }
        }
    }

    private void add(Fetch fetch, int block, int count) {
        for (int i = block; i < block + count; i++) {
            BlockRead read = byBlock.get(i);
            if (read == null) {
                read = mayExtendNewest(fetch, i) ? newest : new BlockRead(i);
                read.count++;
                byBlock.put(i, read);
                newest = read;
                fetch.blockCount++;
            }
            join(fetch, read);
        }
    }

    /** Queues a read that keeps its bytes and returns whether it succeeded. Only {@code fetch} waits for it. */
    public void submit(Fetch fetch, Predicate<PageFile> task) {
        BlockRead read = new BlockRead(0);
        read.task = task;
        fetch.isComplete = true;
        join(fetch, read);
        dispatch();
    }

    private boolean mayExtendNewest(Fetch fetch, int block) {
        return newest != null
                && !newest.isStarted
                && newest.block + newest.count == block
                && (newest.count + 1) * blockBytes <= READ_BYTES_MAX
                && newest.waiters.size() == 1
                && newest.waiters.contains(fetch);
    }

    private void join(Fetch fetch, BlockRead read) {
        if (read.waiters.add(fetch)) {
            waitCount++;
            fetch.reads.add(read);
            fetch.queue = this;
            if (!read.isStarted) {
                order.add(fetch, read);
            }
        }
    }

    void cancel(Fetch fetch) {
        order.remove(fetch);
        for (BlockRead read : fetch.reads) {
            read.waiters.remove(fetch);
            waitCount--;
            if (read.waiters.isEmpty() && !read.isStarted) {
                release(read);
            }
        }
        fetch.endRound();
        fetch.isComplete = false;
    }

    /** Starts queued reads while threads are free. */
    public void dispatch() {
        int shareMax = PageCachePolicy.READS_MAX - RESERVED_THREADS;
        while (logRunningCount + otherRunningCount < PageCachePolicy.READS_MAX) {
            BlockRead read = logRunningCount < shareMax ? order.pollOfLog() : null;
            boolean isForLog = read != null;
            boolean isLogReading = logRunningCount > 0 || hasLogJustRead;
            if (!isForLog && otherRunningCount < (isLogReading ? RESERVED_THREADS : shareMax)) {
                read = order.pollInTurn();
            }
            if (read == null) {
                return;
            }
            start(read, isForLog);
        }
    }

    private void start(BlockRead read, boolean isForLog) {
        if (discarded == null) {
            discarded = ReadBuffers.allocate(READ_BYTES_MAX);
        }
        read.isStarted = true;
        read.runsForLog = isForLog;
        logRunningCount += isForLog ? 1 : 0;
        otherRunningCount += isForLog ? 0 : 1;
        readCount++;
        readers.execute(() -> run(read));
    }

    /** On a reader thread. */
    private void run(BlockRead read) {
        try {
            read.hasSucceeded = read.task != null
                    ? read.task.test(file)
                    : file.load(
                            (long) read.block * blockBytes,
                            discarded.duplicate().limit(read.count * blockBytes));
        } finally {
            ended.add(read);
        }
    }

    /** Tells the waiters of the reads that have ended, and starts the next ones. */
    public void collect() {
        hasLogJustRead = false;
        for (BlockRead read = ended.poll(); read != null; read = ended.poll()) {
            hasLogJustRead |= read.runsForLog;
            logRunningCount -= read.runsForLog ? 1 : 0;
            otherRunningCount -= read.runsForLog ? 0 : 1;
            if (failedBlocks.size() >= BLOCKS_MAX) {
                failedBlocks.clear();
            }
            for (int i = read.block; i < read.block + read.count && !read.hasSucceeded; i++) {
                failedBlocks.add(i);
            }
            release(read);
        }
        dispatch();
    }

    /** Releases all waiters, because the file is being closed. */
    void abandon() {
        order.clear();
        for (BlockRead read : new ArrayList<>(byBlock.values())) {
            release(read);
        }
    }

    /** Forgets a read that has ended or will never start, and releases its waiters. */
    @SuppressWarnings("ReferenceEquality")
    private void release(BlockRead read) {
        for (int i = read.block; i < read.block + read.count; i++) {
            byBlock.remove(i);
        }
        waitCount -= read.waiters.size();
        newest = newest == read ? null : newest;
        for (Fetch waiter : read.waiters) {
            waiter.isComplete &= read.hasSucceeded;
            if (waiter.reads.size() == 1) {
                order.remove(waiter); // other owners' turns may have started all reads of this fetch
            }
            waiter.onReadEnded(read);
        }
        read.waiters.clear();
    }
}
