package io.stele.node.snapshot;

import io.stele.backup.snapshot.SnapshotContent;
import io.stele.machine.kv.ReplyEncoder;
import io.stele.machine.kv.SlicedRead;
import io.stele.node.log.NodeIdentity;
import io.stele.node.state.StateView;
import io.stele.storage.page.io.Fetch;
import io.stele.storage.page.layout.Slice;

/** A snapshot as a long reply to a client, a piece in each slice. */
public final class ClientSnapshot implements SlicedRead {
    private final SnapshotContent content;
    private final long revision;
    private final long correlationId;
    private final Runnable onClose;

    /** {@code content} has pinned the state at {@code revision}. */
    public ClientSnapshot(SnapshotContent content, long revision, long correlationId, Runnable onClose) {
        this.content = content;
        this.revision = revision;
        this.correlationId = correlationId;
        this.onClose = onClose;
    }

    /** Pins the current state as a snapshot in Stele's own format. */
    public static SnapshotContent ownFormat(NodeIdentity identity, StateView state) {
        return new SnapshotStream(identity, state);
    }

    @Override
    public boolean next(ReplyEncoder reply, int bytes) {
        Slice piece = content.nextPiece();
        boolean isLast = content.isDone();
        if (piece.length() > 0) {
            reply.snapshot(correlationId, revision, isLast ? 0 : Math.max(1, content.remainingBytes()), piece);
        }
        return !isLast;
    }

    /** The content reads ahead by itself, and does not use {@code fetch}. */
    @Override
    public boolean fetch(Fetch fetch, int bytes) {
        return content.isReady();
    }

    @Override
    public boolean pinsPages() {
        return true;
    }

    @Override
    public boolean isDone() {
        return content.isDone();
    }

    @Override
    public void close() {
        content.close();
        onClose.run();
    }
}
