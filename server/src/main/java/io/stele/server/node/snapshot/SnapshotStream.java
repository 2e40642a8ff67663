package io.stele.server.node.snapshot;

import io.stele.server.node.envelope.Responder;
import io.stele.server.node.state.NodeIdentity;
import io.stele.server.node.state.StateView;
import io.stele.storage.page.Cursor;
import io.stele.storage.page.PageStoreContext;
import io.stele.storage.page.ReadView;
import io.stele.transport.codec.MessageHeaderEncoder;
import io.stele.transport.codec.SnapshotReplyEncoder;
import io.stele.transport.snapshot.SnapshotDescriptor;
import io.stele.transport.snapshot.SnapshotHeader;
import io.stele.transport.snapshot.SnapshotWriter;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.MutableDirectBuffer;

/**
 * Streams one snapshot to a client. The state is pinned at the request and read piece by piece as the connection has
 * capacity, so only one piece is in memory.
 */
final class SnapshotStream {
    /** Bytes of a reply, and of a piece unless a single entry is longer. */
    private static final int PIECE_BYTES = 64 * 1024;

    private enum Part {
        HEADER,
        ENTRIES,
        END,
        DONE
    }

    final long connectionId;
    final long correlationId;

    /** When the connection took a piece last. */
    long takenNs;

    private final Responder responder;
    private final ReadView view;
    private final long revision;
    private final long estimatedBytes;
    private final SnapshotHeader fileHeader;
    private final SnapshotWriter writer = new SnapshotWriter();
    private final ExpandableArrayBuffer reused = new ExpandableArrayBuffer(2 * PIECE_BYTES);
    private final ExpandableArrayBuffer frame = new ExpandableArrayBuffer(2 * PIECE_BYTES);
    private final MessageHeaderEncoder header = new MessageHeaderEncoder();
    private final SnapshotReplyEncoder reply = new SnapshotReplyEncoder();
    private MutableDirectBuffer piece = reused;
    private int pieceLength;
    private int sentLength;
    private Part part = Part.HEADER;
    private Cursor cursor;
    private int treeId = -1;
    private boolean onEntry;

    SnapshotStream(
            NodeIdentity identity,
            StateView state,
            Responder responder,
            long connectionId,
            long correlationId,
            long nowNs) {
        this.responder = responder;
        this.connectionId = connectionId;
        this.correlationId = correlationId;
        takenNs = nowNs;
        revision = state.machine().revision();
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
                revision,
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

    /** Sends the next reply; false after the last one. */
    boolean sendNext(long nowNs) {
        takenNs = nowNs;
        if (sentLength == pieceLength) {
            makePiece();
        }
        int offset = sentLength;
        int length = Math.min(PIECE_BYTES, pieceLength - offset);
        sentLength += length;
        boolean isLast = part == Part.DONE && sentLength == pieceLength;
        long remaining = isLast ? 0 : Math.max(1, estimatedBytes - writer.length() + pieceLength - sentLength);
        reply.wrapAndApplyHeader(frame, 0, header)
                .correlationId(correlationId)
                .revision(revision)
                .raftTerm(responder.raftTerm())
                .remainingBytes(remaining);
        reply.flags().clear().partial(!isLast);
        reply.putData(piece, offset, length);
        responder.send(connectionId, frame, 0, reply.limit());
        return !isLast;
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

    void close() {
        view.close();
    }
}
