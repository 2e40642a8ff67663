package io.stele.node.platform;

import io.stele.storage.page.io.PageCachePolicy;
import java.util.ArrayDeque;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BiConsumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The threads that read blocks into the page cache or values into replies, and wake the node after each read. They
 * start when they are needed and end when they are idle.
 *
 * <p>Starting a thread takes milliseconds on a busy host. So, unlike with a {@code ThreadPoolExecutor}, the node starts
 * only the first one, and a reader that takes the last free thread starts the next.
 */
public final class ReaderThreads implements Executor, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ReaderThreads.class);
    private static final long IDLE_NS = TimeUnit.SECONDS.toNanos(30);

    private final ThreadFactory threads;
    private final Wakeable node;
    private final ReentrantLock lock = new ReentrantLock();
    private final Condition hasWork = lock.newCondition();
    /** Bounded, because the store starts no more than {@link PageCachePolicy#READS_MAX} reads. */
    private final ArrayDeque<Runnable> reads = new ArrayDeque<>();

    private int threadCount;
    private int busyCount;
    /** Lowered while the host refuses further threads. */
    private int threadLimit = PageCachePolicy.READS_MAX;

    private boolean isClosed;
    private boolean hasWarned;

    public ReaderThreads(Wakeable node, BiConsumer<String, Throwable> failStop) {
        this(task -> newThread(task, failStop), node);
    }

    ReaderThreads(ThreadFactory threads, Wakeable node) {
        this.threads = threads;
        this.node = node;
    }

    private static Thread newThread(Runnable task, BiConsumer<String, Throwable> failStop) {
        Thread thread = new Thread(task, "stele-reader");
        thread.setDaemon(true);
        thread.setUncaughtExceptionHandler((failed, e) -> failStop.accept(failed.getName(), e));
        return thread;
    }

    /** One thread calls this. If the host refuses even the first reader, that thread reads itself. */
    @Override
    public void execute(Runnable read) {
        boolean isFirst;
        lock.lock();
        try {
            reads.add(read);
            hasWork.signal();
            isFirst = threadCount == 0;
            if (isFirst) {
                threadCount = 1;
                threadLimit = PageCachePolicy.READS_MAX;
            }
        } finally {
            lock.unlock();
        }
        if (isFirst && !tryStartThread()) {
            reads.remove().run();
            node.wake();
        }
    }

    /** Starts a thread that has been counted already. */
    private boolean tryStartThread() {
        try {
            threads.newThread(this::work).start();
            return true;
        } catch (OutOfMemoryError e) {
            onRefused(e);
            return false;
        }
    }

    private void onRefused(OutOfMemoryError cause) {
        lock.lock();
        try {
            threadLimit = --threadCount;
            if (!hasWarned) {
                hasWarned = true;
                LOG.warn("cannot start a reader thread ({}); uncached data is read more slowly", cause.getMessage());
            }
        } finally {
            lock.unlock();
        }
    }

    private void work() {
        for (Runnable read = take(false); read != null; read = take(true)) {
            read.run();
            node.wake();
        }
    }

    /** The next read; null if this thread should end. */
    private Runnable take(boolean wasBusy) {
        Runnable read;
        boolean startsNext;
        lock.lock();
        try {
            busyCount -= wasBusy ? 1 : 0;
            awaitRead();
            read = reads.poll();
            if (read == null) {
                threadCount--;
                return null;
            }
            startsNext = ++busyCount == threadCount && threadCount < threadLimit;
            threadCount += startsNext ? 1 : 0;
        } finally {
            lock.unlock();
        }
        if (startsNext) {
            tryStartThread();
        }
        return read;
    }

    private void awaitRead() {
        try {
            for (long leftNs = IDLE_NS; reads.isEmpty() && !isClosed && leftNs > 0; ) {
                leftNs = hasWork.awaitNanos(leftNs);
            }
        } catch (InterruptedException e) {
            LOG.debug("an idle reader thread was interrupted", e); // the flag stays clear: it would close the file
        }
    }

    /** Interrupts no read, because that would close the file. */
    @Override
    public void close() {
        lock.lock();
        try {
            isClosed = true;
            hasWork.signalAll();
        } finally {
            lock.unlock();
        }
    }
}
