package io.stele.storage.page;

import static io.stele.storage.page.layout.PageDescriptor.BRANCH_SLOT_BYTES;
import static io.stele.storage.page.layout.PageDescriptor.ENTRY_KEY;
import static io.stele.storage.page.layout.PageDescriptor.LEAF_SLOT_BYTES;
import static io.stele.storage.page.layout.PageDescriptor.TREE_COUNT;

import io.stele.storage.page.access.DryRun;
import io.stele.storage.page.access.Page;
import io.stele.storage.page.access.Pages;
import io.stele.storage.page.access.SearchKey;
import io.stele.storage.page.cursor.TreePath;
import io.stele.storage.page.io.Fetch;
import io.stele.storage.page.layout.MetaPage;
import io.stele.storage.page.space.BlockMap;
import java.util.List;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Reclaims space in small steps between the node's other work. A pass goes through all trees in key order, packing
 * sparse leaves ({@link LeafPacker}) and moving what lies beyond where the file could end ({@link Relocator}).
 * Checkpoints then free the old blocks and truncate the file.
 *
 * <p>A pass starts when much has been removed since the last one, or when the file could lose enough. Each group of
 * leaves is finished within a step, so the trees are consistent between steps.
 */
final class Reclaimer {
    /** A pass starts when a 16th of what the pages hold has been removed since the last. */
    private static final int REMOVED_SHARE = 16;

    /** Under writes, a pass that changed nothing is repeated once a 64th of the store has been freed. */
    private static final int RETRY_SHARE = 64;

    private final BlockSupply supply;
    private final List<BTree> trees;
    private final BlockMap map;
    private final SpaceAccounts accounts;
    private final Pages pages;
    private final ShrinkTarget target;
    private final LeafPacker packer;
    private final Relocator relocator;
    private final SearchKey resumeKey = new SearchKey();
    private final DryRun dryRun;
    private final Fetch fetch = new Fetch();

    private boolean isRunning;
    private int treeId;
    private long changed;
    /** {@link PageStore#spaceReleased} after a pass that changed nothing, or -1. */
    private long releasedAtIdlePass = -1;

    private long removedBytes;

    Reclaimer(
            TreeParts parts,
            List<BTree> trees,
            BlockMap map,
            ValueSpace values,
            SpaceAccounts accounts,
            ShrinkTarget target,
            MetaPage meta) {
        this.trees = trees;
        this.map = map;
        this.accounts = accounts;
        supply = parts.supply();
        this.target = target;
        pages = parts.pages();
        dryRun = new DryRun(pages);
        packer = new LeafPacker(parts);
        relocator = new Relocator(parts, map, values, meta.regionBytes);
        removedBytes = meta.removedBytes;
    }

    void noteRemoved(int bytes) {
        removedBytes += bytes;
    }

    /** Bytes removed since the last packing pass. Persisted with the root. */
    long removedBytes() {
        return removedBytes;
    }

    /** Visits about {@code pageBudget} pages and returns how many; 0 when there is nothing to do now. */
    int step(int pageBudget) {
        int done = 0;
        while (done < pageBudget && (isRunning || begin())) {
            if (trees.get(treeId).root().height == 0) {
                nextTree();
                continue;
            }
            if (relocator.isWaiting() || (dryRun.isCold() && !dryRun.run(fetch, this::lookUpGroup))) {
                break;
            }
            int pagesSeen;
            try {
                pagesSeen = group(trees.get(treeId), pageBudget - done);
            } finally {
                pages.finishRewrites();
            }
            if (pagesSeen == 0) {
                break; // no free blocks: retry after the next checkpoint
            }
            done += pagesSeen;
        }
        return done;
    }

    private boolean begin() {
        boolean isSparse = removedBytes * REMOVED_SHARE > (long) map.liveCount() * pages.blockBytes();
        if (!isSparse && !(mayHaveFreeSpace() && target.isFileTooLong())) {
            return false;
        }
        if (isSparse) { // otherwise removals accumulate until they are worth a pass
            removedBytes = 0;
        }
        isRunning = true;
        changed = 0;
        treeId = 0;
        resumeKey.set(resumeKey.bytes(), 0, 0);
        relocator.begin(target);
        return true;
    }

    private boolean mayHaveFreeSpace() {
        long neededBytes = Math.min(accounts.expectedGrowth(), accounts.usedBytes() / RETRY_SHARE);
        return releasedAtIdlePass < 0 || accounts.releasedBytes() - releasedAtIdlePass > neededBytes;
    }

    private void nextTree() {
        resumeKey.set(resumeKey.bytes(), 0, 0);
        if (++treeId == TREE_COUNT) {
            isRunning = false;
            releasedAtIdlePass = changed == 0 && relocator.isAimingAt(target) ? accounts.releasedBytes() : -1;
        }
    }

    private void lookUpGroup() {
        TreePath path = trees.get(treeId).path();
        path.begin();
        path.descend(resumeKey);
        packer.gather(path, treeId);
    }

    /**
     * Processes one group of neighbouring leaves; returns the pages read, or 0 if there is no free space to work in.
     */
    private int group(BTree tree, int budget) {
        TreePath path = tree.path();
        path.begin();
        path.descend(resumeKey);
        path.checkBranches();
        int pageBlocks = Math.max(tree.writer().pageBytes() / pages.blockBytes(), path.longestBlocks());
        if (!supply.canReserve(LeafPacker.GROUP_MAX + 2 * path.height(), pageBlocks)) {
            return 0;
        }
        int count = packer.gather(path, treeId);
        boolean isLast = !advance(path, count);
        int seen = count + 1;
        if (count > 1 && packer.pack(tree, count)) {
            changed += count;
            seen += count;
        } else {
            int moved = relocate(tree, count, budget);
            seen += moved;
            isLast &= moved < budget;
        }
        if (isLast) {
            nextTree();
        }
        return seen;
    }

    /** Advances the pass past the group; false if nothing follows. */
    private boolean advance(TreePath path, int count) {
        for (int depth = path.leaf() - 1; depth >= 0; depth--) {
            int next = path.indexes[depth] + (depth == path.leaf() - 1 ? count : 1);
            if (next < path.count(depth)) {
                UnsafeBuffer b = path.buffers[depth];
                int entry = Page.entry(b, path.offsets[depth], BRANCH_SLOT_BYTES, next);
                resumeKey.set(b, entry + ENTRY_KEY, Page.keyLength(b, entry));
                return true;
            }
        }
        return false;
    }

    /** Returns the pages moved. Where that uses up the budget, the pass resumes at the leaf that it has reached. */
    private int relocate(BTree tree, int count, int budget) {
        TreePath path = tree.path();
        int leaf = path.leaf();
        int moved = 0;
        int first = leaf == 0 ? 0 : path.indexes[leaf - 1];
        for (int i = 0; i < count && moved < budget; i++) {
            if (i > 0) {
                path.indexes[leaf - 1] = first + i;
                path.enterChild(leaf - 1);
            }
            moved += relocator.move(tree, budget - moved);
            if (moved >= budget && path.count(leaf) > 0) {
                path.guard(leaf).checkKey(0);
                int entry = Page.entry(path.buffers[leaf], path.offsets[leaf], LEAF_SLOT_BYTES, 0);
                resumeKey.set(path.buffers[leaf], entry + ENTRY_KEY, Page.keyLength(path.buffers[leaf], entry));
            }
        }
        changed += moved;
        return moved;
    }
}
