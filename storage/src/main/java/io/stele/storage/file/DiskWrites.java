package io.stele.storage.file;

import java.util.concurrent.atomic.AtomicLongArray;

/**
 * Bytes written to the disk, by cause; any thread. A block counts whole, and once for each sync that writes it, so the
 * sum is close to the device's own counter.
 */
public final class DiskWrites {
    /** Why bytes are written. */
    public enum Cause {
        /** Log records and the second copy of their headers. */
        WAL,
        /** Values that are stored outside the trees. */
        VALUES,
        /** Tree pages with their small values, free maps and roots. */
        TREE_PAGES,
        /** Pages and values that are moved to shrink the file or to convert its format. */
        RELOCATION,
        /** Zeros that reserve space. */
        PREALLOCATION
    }

    private final AtomicLongArray bytes = new AtomicLongArray(Cause.values().length);

    @SuppressWarnings("EnumOrdinal") // an index into this object's own array
    public void add(Cause cause, long count) {
        bytes.addAndGet(cause.ordinal(), count);
    }

    @SuppressWarnings("EnumOrdinal")
    public long bytes(Cause cause) {
        return bytes.get(cause.ordinal());
    }
}
