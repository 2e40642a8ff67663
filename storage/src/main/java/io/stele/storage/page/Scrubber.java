package io.stele.storage.page;

import static io.stele.storage.page.PageDescriptor.BRANCH_SLOT_BYTES;
import static io.stele.storage.page.PageDescriptor.ENTRY_KEY;
import static io.stele.storage.page.PageDescriptor.LEAF_SLOT_BYTES;
import static io.stele.storage.page.PageDescriptor.TREE_COUNT;

import org.agrona.concurrent.UnsafeBuffer;

/**
 * Verifies every page, overflow run and extent of the current state in bounded steps, on the node thread. Between
 * steps it holds only a key, so it pins nothing and the trees may change.
 */
public final class Scrubber {
    private final PageStore store;
    private final Pages pages;
    private final SearchKey resumeKey = new SearchKey();
    private final Slice value = new Slice();
    private int treeId;
    private long stepBytes;
    private long budgetLeft;

    public Scrubber(PageStore store) {
        this.store = store;
        pages = store.pages();
    }

    /**
     * Verifies {@code budgetBytes} of leaves and runs, at most one leaf and one run more, and the branches above them.
     * Returns true if that completed a pass; the next step begins another. Damage throws a CORRUPT StorageException.
     */
    public boolean step(int budgetBytes) {
        stepBytes = 0;
        budgetLeft = budgetBytes;
        for (; treeId < TREE_COUNT; treeId++) {
            TreeRoot root = store.tree(treeId).root();
            if (root.height > 0 && (budgetLeft <= 0 || !scrub(root.block, root.crc, root.height - 1))) {
                return false;
            }
            resumeKey.set(resumeKey.bytes(), 0, 0);
        }
        treeId = 0;
        return true;
    }

    /** Bytes that the last step verified. */
    public long stepBytes() {
        return stepBytes;
    }

    /** Returns false if the budget ran out within this subtree. */
    private boolean scrub(int block, int crc, int level) {
        pages.scrub(block, crc, treeId, level);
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
                if (level == 1) { // the disk reads the next step's leaves during the pause
                    pages.prefetchChildren(b, p, i, (int) (stepBytes / pages.pageBytes(block)) + 1, treeId);
                }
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
                ValueReference.scrub(pages, b, p, i, value);
                stepBytes += length;
                budgetLeft -= length;
            }
        }
        return true;
    }

    private void resumeAt(UnsafeBuffer b, int entry) {
        resumeKey.set(b, entry + ENTRY_KEY, Page.keyLength(b, entry));
    }
}
