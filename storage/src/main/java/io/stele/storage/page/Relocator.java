package io.stele.storage.page;

import static io.stele.storage.page.layout.PageDescriptor.RUN_BLOCK;
import static io.stele.storage.page.layout.PageDescriptor.RUN_EPOCH;
import static io.stele.storage.page.layout.PageDescriptor.RUN_LENGTH;

import io.stele.storage.page.access.DryRun;
import io.stele.storage.page.access.Page;
import io.stele.storage.page.access.Pages;
import io.stele.storage.page.cursor.TreePath;
import io.stele.storage.page.cursor.ValueReference;
import io.stele.storage.page.io.Fetch;
import io.stele.storage.page.layout.Slice;
import io.stele.storage.page.layout.SplitValue;
import io.stele.storage.page.space.BlockMap;
import org.agrona.concurrent.UnsafeBuffer;

/** Moves pages, overflow runs and extents from beyond the {@link ShrinkTarget} to lower places. */
final class Relocator {
    private final Epochs epochs;
    private final BlockSupply supply;
    private final Extents extents;
    private final Pages pages;
    private final BlockMap map;
    private final ValueSpace values;
    private final int regionBytes;
    private final Slice value = new Slice();
    private final SplitValue moved = new SplitValue();
    private final DryRun dryRun;
    private final Fetch fetch = new Fetch();

    private int pageEnd;
    private int firstSpareRegion;
    private int valueEndRegion;

    Relocator(TreeParts parts, BlockMap map, ValueSpace values, int regionBytes) {
        epochs = parts.epochs();
        supply = parts.supply();
        extents = parts.extents();
        this.regionBytes = regionBytes;
        pages = parts.pages();
        dryRun = new DryRun(pages);
        this.map = map;
        this.values = values;
    }

    /** Fixes the boundaries for one pass. */
    void begin(ShrinkTarget target) {
        pageEnd = target.pageEnd();
        firstSpareRegion = target.firstSpareRegion(pageEnd);
        valueEndRegion = target.valueEndRegion(pageEnd);
        values.moveMapsBelow(pageEnd);
    }

    /** Whether the boundaries are still those of {@link #begin}. */
    boolean isAimingAt(ShrinkTarget target) {
        return pageEnd == target.pageEnd() && valueEndRegion == target.valueEndRegion(pageEnd);
    }

    /** Moves the pages of the tree's path and about {@code budget} pages' worth of its leaf's values; how many. */
    int move(BTree tree, int budget) {
        TreePath path = tree.path();
        int leaf = path.leaf();
        int moved = 0;
        path.visit(leaf).checkSlots(0, path.count(leaf));
        for (int depth = 0; depth <= leaf; depth++) {
            if (mayMove(path.blocks[depth], Page.blockCount(path.buffers[depth], path.offsets[depth]))) {
                movePage(tree, depth);
                moved++;
            }
        }
        for (int i = 0; i < path.count(leaf) && moved < budget; i++) {
            if (Page.isOverflow(path.buffers[leaf], path.offsets[leaf], i)) {
                moved += moveValue(tree, i, budget);
            }
        }
        return moved;
    }

    private boolean mayMove(int block, int blockCount) {
        if (block + blockCount <= pageEnd) {
            return false;
        }
        int to = map.find(blockCount);
        return to >= 0 && to + blockCount <= pageEnd;
    }

    private void movePage(BTree tree, int depth) {
        TreeWriter writer = tree.writer();
        int old = tree.path().blocks[depth];
        makeWritable(tree, depth);
        if (tree.path().blocks[depth] == old) {
            writer.replace(depth, writer.copyOf(old));
        }
    }

    private void makeWritable(BTree tree, int depth) {
        for (int d = 0; d <= depth; d++) {
            tree.writer().makeWritable(d);
        }
        epochs.noteMutation();
    }

    /** A value that has to be read first uses up the budget, so that the pass returns to its leaf. */
    private int moveValue(BTree tree, int index, int budget) {
        TreePath path = tree.path();
        int leaf = path.leaf();
        path.guard(leaf).checkEntry(index);
        if (destination(path.buffers[leaf], path.offsets[leaf], index) < 0
                || !supply.canReserve(path.height() + 1, path.longestBlocks())) {
            return 0;
        }
        if (dryRun.isCold() && !dryRun.run(fetch, () -> fetchValues(path, index))) {
            return budget;
        }
        makeWritable(tree, leaf);
        UnsafeBuffer b = path.buffers[leaf];
        int p = path.offsets[leaf];
        long position = destination(b, p, index); // the path may have taken the place
        if (position >= 0) {
            pages.beginRewrite(path.blocks[leaf]);
            if (Page.isExtent(b, p, index)) {
                moveExtent(b, p, index, position);
            } else {
                moveRun(b, p, index);
            }
        }
        return 1 + ValueReference.length(b, p, index) / tree.writer().pageBytes();
    }

    /** Whether the next value to move is being read. */
    boolean isWaiting() {
        return fetch.isWaiting();
    }

    private void fetchValues(TreePath path, int from) {
        int leaf = path.leaf();
        for (int i = from; i < path.count(leaf) && (i == from || (dryRun.hasMissed() && !dryRun.isFull())); i++) {
            path.guard(leaf).checkEntry(i);
            UnsafeBuffer b = path.buffers[leaf];
            if (Page.isOverflow(b, path.offsets[leaf], i) && destination(b, path.offsets[leaf], i) >= 0) {
                ValueReference.fetch(pages, b, path.offsets[leaf], i);
            }
        }
    }

    /** The position to which a value outside its leaf should move, or -1. */
    private long destination(UnsafeBuffer b, int p, int index) {
        int ref = ValueReference.offset(b, p, index);
        int length = b.getInt(ref + RUN_LENGTH);
        if (!Page.isExtent(b, p, index)) {
            int blockCount = pages.blocksFor(length);
            return mayMove(b.getInt(ref + RUN_BLOCK), blockCount)
                    ? (long) map.find(blockCount) * pages.blockBytes()
                    : -1;
        }
        // Any lower region will do: where the holes are too small, the values need more regions than planned.
        int region = (int) (ValueReference.extentPosition(b, ref, pages.blockBytes()) / regionBytes);
        if (region < valueEndRegion) {
            return -1;
        }
        long hole = values.findHole(length);
        boolean isLower = hole >= 0 && hole / regionBytes < region;
        long free = extents.findRegion(firstSpareRegion, isLower ? (int) (hole / regionBytes) : region);
        return free < 0 && isLower ? hole : free;
    }

    private void moveExtent(UnsafeBuffer b, int p, int index, long position) {
        ValueReference.read(pages, b, p, index, value);
        extents.write(position, moved.wrap(value.buffer(), value.offset(), value.length()));
        extents.freeValue(b, p, index);
        ValueReference.pointAtExtent(
                b, ValueReference.offset(b, p, index), position, pages.blockBytes(), epochs.current());
    }

    private void moveRun(UnsafeBuffer b, int p, int index) {
        ValueReference.read(pages, b, p, index, value);
        int to = supply.allocate(pages.blocksFor(value.length()));
        pages.writeRun(to, value.buffer(), value.offset(), value.length());
        extents.freeValue(b, p, index);
        int ref = ValueReference.offset(b, p, index);
        b.putInt(ref + RUN_BLOCK, to);
        b.putLong(ref + RUN_EPOCH, epochs.current());
    }
}
