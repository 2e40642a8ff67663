package io.stele.storage.page.cursor;

import static io.stele.storage.file.StoredFile.DIRECT_ALIGNMENT;

import io.stele.storage.page.access.Pages;
import io.stele.storage.page.io.Fetch;
import io.stele.storage.page.io.PageFile;
import io.stele.storage.page.layout.Slice;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.agrona.BitUtil;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Extents of a frozen state that a reader thread copies into one buffer. Adjacent extents form a range, which takes one
 * read. A long range that is not cached bypasses the page cache: that is cheaper, and evicts nothing that clients use.
 */
final class ExtentBatch {
    private static final int BYTES_MAX = 512 * 1024;

    /** A long range fills at least an eighth of a batch. */
    private static final int LONG_RANGES_MAX = 8;

    private static final class Range {
        private long start;
        private long end;
        private int offset;
        private boolean isDirect;

        Range(long start) {
            this.start = start;
        }

        int length() {
            return (int) (end - start);
        }
    }

    private final Pages pages;
    private final int bytesMax;
    private final List<Range> ranges = new ArrayList<>();
    private final Fetch fetch = new Fetch(this::returnBufferIfUnused);
    private int bytes;
    private UnsafeBuffer buffer;
    private boolean isReleased;

    /** The range of the last extent that was found. A scan asks for them in order. */
    private int current;

    ExtentBatch(Pages pages) {
        this.pages = pages;
        bytesMax = bytesMax(pages);
    }

    static int bytesMax(Pages pages) {
        return Math.min(BYTES_MAX, pages.regionBytes() / 4);
    }

    /** Returns false, and adds nothing, if the extent does not fit. */
    boolean tryAdd(long position, int length) {
        pages.blocksOfExtent(position, length);
        Range last = ranges.isEmpty() ? null : ranges.get(ranges.size() - 1);
        boolean joins = last != null && position >= last.end && position - last.end < pages.blockBytes();
        int growth = joins ? (int) (position - last.end) + length : length;
        if (bytes + growth > bytesMax) {
            return false;
        }
        if (!joins) {
            last = new Range(position);
            ranges.add(last);
        }
        last.end = position + length;
        bytes += growth;
        return true;
    }

    /** Queues the copy, if a buffer is free. No extent may be added afterwards. */
    void start() {
        if (ranges.isEmpty()) {
            return;
        }
        pages.awaitValues();
        int offset = 0;
        for (Range range : ranges) {
            range.isDirect = range.length() >= bytesMax / LONG_RANGES_MAX && !pages.isCached(range.end - 1, 1);
            if (range.isDirect) {
                range.start &= -DIRECT_ALIGNMENT;
                range.end = BitUtil.align(range.end, DIRECT_ALIGNMENT);
                offset = BitUtil.align(offset, DIRECT_ALIGNMENT);
            }
            range.offset = offset;
            offset += range.length();
        }
        int padding = LONG_RANGES_MAX * 3 * DIRECT_ALIGNMENT; // before a direct range, and at both its ends
        buffer = pages.cache().scanBuffers().take(bytesMax + padding);
        if (buffer != null) {
            ByteBuffer target = buffer.byteBuffer().duplicate();
            pages.cache().reads().submit(fetch, file -> copy(file, target));
        }
    }

    /** On a reader thread. */
    private boolean copy(PageFile file, ByteBuffer target) {
        for (Range range : ranges.subList(1, ranges.size())) {
            if (!range.isDirect) {
                file.prefetchAt(range.start, range.length()); // so that scattered reads overlap
            }
        }
        for (Range range : ranges) {
            target.limit(range.offset + range.length()).position(range.offset);
            if (!(range.isDirect ? file.loadDirect(range.start, target) : file.load(range.start, target))) {
                return false;
            }
        }
        return true;
    }

    boolean isWaiting() {
        return fetch.isWaiting();
    }

    /** Points at the unverified copy of an extent; false if there is none, also after a failed read. */
    boolean find(long position, int length, Slice into) {
        for (int i = current; fetch.isComplete && !fetch.isWaiting() && i < ranges.size(); i++) {
            Range range = ranges.get(i);
            if (position >= range.start && position + length <= range.end) {
                current = i;
                into.wrap(buffer, range.offset + (int) (position - range.start), length);
                return true;
            }
        }
        return false;
    }

    /** Ends its use. A reader thread may still be writing to the buffer. */
    void release() {
        isReleased = true;
        returnBufferIfUnused();
    }

    private void returnBufferIfUnused() {
        if (isReleased && buffer != null && !fetch.isWaiting()) {
            pages.cache().scanBuffers().give(buffer);
        }
    }
}
