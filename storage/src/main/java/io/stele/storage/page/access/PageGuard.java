package io.stele.storage.page.access;

import static io.stele.storage.page.access.ChecksumTable.SECTOR_BYTES;
import static io.stele.storage.page.access.ChecksumTable.SECTOR_SHIFT;
import static io.stele.storage.page.layout.PageDescriptor.BRANCH_SLOT_BYTES;
import static io.stele.storage.page.layout.PageDescriptor.ENTRY_KEY;
import static io.stele.storage.page.layout.PageDescriptor.LEAF_SLOT_BYTES;
import static io.stele.storage.page.layout.PageDescriptor.PAGE_HEADER_BYTES;
import static io.stele.storage.page.layout.PageDescriptor.SLOT_CHILD_CRC;

import io.stele.storage.page.layout.PageChecksum;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Verifies and updates the sector checksums of one page, so that an operation pays only for the bytes it uses. A
 * writer checks a range, changes it, then updates it. Offsets are those of the page's buffer.
 *
 * <p>Every sector that overlaps the header, the slots or the heap has a checksum; sectors within the gap have none. The
 * page's and its children's CRC fields are left out, because a checkpoint fills them in from another thread.
 *
 * <p>In a batch, a guard that has changed its page <em>holds</em> it: further visits continue the first one, and the
 * changed sectors get their checksums when the guard leaves the page, another guard needs them, or the batch ends.
 */
public final class PageGuard {
    private static final int CACHE_LINE_BYTES = 64;
    private static final int PREFETCH_BYTES_MAX = 512;
    private static final int PREFETCH_SLOT_BYTES = 896;

    private final Pages pages;
    private final UnsafeBuffer masked = new UnsafeBuffer(new byte[SECTOR_BYTES]);
    private PageChecksum checksum;
    private UnsafeBuffer b;
    private int p;
    /** What an offset in {@link #b} lacks to be one in the region; not 0 for a leaf that is in a buffer. */
    private int displacement;

    private int block;
    private int stride;
    /** Null if the page was verified as a whole. */
    private UnsafeBuffer sums;
    /** A bit for each of the first 128 sectors that was verified during this visit. */
    private long checkedLow;

    private long checkedHigh;

    /** Likewise for the sectors whose checksums are deferred. */
    private long deferredLow;

    private long deferredHigh;

    /** Whether {@link Pages} will call {@link #release} at the end of the batch. */
    boolean isListed;

    /** The length of the entry verified last, as an estimate for the next one. */
    private int lastEntryBytes;

    /** Keeps the compiler from removing the prefetching loads. */
    @SuppressWarnings("UnusedVariable")
    private int prefetched;

    public PageGuard(Pages pages) {
        this.pages = pages;
    }

    /** Begins one operation's use of a page and verifies its header. Node thread. */
    public PageGuard visit(int newBlock) {
        if (holds(newBlock)) {
            check(p, PAGE_HEADER_BYTES); // a visit of a single entry has left it out
            return this;
        }
        wrap(newBlock);
        if (pages.isRewriting(block)) {
            sums = null;
        } else if (hasSums()) {
            check(p, PAGE_HEADER_BYTES);
        } else {
            pages.checkWhole(block);
            if (pages.table().tryAddSectors(block)) {
                wrap(block).updateAll();
            }
        }
        return this;
    }

    /** Begins the use of single entries of a writable leaf that is not being rewritten. Does not read its header. */
    public PageGuard visitWritableLeaf(int newBlock) {
        if (!holds(newBlock)) {
            point(newBlock);
            stride = LEAF_SLOT_BYTES;
            assert hasSums() : "the writable leaf " + block + " has no checksums";
        }
        return this;
    }

    /** Points at a page without verifying anything. */
    PageGuard wrap(int newBlock) {
        point(newBlock);
        stride = Page.stride(Page.level(b, p));
        return this;
    }

    private void point(int newBlock) {
        release();
        block = newBlock;
        b = pages.buffer(block);
        p = pages.offset(block);
        displacement = pages.offsetInRegion(block) - p;
        checksum = pages.checksum(block);
        sums = pages.table().sectors(block);
        checkedLow = 0;
        checkedHigh = 0;
    }

    boolean holds(int page) {
        return block == page && (deferredLow | deferredHigh) != 0;
    }

    /** Computes the deferred checksums. */
    void release() {
        for (; deferredLow != 0; deferredLow &= deferredLow - 1) {
            store(p + Long.numberOfTrailingZeros(deferredLow) * SECTOR_BYTES);
        }
        for (; deferredHigh != 0; deferredHigh &= deferredHigh - 1) {
            store(p + (Long.SIZE + Long.numberOfTrailingZeros(deferredHigh)) * SECTOR_BYTES);
        }
    }

    boolean hasSums() {
        return sums != null && sums.getInt(sumOffset(p)) != 0;
    }

    /** Verifies the whole page, so that this visit needs no further checks. The page must not change during it. */
    public void checkWhole() {
        release();
        pages.checkWhole(block);
        sums = null;
    }

    void checkAll() {
        check(p, PAGE_HEADER_BYTES);
        checkSlots(0, Page.count(b, p));
        check(Page.heap(b, p), heapBytes());
    }

    public void checkSlots(int from, int to) {
        check(Page.slot(p, stride, from), (to - from) * stride);
    }

    /** Verifies a slot and its key. A damaged length fails in the first sectors, before it is relied on. */
    public void checkKey(int index) {
        if (sums != null) {
            checkSlots(index, index + 1);
            int entry = Page.entry(b, p, stride, index);
            check(entry, ENTRY_KEY + Page.keyLength(b, entry));
        }
    }

