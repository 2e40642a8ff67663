package io.stele.server.node.snapshot;

import io.stele.server.node.state.NodeIdentity;
import io.stele.server.node.state.StateView;
import io.stele.storage.page.Cursor;
import io.stele.storage.page.PageStoreContext;
import io.stele.storage.page.ReadView;
import io.stele.storage.page.Slice;
import io.stele.transport.snapshot.SnapshotDescriptor;
import io.stele.transport.snapshot.SnapshotHeader;
import io.stele.transport.snapshot.SnapshotWriter;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.MutableDirectBuffer;

/** The current state in Stele's own format. Only one chunk is in memory. */
final class SnapshotStream implements SnapshotContent {
    private enum Part {
        HEADER,
        ENTRIES,
        END,
        DONE
    }

    private final ReadView view;
    private final long estimatedBytes;
    private final SnapshotHeader fileHeader;
    private final SnapshotWriter writer = new SnapshotWriter();
    private final ExpandableArrayBuffer reused = new ExpandableArrayBuffer(2 * PIECE_BYTES);
    private final Slice slice = new Slice();
    private MutableDirectBuffer piece = reused;
    private int pieceLength;
    private int sentLength;
    private Part part = Part.HEADER;
    private Cursor cursor;
    private int treeId = -1;
    private boolean onEntry;

    SnapshotStream(NodeIdentity identity, StateView state) {
        estimatedBytes = state.spaceUsed();
        view = state.pin();
        long entryCount = 0;
        for (int tree = 0; tree < PageStoreContext.TREE_COUNT; tree++) {
            entryCount += view.entryCount(tree);
        }
        fileHeader = new SnapshotHeader(
                identity.clusterId(),
                identity.memberId(),
                state.machine().appliedIndex(),
                state.machine().appliedTerm(),
                state.machine().revision(),
                state.machine().compactRevision(),
                state.machine().keyCount(),
                entryCount,
                state.machine().featureLevel());
    }

    private void makePiece() {
        piece = reused;
        sentLength = 0;
        pieceLength = switch (part) {
            case HEADER -> {
                part = Part.ENTRIES;
                yield writer.header(piece, 0, fileHeader);
            }
            case ENTRIES -> entries();
            case END -> {
                part = Part.DONE;
                yield writer.end(piece, 0);
            }
            case DONE -> throw new IllegalStateException("it is over");
        };
    }

    @Override
    public Slice nextPiece() {
        if (sentLength == pieceLength) {
            makePiece();
        }
        slice.wrap(piece, sentLength, Math.min(PIECE_BYTES, pieceLength - sentLength));
        sentLength += slice.length();
        return slice;
    }

    @Override
    public boolean isDone() {
        return part == Part.DONE && sentLength == pieceLength;
    }

    @Override
    public long remainingBytes() {
        return estimatedBytes - writer.length() + pieceLength - sentLength;
    }

    private int entries() {
        int length = SnapshotDescriptor.CHUNK_HEADER_LENGTH;
        int count = 0;
        while (seekEntry()) {
            int next = SnapshotEntries.length(cursor);
            if (count > 0 && length + next > PIECE_BYTES) {
                break;
            }
            piece = SnapshotEntries.withCapacity(piece, length, next);
            length += SnapshotEntries.put(piece, length, treeId, cursor);
            count++;
            onEntry = cursor.next();
        }
        if (count == 0) {
            return state();
        }
        int bytes = length - SnapshotDescriptor.CHUNK_HEADER_LENGTH;
        return writer.chunk(piece, 0, SnapshotDescriptor.ENTRIES, bytes, count);
    }

    private int state() {
        part = Part.END;
        piece.putBytes(
                SnapshotDescriptor.CHUNK_HEADER_LENGTH, view.userMetadata(), 0, PageStoreContext.USER_METADATA_BYTES);
        return writer.chunk(piece, 0, SnapshotDescriptor.STATE, PageStoreContext.USER_METADATA_BYTES, 0);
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
