package io.stele.server.node.request;

import io.stele.server.node.log.ReplicatedLog;
import io.stele.server.node.state.StateView;
import org.agrona.DirectBuffer;

/**
 * What may still be proposed on a full disk. What adds data may not. Removals may, they are what makes room: but a
 * removal writes before it frees, so that those on their way must find room in the log and in the pages to be had.
 *
 * <p>How much a removal writes is estimated: a few pages copied at each place where it begins, little for each key. A
 * wrong guess costs a stop for want of space.
 */
final class DiskFullAdmission {
    private static final long BYTES_PER_REQUEST = 192 * 1024;

    /** Two versions and a tombstone in the history, a lease, but for keys longer than most. */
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
        long keys = state.machine().removalCount(request, offset, length);
        if (keys < 0 || !log.canAppend(length + ReplicatedLog.ENTRY_OVERHEAD_BYTES)) {
            return false;
        }
        if (state.machine().appliedIndex() >= newerFrom) {
            // All that was let through before the newer ones has been applied.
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
