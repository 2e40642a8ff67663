package io.stele.node.snapshot;

import io.stele.backup.snapshot.SnapshotChunk;
import io.stele.backup.snapshot.SnapshotEntries;
import io.stele.machine.MachineView;
import io.stele.node.log.NodeIdentity;
import io.stele.node.state.StateView;
import io.stele.protocol.snapshot.SnapshotDescriptor;
import io.stele.protocol.snapshot.SnapshotHeader;
import io.stele.storage.page.PageStoreContext;
import io.stele.storage.page.ReadView;
import io.stele.storage.page.cursor.Cursor;
import org.agrona.MutableDirectBuffer;

/** Pins the current state and reads it as the chunks of a snapshot file. Used by the node's thread. */
public final class PinnedState implements AutoCloseable {
    private final ReadView view;
    private final SnapshotHeader header;
    private Cursor cursor;
    private int treeId = -1;
    private boolean onEntry;

    public PinnedState(NodeIdentity identity, StateView state) {
        this(identity, state.machine(), state.pin());
    }

    public PinnedState(NodeIdentity identity, MachineView machine, ReadView view) {
        this.view = view;
        long entryCount = 0;
        for (int tree = 0; tree < PageStoreContext.TREE_COUNT; tree++) {
            entryCount += view.entryCount(tree);
        }
        header = new SnapshotHeader(
                identity.clusterId(),
                identity.memberId(),
                machine.appliedIndex(),
                machine.appliedTerm(),
                machine.revision(),
                machine.compactRevision(),
                machine.keyCount(),
                entryCount,
                machine.featureLevel());
    }

    public SnapshotHeader header() {
        return header;
    }

    /** Whether a chunk of this length can be read without waiting for the disk. If not, ask again later. */
    public boolean isReady(int length) {
        return onEntry ? view.isReadyToScan(treeId, cursor, length) : view.isReadyToScan(treeId + 1, null, length);
    }

    /**
     * Reads the next chunk, of at most {@code lengthMax} bytes unless a single entry is longer.
     *
     * @param reused an expandable buffer, which holds the chunk unless that is very long
     */
    public SnapshotChunk next(MutableDirectBuffer reused, int lengthMax) {
        MutableDirectBuffer buffer = reused;
        int length = SnapshotDescriptor.CHUNK_HEADER_LENGTH;
        int count = 0;
        while (seekEntry()) {
            int next = SnapshotEntries.length(cursor);
            if (count > 0 && length + next > lengthMax) {
                break;
            }
            buffer = SnapshotEntries.withCapacity(buffer, length, next);
            length += SnapshotEntries.put(buffer, length, treeId, cursor);
            count++;
            onEntry = cursor.next();
        }
        if (count == 0) {
            buffer.putBytes(length, view.userMetadata(), 0, PageStoreContext.USER_METADATA_BYTES);
            return new SnapshotChunk(buffer, SnapshotDescriptor.STATE, PageStoreContext.USER_METADATA_BYTES, 0);
        }
        return new SnapshotChunk(
                buffer, SnapshotDescriptor.ENTRIES, length - SnapshotDescriptor.CHUNK_HEADER_LENGTH, count);
    }

    /** Moves on to the next tree as long as there is no entry; false when there are no more. */
    private boolean seekEntry() {
        while (!onEntry && treeId < PageStoreContext.TREE_COUNT - 1) {
            cursor = view.scan(++treeId);
            onEntry = cursor.first();
        }
        return onEntry;
    }

    @Override
    public void close() {
        view.close();
    }
}
