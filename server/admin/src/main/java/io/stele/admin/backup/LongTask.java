package io.stele.admin.backup;

import io.stele.admin.files.FileAccess;
import io.stele.backup.restore.Progress;
import io.stele.backup.restore.Replay;
import io.stele.protocol.DirectoryTree;
import io.stele.protocol.Secrets;
import io.stele.storage.file.DiskFileStore;
import io.stele.storage.page.PageStore;
import io.stele.storage.page.PageStoreContext;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import picocli.CommandLine;

/**
 * The output of a backup command: results on standard output, warnings and progress on standard error. On SIGINT or
 * SIGTERM the next progress report throws, so that the command removes what it has written.
 */
final class LongTask implements Progress, AutoCloseable {
    private static final long REPORT_INTERVAL_NS = TimeUnit.SECONDS.toNanos(2);
    private static final long CLEAN_UP_SECONDS_MAX = 30;

    private final PrintWriter out;
    private final PrintWriter err;
    private final Secrets secrets = Secrets.ofProcess();
    private final CountDownLatch ended = new CountDownLatch(1);
    private final Thread onSignal = new Thread(this::cancel, "stele-cancel");
    private long nextReportNs = System.nanoTime() + REPORT_INTERVAL_NS;
    private volatile boolean isCancelled;

    LongTask(CommandLine commandLine) {
        out = commandLine.getOut();
        err = commandLine.getErr();
        Runtime.getRuntime().addShutdownHook(onSignal);
    }

    void print(String line) {
        out.println(line);
        out.flush();
    }

    void warn(String line) {
        err.println("stele: " + secrets.redact(line));
        err.flush();
    }

    void throwIfCancelled() {
        if (isCancelled) {
            throw new CancellationException("interrupted");
        }
    }

    @Override
    public void report(String step, long done, long total) {
        throwIfCancelled();
        long nowNs = System.nanoTime();
        if (nowNs - nextReportNs >= 0) {
            nextReportNs = nowNs + REPORT_INTERVAL_NS;
            err.println(step + ": " + Math.min(100, 100 * done / Math.max(1, total)) + " %");
            err.flush();
        }
    }

    /** Runs a replay in a private directory under {@code parent}, and removes that directory. */
    static void replayIn(Path parent, Replay replay) {
        try {
            FileAccess.use(parent, directory -> {
                replayBelow(directory, replay);
                return null;
            });
        } catch (IOException e) {
            throw new UncheckedIOException("cannot use " + parent + ": " + e.getMessage(), e);
        }
    }

    private static void replayBelow(Path parent, Replay replay) {
        Path scratch;
        try {
            scratch = Files.createTempDirectory(parent, "stele-replay-");
        } catch (IOException e) {
            throw new UncheckedIOException("cannot create a directory in " + parent + "; set --work-dir", e);
        }
        try (DiskFileStore files = DiskFileStore.openExisting(scratch);
                PageStore store = PageStore.open(files, new PageStoreContext())) {
            replay.load(store);
        } finally {
            release(scratch.resolve(new PageStoreContext().fileName()));
            delete(scratch);
        }
    }

    private static void delete(Path scratch) {
        try {
            DirectoryTree.delete(scratch);
        } catch (IOException e) {
            throw new UncheckedIOException("cannot delete " + scratch, e);
        }
    }

    /** A deleted file keeps its disk space for as long as it is mapped, which is until a garbage collection. */
    private static void release(Path pages) {
        try {
            Files.write(pages, new byte[0]);
        } catch (IOException e) {
            throw new UncheckedIOException("cannot truncate " + pages, e);
        }
    }

    @Override
    public void close() {
        ended.countDown();
        try {
            Runtime.getRuntime().removeShutdownHook(onSignal);
        } catch (IllegalStateException e) {
            // a signal is ending the process
        }
    }

    private void cancel() {
        isCancelled = true;
        try {
            if (!ended.await(CLEAN_UP_SECONDS_MAX, TimeUnit.SECONDS)) {
                warn("interrupted before the files written so far could be removed");
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
