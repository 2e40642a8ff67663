package io.stele.node.state;

import io.stele.storage.file.BallastedFileStore;

/**
 * Watches the free disk space, so that writes are rejected with a clear error before an append fails. Deletes,
 * compactions and reads continue, and writes resume automatically when there is space again.
 *
 * <p>If another process fills the disk between two measurements, the ballast provides space for the writes in flight.
 * The node then rejects writes until it has recreated the ballast.
 *
 * <p>{@link #measure} runs on the space agent's thread; the node thread reads its flags.
 */
public final class SpaceGuard {
    /** Files that are deleted for space before any write is refused. */
    public interface Reclaimable {
        /** Returns whether it freed space. */
        boolean reclaim(boolean isDiskShort);
    }

    private final BallastedFileStore files;
    private final long reserveBytes;
    private final boolean hasBallast;
    private final SpaceListener listener;
    private final Reclaimable reclaimable;
    private volatile boolean exhausted;
    private volatile boolean isSegmentRefused;
    private volatile boolean isNearReserve;
    private volatile long freeBytes;
    private volatile long dataFreeBytes;
    private volatile long indexBytes;
    private boolean reported;

    /** {@code reserveBytes} must stay free, for the WAL and the next checkpoint of requests that are still accepted. */
    public SpaceGuard(
            BallastedFileStore files,
            long reserveBytes,
            boolean hasBallast,
            SpaceListener listener,
            Reclaimable reclaimable) {
        this.reclaimable = reclaimable;
        this.files = files;
        this.reserveBytes = reserveBytes;
        this.hasBallast = hasBallast;
        this.listener = listener;
        // On a slow disk, a checkpoint can decide how much WAL to keep before the space agent has measured.
        freeBytes = files.freeBytes();
        dataFreeBytes = files.dataFreeBytes();
    }

    /** As last measured; any thread. */
    public long freeBytes() {
        return freeBytes;
    }

    /** Likewise on the volume of the page file alone. */
    public long dataFreeBytes() {
        return dataFreeBytes;
    }

    /** One small write can copy many pages of label indexes, so their size adds to the reserve, up to doubling it. */
    public void indexBytes(long bytes) {
        long added = Math.min(bytes, reserveBytes);
        if (added != indexBytes) {
            indexBytes = added;
        }
    }

    /** The free space below which the disk counts as full. */
    public long reservedBytes() {
        return reserveBytes + indexBytes;
    }

    /** A volume can report free bytes and still refuse a WAL segment. */
    void segmentRefused(boolean value) {
        isSegmentRefused = value;
    }

    public boolean isExhausted() {
        return exhausted || isSegmentRefused || files.isDropped();
    }

    /** Whether the disk is full, or within another reserve of that. */
    public boolean isLow() {
        return isExhausted() || isNearReserve;
    }

    /** Whether releasing this many bytes would help significantly. */
    public boolean isSignificant(long heldBytes) {
        return heldBytes > reserveBytes / 4;
    }

    /** Whether the disk is full and releasing {@code heldBytes} would help significantly. */
    public boolean misses(long heldBytes) {
        return isExhausted() && isSignificant(heldBytes);
    }

    /** Measures the free space and recreates the ballast if possible; returns whether the disk-full state changed. */
    boolean measure() {
        if (hasBallast) {
            files.acquire();
        }
        freeBytes = files.freeBytes();
        dataFreeBytes = files.dataFreeBytes();
        if (reclaimable.reclaim(files.isDropped() || freeBytes - indexBytes < 2 * reserveBytes)) {
            return measure();
        }
        // Hysteresis: free space varies by a WAL segment with each checkpoint.
        exhausted = freeBytes - indexBytes < (exhausted ? reserveBytes + reserveBytes / 2 : reserveBytes);
        isNearReserve = freeBytes - indexBytes < 2 * reserveBytes;
        boolean now = isExhausted();
        if (now == reported) {
            return false;
        }
        reported = now;
        listener.onChange(now, freeBytes);
        return true;
    }
}
