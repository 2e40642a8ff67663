package io.stele.backup.agent;

import io.stele.backup.Point;
import io.stele.backup.snapshot.SnapshotChunk;
import io.stele.protocol.snapshot.SnapshotHeader;
import java.util.List;
import org.agrona.MutableDirectBuffer;

/**
 * The node, as the {@link BackupAgent} sees it. The methods that read its state run on the node's thread, through a
 * {@link NodeCall}, and return null if the member has no state that may be backed up.
 */
public interface BackupSource {
    /**
     * The entries after the requested index, up to {@code lastIndex}, behind room for a chunk's header.
     *
     * @param end where the segment ends
     */
    record LogChunk(MutableDirectBuffer buffer, int limit, long lastIndex, Point end) {}

    /** The state that a snapshot is being read from. Its snapshot is not much longer than {@code storeBytes}. */
    record Pinned(SnapshotHeader header, Point point, long storeBytes) {}

    /** For the calls that the node serves at once. */
    NodeCall logCall();

    /** For the calls that the node serves within its background budget. */
    NodeCall snapshotCall();

    /** Likewise, for {@link #chargeVerification}. */
    NodeCall verifyCall();

    BackupProgress progress();

    /** The node's state, and its relation to the end of each series. The node then seeks a {@link Confirmation}. */
    NodeView view(List<Point> tips);

    /**
     * Copies entries after an index; also null if the WAL has released them.
     *
     * @param isSegmentFull whether to end the segment before {@code wantedEnd}, at the next mark
     */
    LogChunk readLog(long afterIndex, Point wantedEnd, boolean isSegmentFull, MutableDirectBuffer reused);

    /** Pins the current state, unless one at or after {@code earliestIndex} is still pinned from the start. */
    Pinned beginSnapshot(long earliestIndex);

    /** The next chunk of the pinned state; also null if it had to be released. */
    SnapshotChunk readSnapshot(MutableDirectBuffer reused);

    /** Charges a step of the verification, which ran on the agent's thread, to the background budget. */
    Void chargeVerification(long stepNs);

    /** Releases the pinned state. */
    void unpin();
}
