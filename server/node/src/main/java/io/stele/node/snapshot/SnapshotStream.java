package io.stele.node.snapshot;

import io.stele.backup.snapshot.SnapshotChunk;
import io.stele.backup.snapshot.SnapshotContent;
import io.stele.node.log.NodeIdentity;
import io.stele.node.state.StateView;
import io.stele.protocol.snapshot.SnapshotWriter;
import io.stele.storage.page.layout.Slice;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.MutableDirectBuffer;

/** The current state in Stele's own format. Only one chunk is in memory. */
public final class SnapshotStream implements SnapshotContent {
    private enum Part {
        HEADER,
        CHUNKS,
        END,
        DONE
    }

    private final PinnedState pinned;
    private final long estimatedBytes;
    private final SnapshotWriter writer = new SnapshotWriter();
    private final ExpandableArrayBuffer reused = new ExpandableArrayBuffer(2 * PIECE_BYTES);
    private final Slice slice = new Slice();
    private MutableDirectBuffer piece = reused;
    private int pieceLength;
    private int sentLength;
    private Part part = Part.HEADER;

    SnapshotStream(NodeIdentity identity, StateView state) {
        this(new PinnedState(identity, state), state.spaceUsed());
    }

    public SnapshotStream(PinnedState pinned, long estimatedBytes) {
        this.pinned = pinned;
        this.estimatedBytes = estimatedBytes;
    }

    private void makePiece() {
        piece = reused;
        sentLength = 0;
        pieceLength = switch (part) {
            case HEADER -> {
                part = Part.CHUNKS;
                yield writer.header(piece, 0, pinned.header());
            }
            case CHUNKS -> chunk();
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
    public boolean isReady() {
        return part != Part.CHUNKS || sentLength < pieceLength || pinned.isReady(PIECE_BYTES);
    }

    @Override
    public boolean isDone() {
        return part == Part.DONE && sentLength == pieceLength;
    }

    @Override
    public long remainingBytes() {
        return estimatedBytes - writer.length() + pieceLength - sentLength;
    }

    private int chunk() {
        SnapshotChunk chunk = pinned.next(reused, PIECE_BYTES);
        piece = chunk.buffer();
        if (chunk.isLast()) {
            part = Part.END;
        }
        return chunk.seal(writer);
    }

    @Override
    public void close() {
        pinned.close();
    }
}
