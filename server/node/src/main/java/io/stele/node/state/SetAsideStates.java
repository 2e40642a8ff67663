package io.stele.node.state;

import io.stele.storage.file.FileStore;
import io.stele.storage.file.StorageException;
import io.stele.storage.file.StoredFile;
import io.stele.storage.page.PageStoreContext;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The page files that snapshots have replaced. A member cannot tell whether its old state was only behind the
 * snapshot, or held writes that the other members have lost, so it keeps up to three files:
 *
 * <ul>
 *   <li>The first and the latest state whose digest differed from the majority's. Only the operator deletes the first.
 *   <li>The latest other state, which was behind or damaged. It is deleted when the next snapshot begins, or when the
 *       disk is full.
 * </ul>
 *
 * <p>The node thread adds files, and the space agent's thread deletes them.
 */
public final class SetAsideStates {
    public static final String PREFIX = "set-aside.";
    public static final String FIRST_DIVERGED = PREFIX + "diverged";
    public static final String LAST_DIVERGED = PREFIX + "diverged-again";
    public static final String REPLACED = PREFIX + "replaced";

    private static final Logger LOG = LoggerFactory.getLogger(SetAsideStates.class);

    /** The old page file has this name until the new one is in place. */
    private static final String OUTGOING = "pages.outgoing";

    private static final String PAGES = new PageStoreContext().fileName();

    private final FileStore files;
    private volatile boolean hasReplaced;
    private volatile boolean isReplacedUnwanted;
    private volatile boolean hasDiverged;
    private volatile long replacedBytes;

    /** Completes or undoes a replacement that a crash has interrupted. */
    public SetAsideStates(FileStore files, boolean isDiverged) {
        this.files = files;
        if (files.exists(OUTGOING) && files.exists(PAGES)) {
            keepOutgoing(isDiverged);
        } else if (files.exists(OUTGOING)) {
            files.rename(OUTGOING, PAGES);
        }
        hasReplaced = files.exists(REPLACED);
        replacedBytes = hasReplaced ? measureReplaced() : 0;
        hasDiverged = findsDiverged();
    }

    /** The present name of the page file that a stopped member will start with. The file may not exist. */
    public static String pageFile(FileStore files) {
        return !files.exists(PAGES) && files.exists(OUTGOING) ? OUTGOING : PAGES;
    }

    /** Whether {@link #pageFile} may return this name. */
    public static boolean isPageFile(String name) {
        return name.equals(PAGES) || name.equals(OUTGOING);
    }

    /** Makes {@code incoming} the page file, and keeps the closed old one if it exists. */
    synchronized void replacePages(String incoming, boolean isDiverged) {
        boolean hasOld = files.exists(PAGES);
        if (hasOld) {
            files.rename(PAGES, OUTGOING);
        }
        files.rename(incoming, PAGES);
        if (hasOld) {
            keepOutgoing(isDiverged);
        }
    }

    /** Keeps the closed page file as a diverged state, if it exists, and leaves none in its place. */
    public void keepDiverged() {
        if (files.exists(PAGES)) {
            LOG.warn("kept the old data as '{}'; delete it once you need nothing from it", keepDiverged(PAGES));
        }
    }

    private void keepOutgoing(boolean isDiverged) {
        if (!isDiverged) {
            files.rename(OUTGOING, REPLACED);
            isReplacedUnwanted = false;
            hasReplaced = true;
            replacedBytes = measureReplaced();
            LOG.info("kept the previous state as '{}', until the next snapshot or until the disk fills", REPLACED);
            return;
        }
        LOG.error(
                "kept the state that differed from the majority's as '{}' in the data directory. It may hold writes"
                        + " that the cluster has lost: read it with 'stele snapshot salvage', and then delete it",
                keepDiverged(OUTGOING));
    }

    /** The member does not need the file, so it must not stop for it. */
    private long measureReplaced() {
        try (StoredFile file = files.open(REPLACED)) {
            return file.length();
        } catch (StorageException e) {
            LOG.warn("cannot tell how much space '{}' takes: {}", REPLACED, e.getMessage());
            return 0;
        }
    }

    /** The space that the next snapshot frees as it begins; any thread. */
    long replacedBytes() {
        return replacedBytes;
    }

    private String keepDiverged(String pageFile) {
        String name = files.exists(FIRST_DIVERGED) ? LAST_DIVERGED : FIRST_DIVERGED;
        files.rename(pageFile, name);
        hasDiverged = true;
        return name;
    }

    /** The next snapshot needs the space, so that a member never needs room for a third ordinary state. */
    void onSnapshotBegun() {
        isReplacedUnwanted = true;
    }

    /** Whether a diverged state waits for the operator; any thread. */
    public boolean hasDiverged() {
        return hasDiverged;
    }

    /**
     * Deletes the state whose space is needed, and notices the files that the operator has deleted. Returns whether it
     * freed space.
     */
    public synchronized boolean reclaim(boolean isDiskShort) {
        if (hasDiverged) {
            hasDiverged = findsDiverged();
        }
        if (replacedBytes > 0 && !files.exists(REPLACED)) {
            replacedBytes = 0;
        }
        if (!hasReplaced || !(isDiskShort || isReplacedUnwanted)) {
            return false;
        }
        hasReplaced = false;
        replacedBytes = 0;
        if (files.exists(REPLACED)) {
            files.delete(REPLACED);
            LOG.info("deleted '{}' to free disk space", REPLACED);
        }
        return true;
    }

    private boolean findsDiverged() {
        return files.exists(FIRST_DIVERGED) || files.exists(LAST_DIVERGED);
    }
}
