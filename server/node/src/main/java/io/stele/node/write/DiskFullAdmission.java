package io.stele.node.write;

import io.stele.node.log.ReplicatedLog;
import io.stele.node.state.StateView;
import org.agrona.DirectBuffer;

/**
 * Admission control on a full disk. Requests that add data are rejected. Removals are admitted because they free space,
 * but a removal writes before it frees, so those in flight must fit into the WAL and the obtainable pages.
 *
 * <p>A removal's writes are estimated: a few copied pages wherever it starts, and a little for each key. If the
 * estimate is too low, the member stops with a full disk.
 */
final class DiskFullAdmission {
    private static final long BYTES_PER_REQUEST = 192 * 1024;

    /** Covers two versions, a tombstone and a lease attachment, except for unusually long keys. */
    private static final long BYTES_PER_KEY = 1024;

    private final ReplicatedLog log;
    private final StateView state;
    private long olderBytes;
    private long newerBytes;
    private long newerFrom;

    DiskFullAdmission(ReplicatedLog log, StateView state) {
        this.log = log;
        this.state = state;
    }

    boolean allows(DirectBuffer request, int offset, int length) {
        long keys = state.machine().checks().removalCount(request, offset, length);
        if (keys < 0 || !log.canAppend(length + ReplicatedLog.ENTRY_OVERHEAD_BYTES)) {
            return false;
        }
        if (state.machine().appliedIndex() >= newerFrom) {
            // Everything admitted before the newer batch has been applied.
            olderBytes = newerBytes;
            newerBytes = 0;
            newerFrom = log.status().lastIndex() + 1;
        }
        long bytes = keys == 0 ? length : BYTES_PER_REQUEST + keys * BYTES_PER_KEY + length;
        bytes += state.machine().indexes().removalBytes(request, offset, length, keys);
        if (olderBytes + newerBytes + bytes > state.spaceObtainable()) {
            return false;
        }
        newerBytes += bytes;
        return true;
    }
}
