package io.stele.node.log;

import io.stele.storage.file.StorageException;
import io.stele.storage.file.WatchedFileStore;
import io.stele.storage.wal.Superblock;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.StampedLock;
import java.util.function.IntSupplier;
import org.agrona.concurrent.NanoClock;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps a member from acknowledging writes into files that were deleted or replaced, and puts those files back.
 *
 * <p>After a loss, the agents sync nothing more. To Raft that is a disk that hangs: the member neither acknowledges an
 * entry nor votes. And since the durable state no longer changes, the copies and the files that kept their names are
 * together what a power failure could have left. The next start recovers from them as usual.
 *
 * <p>The member does not exit, because it may have the last copy, and it can still serve a snapshot.
 */
public final class FileGuard {
    private static final Logger LOG = LoggerFactory.getLogger(FileGuard.class);

    /** Less than an idle space agent sleeps, so that each of its wake-ups checks, and a busy one checks hardly more. */
    private static final long CHECK_INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(250);

    private static final int NAMES_SHOWN_MAX = 3;
    private static final String COPYING = "it is copying them back";

    /**
     * A start after an interrupted restore must see that files are missing. So the WAL's headers come before its
     * segments, the newer segments before the older ones, and the superblock last.
     */
    private static final Comparator<String> RESTORE_ORDER =
            Comparator.<String, Boolean>comparing(Superblock.NAME::equals).thenComparing(Comparator.reverseOrder());

    private final WatchedFileStore files;
    private final boolean mayCreateDirectory;
    private final NanoClock clock;
    /** Each step that syncs holds the read lock. */
    private final StampedLock steps = new StampedLock();

    /** What keeps the lost files from having their names; null while they have them again. */
    private volatile String obstacle = COPYING;

    private long nextCheckNs;
    private boolean hasFailed;

    public FileGuard(WatchedFileStore files, boolean mayCreateDirectory, NanoClock clock, long nowNs) {
        this.files = files;
        this.mayCreateDirectory = mayCreateDirectory;
        this.clock = clock;
        nextCheckNs = nowNs;
    }

    /** Whether files have lost their names since the start; any thread. */
    public boolean isLost() {
        return files.isLost();
    }

    /** Whether some of those files exist only as long as this process runs; any thread. */
    public boolean isUnsaved() {
        return isLost() && obstacle != null;
    }

    /** The event, its consequence and the operator's action; null if no file was lost. Any thread. */
    public String problem() {
        if (!isLost()) {
            return null;
        }
        List<String> names = files.lostNames();
        int shown = Math.min(names.size(), NAMES_SHOWN_MAX);
        String event = "data files were deleted or replaced (" + String.join(", ", names.subList(0, shown))
                + (shown < names.size() ? " and " + (names.size() - shown) + " more" : "")
                + "), so this member takes no writes. ";
        String reason = obstacle;
        return reason == null
                ? event + "It has put them back with all acknowledged writes: stop the program that removed them,"
                        + " and restart the member"
                : event + "Do not stop it, because they exist only in its open files: " + reason
                        + ". 'stelectl snapshot save' can save its data; see SteleDataFilesLost in docs/recovery.md";
    }

    /** Runs a step that may sync, unless files were lost. Returns its work count. */
    public int runUnlessLost(IntSupplier step) {
        long stamp = steps.readLock();
        try {
            return isLost() ? 0 : step.getAsInt();
        } finally {
            steps.unlockRead(stamp);
        }
    }

    /** Space agent: checks the names if that is due. It goes on after a loss, since a cleaner may come again. */
    public void poll() {
        long nowNs = clock.nanoTime();
        if (nowNs - nextCheckNs >= 0) {
            save();
            nextCheckNs = nowNs + CHECK_INTERVAL_NS;
        }
    }

    /** Checks the names, and tries to put back the files that have lost theirs. Slow; any thread but in no step. */
    public synchronized void save() {
        if (!files.check() && !isUnsaved()) {
            return;
        }
        if (!hasFailed) {
            obstacle = COPYING;
            LOG.error("{}", problem());
        }
        steps.unlockWrite(steps.writeLock()); // a sync that began before the loss may still be acknowledged
        try {
            files.restore(mayCreateDirectory, RESTORE_ORDER);
            obstacle = null;
            hasFailed = false;
            LOG.error("{}", problem());
        } catch (StorageException e) {
            obstacle = "it keeps trying to put them back, but " + e.getMessage();
            if (!hasFailed) {
                LOG.error("{}", problem());
            }
            hasFailed = true;
        }
    }

    /** Like {@link #save}, for the last time. */
    public void saveBeforeExit() {
        save();
        if (isUnsaved()) {
            LOG.error(
                    "the member stops without having put back the deleted files {}; recover its data from the other"
                            + " members, a snapshot or a backup",
                    files.lostNames());
        }
    }
}
