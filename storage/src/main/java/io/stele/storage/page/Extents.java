package io.stele.storage.page;

import static io.stele.storage.page.layout.PageDescriptor.RUN_BLOCK;
import static io.stele.storage.page.layout.PageDescriptor.RUN_EPOCH;
import static io.stele.storage.page.layout.PageDescriptor.RUN_LENGTH;

import io.stele.storage.file.StorageException;
import io.stele.storage.page.access.Page;
import io.stele.storage.page.access.Pages;
import io.stele.storage.page.cursor.ValueReference;
import io.stele.storage.page.io.PageFile;
import io.stele.storage.page.io.ValueWriter;
import io.stele.storage.page.io.WriteQueue;
import io.stele.storage.page.layout.SplitValue;
import org.agrona.concurrent.UnsafeBuffer;

/** Places, writes and frees the values that lie outside their leaves. Node thread. */
final class Extents {
    private final Pages pages;
    private final ValueSpace values;
    private final FileSpace space;
    private final BlockSupply supply;
    private final WrittenBlocks written;
    private final Epochs epochs;
    private final ValueWriter writer;
    private final ValueConverter converter;
    private final SharedExtents shared;
    private final int lengthMax;

    private boolean isInUse;

    Extents(
            Pages pages,
            ValueSpace values,
            FileSpace space,
            BlockSupply supply,
            WrittenBlocks written,
            Epochs epochs,
            PageFile file,
            int lengthMax) {
        this.pages = pages;
        this.values = values;
        this.space = space;
        this.supply = supply;
        this.written = written;
        this.epochs = epochs;
        this.lengthMax = lengthMax;
        writer = new ValueWriter(file, new WriteQueue(file), values::isFree, lengthMax);
        shared = new SharedExtents(file, pages, writer, values.grace());
        converter = new ValueConverter(space, this::find, file.meta().hasUnconvertedValues);
        isInUse = file.meta().hasExtents;
    }

    ValueWriter writer() {
        return writer;
    }

    SharedExtents shared() {
        return shared;
    }

    ValueConverter converter() {
        return converter;
    }

    boolean isInUse() {
        return isInUse;
    }

    /** A longer value would leave too much of its region unused, and takes an overflow run. */
    int lengthMax() {
        return lengthMax;
    }

    void useFor(BTree tree) {
        converter.tree(tree);
        if (!isInUse && tree.entryCount() > 0) {
            converter.restart();
        }
        isInUse = true;
    }

    /**
     * A place for an extent; the file grows if necessary. -1 if the disk is too full for another region: the value then
     * goes into the pages, and is converted later.
     */
    long find(int length) {
        long position = values.findHole(length);
        while (position < 0 && !space.isOnlyRemovals()) {
            position = findRegion(0, Integer.MAX_VALUE);
            if (position < 0 && !supply.tryGrow()) {
                break;
            }
        }
        if (position < 0) {
            converter.restart();
        }
        return position;
    }

    /** The position of the lowest free region in {@code [from, to)}, or -1. */
    long findRegion(int from, int to) {
        return values.findRegion(from, to, space.putHeadroom());
    }

    /** Takes a place that was just found, and writes a value to it. A failure leaves the place free. */
    void write(long position, SplitValue value) {
        int length = value.length();
        epochs.noteAllocation();
        if (written.isReclaiming()) {
            shared.onMoved();
        }
        values.take(position, length, space);
        try {
            writer.write(position, value);
        } catch (StorageException e) {
            discard(position, length);
            throw e;
        }
        written.onExtent(position, length);
    }

    /** Frees an extent that was just written, and that no leaf refers to. */
    void discard(long position, int length) {
        values.free(position, length, epochs.current());
    }

    /** Frees the space that an entry's value has outside its leaf, if it has any. */
    void freeValue(UnsafeBuffer b, int p, int index) {
        if (!Page.isOverflow(b, p, index)) {
            return;
        }
        int ref = ValueReference.offset(b, p, index);
        int length = b.getInt(ref + RUN_LENGTH);
        long bornEpoch = b.getLong(ref + RUN_EPOCH);
        if (Page.isExtent(b, p, index)) {
            values.free(ValueReference.extentPosition(b, ref, pages.blockBytes()), length, bornEpoch);
        } else {
            supply.free(b.getInt(ref + RUN_BLOCK), pages.blocksFor(length), bornEpoch);
        }
    }
}
