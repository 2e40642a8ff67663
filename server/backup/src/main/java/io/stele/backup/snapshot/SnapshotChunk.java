package io.stele.backup.snapshot;

import io.stele.protocol.snapshot.SnapshotDescriptor;
import io.stele.protocol.snapshot.SnapshotWriter;
import org.agrona.MutableDirectBuffer;

/** The content of a snapshot's chunk, behind room for its header. */
public record SnapshotChunk(MutableDirectBuffer buffer, int type, int contentLength, int entryCount) {
    public boolean isLast() {
        return type == SnapshotDescriptor.STATE;
    }

    /** Adds the header, on any thread; returns the length of the whole chunk. */
    public int seal(SnapshotWriter writer) {
        return writer.chunk(buffer, 0, type, contentLength, entryCount);
    }
}
