package io.stele.storage.page.checkpoint;

import static io.stele.storage.page.layout.PageDescriptor.BRANCH_SLOT_BYTES;
import static io.stele.storage.page.layout.PageDescriptor.PAGE_CRC;
import static io.stele.storage.page.layout.PageDescriptor.SLOT_CHILD_CRC;

import io.stele.storage.page.access.Page;
import io.stele.storage.page.access.Pages;
import io.stele.storage.page.io.PageFile;
import io.stele.storage.page.layout.MetaPage;
import io.stele.storage.page.layout.TreeRoot;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * A frozen state that is being written as the durable root. Made by {@code PageStore.begin()} on the node thread,
 * {@link #run() run} on any one thread while the node thread continues, then handed to {@code PageStore.complete}.
 *
 * <p>The node thread never writes to a frozen page, but it may copy one while its checksums are being filled in. So a
 * copy may hold a 0 where its original holds a checksum. That is harmless: 0 means unsealed, and a child sealed by an
 * earlier checkpoint has its checksum in the {@code ChecksumTable}. A damaged page is never sealed.
 */
public final class Checkpoint {
    /** Each run of adjacent blocks is a request to the disk, and a WAL sync queues behind all requests of a step. */
    private static final int SHORT_STEP_RUNS = 16;

    public final MetaPage meta;

    private final PageFile file;
    private final Pages pages;
    private final FreeMap freeMap;
    private final DirtyBlocks dirty;
    private volatile double progress;
    private SyncRanges ranges;
    private boolean sealed;
    private boolean published;
    private boolean done;

    public Checkpoint(MetaPage meta, PageFile file, Pages pages, FreeMap freeMap, DirtyBlocks dirty) {
        this.meta = meta;
        this.file = file;
        this.pages = pages;
        this.freeMap = freeMap;
        this.dirty = dirty;
    }

    /**
     * A step of {@link #run}: computes the checksums, makes one range of the file durable, publishes the root, or
     * truncates part of the file's free end. Returns whether there is more to do. The caller should pause between steps
     * if other threads need the disk or the file. Blocks for a short time.
     */
    public boolean step() {
        return step(Integer.MAX_VALUE);
    }

    /** Like {@link #step()}, but syncs fewer scattered pages. That delays a WAL sync less, and takes more flushes. */
    public boolean shortStep() {
        return step(SHORT_STEP_RUNS);
    }

    private boolean step(int runsMax) {
        assert !done;
        if (!sealed) {
            seal();
            return true;
        }
        pages.awaitWrites();
        if (syncRange(runsMax)) {
            return true; // 1. every page that the root refers to
        }
        if (!published) {
            file.write(meta); // 2. the root, over the older of the two
            file.syncRoots();
            published = true;
            progress = 1;
        }
        done = !file.cutRetired(); // 3. truncation, which is safe only now
        return !done;
    }

    /**
     * Blocks for as long as the disk takes. A failure means that the node must stop: it must not be retried.
     *
     * <p>Only changed ranges are synced. Syncing the whole file would also write out and write-protect the pages that
     * the node thread is modifying.
     */
    public void run() {
        boolean more = true;
        while (more) {
            more = step();
        }
    }

    /** Like {@link #run}, with one sync of the whole file. For a store that nothing changes meanwhile. */
    public void runWithOneSync() {
        seal();
        pages.awaitWrites();
        file.syncAll();
        ranges.skipAll();
        run();
    }

    /** The share of its blocks that are synced; 1 once its root is durable. Any thread. */
    public double progress() {
        return progress;
    }

    private boolean syncRange(int runsMax) {
        if (!ranges.next(runsMax)) {
            return false;
        }
        file.sync(ranges.first(), ranges.blockCount());
        progress = ranges.progress();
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

    /** Whether the checkpoint has finished, and its state is durable. */
    public boolean isDone() {
        return done;
    }

    /** Computes a page's checksum after those of its descendants. Visits only unsealed children. */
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