    /** Verifies a slot, its key and its value. */
    public void checkEntry(int index) {
        if (sums != null) {
            checkSlots(index, index + 1);
            int entry = Page.entry(b, p, stride, index);
            lastEntryBytes = Page.entryBytes(b, entry);
            check(entry, lastEntryBytes);
        }
    }

    /** Loads the header and the first slots of the page to be visited, which a binary search would miss in turn. */
    public void prefetchSlots(UnsafeBuffer buffer, int page) {
        int sum = 0;
        for (int at = 0, end = Math.min(PREFETCH_SLOT_BYTES, pages.blockBytes()); at < end; at += CACHE_LINE_BYTES) {
            sum += buffer.getByte(page + at);
        }
        prefetched = sum;
    }

    /**
     * Loads an entry's sectors and their checksums. These loads do not depend on each other, so the processor waits
     * for memory once, and not once for the key, the checksums and each further cache line.
     */
    void prefetch(int entry) {
        if (sums == null || holds(block)) {
            return;
        }
        int pageEnd = p + Page.blockCount(b, p) * pages.blockBytes(); // the next block may be unreadable
        int end = Math.min(entry + Math.min(lastEntryBytes, PREFETCH_BYTES_MAX), pageEnd - 1);
        if (entry > end) {
            return; // a damaged slot
        }
        int sum = sums.getInt(sumOffset(entry));
        for (int at = entry & -SECTOR_BYTES; at <= (end | (SECTOR_BYTES - 1)); at += CACHE_LINE_BYTES) {
            sum += b.getByte(at);
        }
        prefetched = sum;
    }

    public void check(int offset, int length) {
        if (sums == null || length == 0) {
            return;
        }
        for (int at = offset & -SECTOR_BYTES; at < offset + length; at += SECTOR_BYTES) {
            if (markChecked((at - p) >>> SECTOR_SHIFT) && !matches(at) && !pages.isRewriting(block)) {
                pages.releaseGuards(block);
                if (!matches(at)) {
                    throw pages.changed(block);
                }
            }
        }
    }

    private boolean matches(int at) {
        return sums.getInt(sumOffset(at)) == compute(at);
    }

    /** Defers nothing: {@link #hasSums} and the readers of frozen states rely on the result. */
    void updateAll() {
        store(p, PAGE_HEADER_BYTES + Page.count(b, p) * stride);
        store(Page.heap(b, p), heapBytes());
    }

    public void updateSlots(int from, int to) {
        update(Page.slot(p, stride, from), (to - from) * stride);
    }

    public void updateHeaderAndSlots(int from, int to) {
        if (Page.slot(0, stride, from) >= SECTOR_BYTES) {
            update(p, PAGE_HEADER_BYTES);
        }
        updateSlots(from, to);
    }

    public void update(int offset, int length) {
        if (sums == null || length == 0) {
            return;
        }
        for (int at = offset & -SECTOR_BYTES; at < offset + length; at += SECTOR_BYTES) {
            int sector = (at - p) >>> SECTOR_SHIFT;
            if (sector < 2 * Long.SIZE && pages.tryDefer(this)) {
                markChecked(sector);
                deferredLow |= sector < Long.SIZE ? 1L << sector : 0;
                deferredHigh |= sector < Long.SIZE ? 0 : 1L << sector;
            } else {
                store(at);
            }
        }
    }

    private void store(int offset, int length) {
        for (int at = offset & -SECTOR_BYTES; sums != null && at < offset + length; at += SECTOR_BYTES) {
            store(at);
        }
    }

    private void store(int at) {
        sums.putInt(sumOffset(at), compute(at));
    }

    /** Gives this page's checksums to a copy that differs in its header only, and points at the copy. */
    void copyTo(int copy) {
        UnsafeBuffer source = hasSums() && !pages.isRewriting(block) ? sums : null;
        int sourceOffset = sumOffset(p);
        wrap(copy);
        if (source == null) {
            updateAll();
        } else {
            sums.putBytes(sumOffset(p), source, sourceOffset, sumBytes(pages.pageBytes(copy)));
            store(p);
        }
    }

    private int heapBytes() {
        return p + pages.pageBytes(block) - Page.heap(b, p);
    }

    /** Returns false if the sector was marked before. */
    private boolean markChecked(int sector) {
        long bit = 1L << sector;
        long before = 0;
        if (sector < Long.SIZE) {
            before = checkedLow;
            checkedLow |= bit;
        } else if (sector < 2 * Long.SIZE) {
            before = checkedHigh;
            checkedHigh |= bit;
        }
        return (before & bit) == 0;
    }

    private int compute(int at) {
        int skipped = at == p ? Integer.BYTES : 0;
        return stride == BRANCH_SLOT_BYTES && at < Page.slot(p, stride, Page.count(b, p))
                ? computeInBranch(at, skipped)
                : checksum.of(b, at + skipped, SECTOR_BYTES - skipped);
    }

    private int computeInBranch(int at, int skipped) {
        masked.putBytes(0, b, at, SECTOR_BYTES);
        int firstField = Page.slot(p, BRANCH_SLOT_BYTES, 0) + SLOT_CHILD_CRC - at;
        int index = Math.max(0, (BRANCH_SLOT_BYTES - 1 - firstField) / BRANCH_SLOT_BYTES);
        int count = Page.count(b, p);
        for (; index < count && firstField + index * BRANCH_SLOT_BYTES < SECTOR_BYTES; index++) {
            masked.putInt(firstField + index * BRANCH_SLOT_BYTES, 0);
        }
        return checksum.of(masked, skipped, SECTOR_BYTES - skipped);
    }

    private int sumOffset(int offset) {
        return sumBytes(offset + displacement);
    }

    private static int sumBytes(int length) {
        return (length >>> SECTOR_SHIFT) * Integer.BYTES;
    }
}
