package io.stele.storage.page;

import io.stele.storage.page.io.PageFile;
import io.stele.storage.page.space.GracePeriods;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.MutableDirectBuffer;

/**
 * Extents that the node hands to another thread, each with the range of a buffer that it belongs in. Their bytes stay
 * where they are until the loan is closed, even if they are removed or moved. No freed extent is reused meanwhile, so
 * a loan must never wait for a client. One thread at a time.
 */
public final class ExtentLoan implements AutoCloseable {
    private static final int OFFSET = ExtentPlace.ENCODED_LENGTH;
    private static final int LENGTH = OFFSET + Integer.BYTES;
    private static final int STRIDE = LENGTH + Integer.BYTES;

    private final SharedExtents extents;
    private final PageFile file;
    private final GracePeriods grace;
    private final ExpandableArrayBuffer parts = new ExpandableArrayBuffer(32 * STRIDE);
    private GracePeriods.Reader reader;
    private int count;

    ExtentLoan(SharedExtents extents, PageFile file, GracePeriods grace) {
        this.extents = extents;
        this.file = file;
        this.grace = grace;
    }

    /** Adds the last {@code length} bytes of an extent that {@link SharedExtents#canLend}. Node thread. */
    public void add(ExtentPlace place, int length, int offset) {
        int at = count++ * STRIDE;
        place.encode(parts, at);
        parts.putInt(at + OFFSET, offset);
        parts.putInt(at + LENGTH, length);
    }

    /** Node thread, before the store changes again. A loan that has not begun holds nothing, and needs no closing. */
    public ExtentLoan begin() {
        reader = grace.enterOnce();
        return this;
    }

    public int count() {
        return count;
    }

    public int offset(int index) {
        return parts.getInt(index * STRIDE + OFFSET);
    }

    public int length(int index) {
        return parts.getInt(index * STRIDE + LENGTH);
    }

    /**
     * Copies the extents to their offsets after {@code base}, and verifies them. Returns false if the store is closed,
     * or if one is damaged, which {@link SharedExtents#poll} then throws. A wait for the disk turns the store cold.
     */
    public boolean copyTo(MutableDirectBuffer target, int base) {
        assert reader.isInside() : "the loan is closed";
        if (!extents.beginCopy()) {
            return false;
        }
        try {
            long blockingReads = file.blockingReads();
            boolean isIntact = copyAll(target, base);
            if (file.blockingReads() != blockingReads) {
                extents.onWaited();
            }
            return isIntact;
        } finally {
            extents.endCopy();
        }
    }

    private boolean copyAll(MutableDirectBuffer target, int base) {
        ExtentVerifier verifier = new ExtentVerifier(extents, file);
        ExtentPlace place = new ExtentPlace();
        for (int i = 0; i < count; i++) {
            if (!verifier.copy(place.decode(parts, i * STRIDE), length(i), target, base + offset(i))) {
                return false;
            }
        }
        return true;
    }

    @Override
    public void close() {
        reader.leave();
    }
}
