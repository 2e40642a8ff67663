package io.stele.storage.page;

import static io.stele.storage.page.PageDescriptor.BRANCH_SLOT_BYTES;
import static io.stele.storage.page.PageDescriptor.PAGE_CRC;
import static io.stele.storage.page.PageDescriptor.SLOT_CHILD_CRC;

import org.agrona.concurrent.UnsafeBuffer;

/**
 * A frozen state on its way to become the durable root. Made by {@link PageStore#begin()} on the node thread,
 * {@link #run() run} on any one thread while the node thread goes on, then handed to {@link PageStore#complete}.
 *
 * <p>The node thread never writes to a frozen page, but it may copy one while its checksums are being filled in. So a
 * copy may hold a 0 where its original holds a checksum. That is harmless: 0 says "ask the child", and a child sealed
 * by an earlier checkpoint has its checksum in the {@link ChecksumTable}. A damaged page is never sealed.
 */
public final class Checkpoint {
    final MetaPage meta;

    private final PageFile file;
    private final Pages pages;
    private final FreeMap freeMap;
    private final DirtyBlocks dirty;
    private volatile double progress;
    /** See {@link DirtyBlocks#ranges}. */
    private int[] ranges;

    private int nextRange;
    private boolean sealed;
    private boolean published;
    private boolean done;

    Checkpoint(MetaPage meta, PageFile file, Pages pages, FreeMap freeMap, DirtyBlocks dirty) {
        this.meta = meta;
        this.file = file;
        this.pages = pages;
        this.freeMap = freeMap;
        this.dirty = dirty;
    }

    /**
     * A step of {@link #run}: computes the checksums, makes one range of the file durable, publishes the root, or cuts
     * a piece off the file's empty end. Returns whether there is more to do; whoever calls it should rest between steps
     * where others need the disk, or the file. Blocks for a short time.
     */
    public boolean step() {
        assert !done;
        if (!sealed) {
            seal();
            return true;
        }
        if (syncRange()) {
            return true; // 1. all that the root will point to
        }
        if (!published) {
            file.write(meta); // 2. the root, over the one before the last
            file.syncRoots();
            published = true;
            progress = 1;
        }
        done = !file.cutRetired(); // 3. only now may the file lose its empty end
        return !done;
    }

    /**
     * Blocks for as long as the disk takes. A failure means that the node must stop: nothing may be retried.
     *
     * <p>Only what has changed is forced, and never the whole file: that would write out, and write-protect, the pages
     * which the node's thread is working on.
     */
    public void run() {
        boolean more = true;
        while (more) {
            more = step();
        }
    }

    /** The share of its syncs that are done; 1 once its root is durable. Any thread. */
    public double progress() {
        return progress;
    }

    private boolean syncRange() {
        if (nextRange == ranges.length) {
            return false;
        }
        file.sync(ranges[nextRange], ranges[nextRange + 1]);
        nextRange += 2;
        progress = nextRange / (ranges.length + 2.0);
        return true;
    }

    private void seal() {
        for (TreeRoot tree : meta.trees) {
            if (tree.height > 0 && tree.crc == 0) {
                tree.crc = seal(tree.block, tree.height - 1);
            }
        }
        freeMap.write(pages, meta);
        ranges = dirty.ranges((int) meta.fileBlocks);
        sealed = true;
    }

    /** The frozen state's stamp, epoch and so on are durable. */
    public boolean isDone() {
        return done;
    }

    /** Checksum of a page after all below it have theirs. Only unsealed children are visited. */
    private int seal(int block, int level) {
        UnsafeBuffer b = pages.buffer(block);
        int p = pages.offset(block);
        int known = pages.table().pageCrc(block);
        if (known != 0) {
            return known;
        }
        if (level > 0) {
            pages.checkWhole(block);
            for (int i = 0, count = Page.count(b, p); i < count; i++) {
                if (Page.childCrc(b, p, i) == 0) {
                    int crc = seal(Page.child(b, p, i), level - 1);
                    b.putInt(Page.slot(p, BRANCH_SLOT_BYTES, i) + SLOT_CHILD_CRC, crc);
                } else if (!pages.isPlausibleCrc(Page.child(b, p, i), Page.childCrc(b, p, i))) {
                    throw pages.changed(block);
                }
            }
        }
        int crc = pages.checksumOf(block);
        pages.checkWhole(block); // afterwards, so that the checksum is known to be of undamaged bytes
        b.putInt(p + PAGE_CRC, crc);
        pages.table().pageCrc(block, crc);
        return crc;
    }
}
