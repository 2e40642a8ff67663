package io.stele.storage.page.cursor;

import static io.stele.storage.page.layout.PageDescriptor.EXTENT_SUMMARY;
import static io.stele.storage.page.layout.PageDescriptor.EXTENT_UNIT;
import static io.stele.storage.page.layout.PageDescriptor.FLAG_EXTENT;
import static io.stele.storage.page.layout.PageDescriptor.FLAG_OVERFLOW;
import static io.stele.storage.page.layout.PageDescriptor.LEAF_SLOT_BYTES;
import static io.stele.storage.page.layout.PageDescriptor.OFFSET_MASK;
import static io.stele.storage.page.layout.PageDescriptor.RUN_BLOCK;
import static io.stele.storage.page.layout.PageDescriptor.RUN_CRC;
import static io.stele.storage.page.layout.PageDescriptor.RUN_EPOCH;
import static io.stele.storage.page.layout.PageDescriptor.RUN_LENGTH;
import static io.stele.storage.page.layout.PageDescriptor.UNITS_PER_BLOCK;

import io.stele.storage.page.access.NotCached;
import io.stele.storage.page.access.Page;
import io.stele.storage.page.access.Pages;
import io.stele.storage.page.layout.Slice;
import org.agrona.concurrent.UnsafeBuffer;

/** The value of a verified leaf entry: in the leaf itself, or in the overflow run or extent that it refers to. */
public final class ValueReference {
    private ValueReference() {}

    /** The offset of the entry's value, or of its reference. */
    public static int offset(UnsafeBuffer b, int p, int index) {
        return Page.value(b, Page.entry(b, p, LEAF_SLOT_BYTES, index));
    }

    /** The value's length, wherever it is. */
    public static int length(UnsafeBuffer b, int p, int index) {
        int word = Page.word(b, p, LEAF_SLOT_BYTES, index);
        int entry = p + (word & OFFSET_MASK);
        return (word & FLAG_OVERFLOW) != 0 ? b.getInt(Page.value(b, entry) + RUN_LENGTH) : Page.valueLength(b, entry);
    }

    public static long extentPosition(UnsafeBuffer b, int ref, int blockBytes) {
        long unit = (long) b.getInt(ref + RUN_BLOCK) * UNITS_PER_BLOCK + b.getByte(ref + EXTENT_UNIT);
        return unit * (blockBytes / UNITS_PER_BLOCK);
    }

    /** The length of an extent with those that follow it in the leaf and in its region, up to a limit. */
    public static int joinedLength(Pages pages, UnsafeBuffer b, int p, int index, int lengthMax) {
        long start = extentPosition(b, offset(b, p, index), pages.blockBytes());
        long limit = start + Math.min(lengthMax, pages.regionBytes() - start % pages.regionBytes());
        long end = start + length(b, p, index);
        for (int i = index + 1, count = Page.count(b, p); i < count; i++) {
            if (Page.isExtent(b, p, i)) {
                int ref = offset(b, p, i);
                long next = extentPosition(b, ref, pages.blockBytes());
                long nextEnd = next + b.getInt(ref + RUN_LENGTH);
                if (next < end || next - end >= pages.blockBytes() || nextEnd > limit) {
                    break;
                }
                end = nextEnd;
            }
        }
        return (int) (end - start);
    }

    public static void pointAtExtent(UnsafeBuffer b, int ref, long position, int blockBytes, long epoch) {
        b.putInt(ref + RUN_BLOCK, (int) (position / blockBytes));
        b.putByte(ref + EXTENT_UNIT, (byte) (position % blockBytes / (blockBytes / UNITS_PER_BLOCK)));
        b.putLong(ref + RUN_EPOCH, epoch);
    }

    /** Points at the value, verified. */
    public static Slice read(Pages pages, UnsafeBuffer b, int p, int index, Slice into) {
        int word = Page.word(b, p, LEAF_SLOT_BYTES, index);
        int entry = p + (word & OFFSET_MASK);
        int ref = Page.value(b, entry);
        if ((word & FLAG_OVERFLOW) == 0) {
            return into.wrap(b, ref, Page.valueLength(b, entry));
        }
        if (pages.residency().isDryRun() && !fetch(pages, b, p, index)) {
            throw NotCached.INSTANCE;
        }
        int length = b.getInt(ref + RUN_LENGTH);
        int crc = b.getInt(ref + RUN_CRC);
        pages.onRead(length / 1024);
        if ((word & FLAG_EXTENT) != 0) {
            return pages.readExtent(extentPosition(b, ref, pages.blockBytes()), length, crc, false, into);
        }
        int block = b.getInt(ref + RUN_BLOCK);
        pages.checkRun(block, length, crc);
        return into.wrap(pages.runBuffer(block, length), pages.offset(block), length);
    }

    /** Points at the value's summary, without reading the value; false if it has none. */
    public static boolean readSummary(UnsafeBuffer b, int p, int index, Slice into) {
        int entry = Page.entry(b, p, LEAF_SLOT_BYTES, index);
        boolean exists = Page.isExtent(b, p, index) && Page.valueLength(b, entry) > EXTENT_SUMMARY;
        if (exists) {
            into.wrap(b, Page.value(b, entry) + EXTENT_SUMMARY, Page.valueLength(b, entry) - EXTENT_SUMMARY);
        }
        return exists;
    }

    /** Verifies a value outside its leaf that may have left the page cache, so that a read error counts as damage. */
    public static void scrub(Pages pages, UnsafeBuffer b, int p, int index, Slice scratch) {
        int ref = offset(b, p, index);
        int length = b.getInt(ref + RUN_LENGTH);
        int crc = b.getInt(ref + RUN_CRC);
        if (Page.isExtent(b, p, index)) {
            pages.readExtent(extentPosition(b, ref, pages.blockBytes()), length, crc, true, scratch);
        } else {
            pages.verifyRun(b.getInt(ref + RUN_BLOCK), length, crc);
        }
    }

    /** In a dry run: whether the value is cached; if not, requests it. */
    public static boolean fetch(Pages pages, UnsafeBuffer b, int p, int index) {
        if (!Page.isOverflow(b, p, index)) {
            return true;
        }
        int ref = offset(b, p, index);
        boolean isExtent = Page.isExtent(b, p, index);
        long position = isExtent
                ? extentPosition(b, ref, pages.blockBytes())
                : (long) b.getInt(ref + RUN_BLOCK) * pages.blockBytes();
        return pages.fetchValue(position, b.getInt(ref + RUN_LENGTH), isExtent);
    }
}
