package io.stele.backup.snapshot;

import io.stele.storage.page.layout.Slice;

/** The bytes of a snapshot file, produced from a pinned state in steps that are short enough for the node thread. */
public interface SnapshotContent extends AutoCloseable {
    int PIECE_BYTES = 64 * 1024;

    /** The next bytes, at most {@link #PIECE_BYTES} and possibly none. They are valid until the next call. */
    Slice nextPiece();

    /** Whether {@link #nextPiece} can run without waiting for the disk. If not, ask again in a later duty cycle. */
    default boolean isReady() {
        return true;
    }

    boolean isDone();

    /** May be an estimate. */
    long remainingBytes();

    /** Releases the pinned state. */
    @Override
    void close();
}
