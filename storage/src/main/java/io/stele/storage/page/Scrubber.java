package io.stele.storage.page;

import static io.stele.storage.page.layout.PageDescriptor.BRANCH_SLOT_BYTES;
import static io.stele.storage.page.layout.PageDescriptor.ENTRY_KEY;
import static io.stele.storage.page.layout.PageDescriptor.LEAF_SLOT_BYTES;
import static io.stele.storage.page.layout.PageDescriptor.TREE_COUNT;

import io.stele.storage.page.access.DryRun;
import io.stele.storage.page.access.NotCached;
import io.stele.storage.page.access.Page;
import io.stele.storage.page.access.Pages;
import io.stele.storage.page.access.SearchKey;
import io.stele.storage.page.cursor.ValueReference;
import io.stele.storage.page.io.Fetch;
import io.stele.storage.page.layout.PageDescriptor;
import io.stele.storage.page.layout.Slice;
import io.stele.storage.page.layout.TreeRoot;
import java.util.List;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Verifies every page, overflow run and extent of the current state in bounded steps, on the node thread. Between
 * steps it holds only a key, so it pins nothing and the trees may change. A step that meets uncached blocks
 * has the reader threads read them, and is repeated.
 */
public final class Scrubber {
    private static final int JOINED_BYTES_MAX = 128 * 1024;

    /** How a step treats extents that are neighbours in the file. */
    private enum Joined {
        CACHED,
        /** The reader threads read them, and the step is then repeated. */
        REQUESTED,
        /** Each is read by itself, so that a read error is attributed to the right value. */
        SEPARATE
    }

    private final List<BTree> trees;
    private final Pages pages;
    private final SearchKey resumeKey = new SearchKey();
    private final Slice value = new Slice();
    private final SearchKey stepKey = new SearchKey();
    private final DryRun dryRun;
    private final Fetch fetch = new Fetch();
    private final Runnable walk = this::walk;

    private boolean isPassComplete;
    private int treeId;
    private long stepBytes;
    private long budgetLeft;

    /** The neighbouring extents that were last checked together, in this step. */
    private long joinedStart;

    private long joinedEnd;
    private Joined joinedState;

    public Scrubber(PageStore store) {
        trees = store.trees();
        pages = store.pages();
        dryRun = new DryRun(pages);
    }

    /**
     * Verifies {@code budgetBytes} of leaves and runs, at most one leaf and one run more, and the branches above them.
     * Returns true if that completed a pass; the next step begins another. Damage throws a CORRUPT StorageException.
     */
    public boolean step(int budgetBytes) {
        stepBytes = 0;
        budgetLeft = budgetBytes;
        if (fetch.isWaiting()) {
            return false;
        }
        if (!pages.cache().reads().hasReaders() || fetch.roundCount >= DryRun.ROUNDS_MAX) {
            fetch.roundCount = 0;
            walk();
            return isPassComplete;
        }
        int stepTreeId = treeId;
        stepKey.set(resumeKey.bytes(), 0, resumeKey.length());
        if (dryRun.runAlways(fetch, walk)) {
            return isPassComplete;
        }
        treeId = stepTreeId;
        resumeKey.set(stepKey.bytes(), 0, stepKey.length());
        stepBytes = 0;
        return false;
    }

    /** Whether the last step verified nothing, and its blocks are being read. */
    public boolean isWaiting() {
        return fetch.isWaiting();
    }

    private void walk() {
        isPassComplete = false;
        joinedEnd = 0;
        for (; treeId < TREE_COUNT; treeId++) {
            TreeRoot root = trees.get(treeId).root();
            if (root.height > 0 && (budgetLeft <= 0 || !scrub(root.block, root.crc, root.height - 1))) {
                return;
            }
            resumeKey.set(resumeKey.bytes(), 0, 0);
        }
        treeId = 0;
        isPassComplete = true;
    }

    /** Bytes that the last step verified. */
    public long stepBytes() {
        return stepBytes;
    }

    /** Returns false if the budget ran out within this subtree. */
    private boolean scrub(int block, int crc, int level) {
        try {
            pages.scrub(block, crc, treeId, level);
        } catch (NotCached e) { // go on, so that the step's leaves are read together
            budgetLeft -= level == 0 ? (long) pages.usualBlocks(block, treeId) * pages.blockBytes() : budgetLeft;
            return true;
        }
        stepBytes += pages.pageBytes(block);
        UnsafeBuffer b = pages.buffer(block);
        int p = pages.offset(block);
        if (level == 0) {
            boolean isComplete = scrubRuns(b, p);
            budgetLeft -= pages.pageBytes(block);
            return isComplete;
        }
        for (int i = Page.searchChild(b, p, resumeKey); i < Page.count(b, p); i++) {
            if (budgetLeft <= 0) {
                resumeAt(b, Page.entry(b, p, BRANCH_SLOT_BYTES, i));
                return false;
            }
            if (!scrub(Page.child(b, p, i), Page.childCrc(b, p, i), level - 1)) {
                return false;
            }
        }
        return true;
    }

    private boolean scrubRuns(UnsafeBuffer b, int p) {
        int found = Page.search(b, p, LEAF_SLOT_BYTES, 0, resumeKey);
        for (int i = found < 0 ? ~found : found; i < Page.count(b, p); i++) {
            if (Page.isOverflow(b, p, i)) {
                int entry = Page.entry(b, p, LEAF_SLOT_BYTES, i);
                if (budgetLeft <= 0) {
                    resumeAt(b, entry);
                    return false;
                }
                int length = ValueReference.length(b, p, i);
                if (!(Page.isExtent(b, p, i) && scrubWithNeighbours(b, p, i))
                        && (!pages.residency().isDryRun() || ValueReference.fetch(pages, b, p, i))) {
                    ValueReference.scrub(pages, b, p, i, value);
                }
                stepBytes += length;
                budgetLeft -= length;
            }
        }
        return true;
    }

    /** Asks the kernel about neighbouring extents at once. False if this one must be scrubbed by itself. */
    private boolean scrubWithNeighbours(UnsafeBuffer b, int p, int index) {
        int ref = ValueReference.offset(b, p, index);
        long position = ValueReference.extentPosition(b, ref, pages.blockBytes());
        int length = ValueReference.length(b, p, index);
        if (position < joinedStart || position + length > joinedEnd) {
            int joined = ValueReference.joinedLength(pages, b, p, index, JOINED_BYTES_MAX);
            joinedStart = position;
            joinedEnd = position + joined;
            joinedState = joined > length ? checkJoined(position, joined) : Joined.SEPARATE;
        }
        if (joinedState == Joined.CACHED) {
            pages.cache().onHit();
            pages.readExtent(position, length, b.getInt(ref + PageDescriptor.RUN_CRC), false, value);
        }
        return joinedState != Joined.SEPARATE;
    }

    private Joined checkJoined(long position, int length) {
        if (pages.isCached(position, length)) {
            return Joined.CACHED;
        }
        int block = (int) (position / pages.blockBytes());
        int count = pages.blocksOfExtent(position, length);
        if (!pages.residency().isDryRun() || pages.cache().reads().hasFailure(block, count)) {
            return Joined.SEPARATE;
        }
        pages.cache().reads().request(fetch, block, count);
        assert fetch.isWaiting() : "a step that skips extents must be repeated";
        return Joined.REQUESTED;
    }

    private void resumeAt(UnsafeBuffer b, int entry) {
        resumeKey.set(b, entry + ENTRY_KEY, Page.keyLength(b, entry));
    }
}
