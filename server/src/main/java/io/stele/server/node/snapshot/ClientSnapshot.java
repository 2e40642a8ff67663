package io.stele.server.node.snapshot;

import io.stele.backup.snapshot.SnapshotContent;
import io.stele.server.node.envelope.Responder;
import io.stele.storage.page.Slice;
import io.stele.transport.codec.MessageHeaderEncoder;
import io.stele.transport.codec.SnapshotReplyEncoder;
import org.agrona.ExpandableArrayBuffer;

/** Sends one snapshot to a client, a piece in each reply. */
final class ClientSnapshot {
    final long connectionId;
    final long correlationId;

    /** When the connection last had capacity. */
    long takenNs;

    private final SnapshotContent content;
    private final long revision;
    private final Responder responder;
    private final ExpandableArrayBuffer frame = new ExpandableArrayBuffer(2 * SnapshotContent.PIECE_BYTES);
    private final MessageHeaderEncoder header = new MessageHeaderEncoder();
    private final SnapshotReplyEncoder reply = new SnapshotReplyEncoder();

    ClientSnapshot(
            SnapshotContent content,
            long revision,
            Responder responder,
            long connectionId,
            long correlationId,
            long nowNs) {
        this.content = content;
        this.revision = revision;
        this.responder = responder;
        this.connectionId = connectionId;
        this.correlationId = correlationId;
        takenNs = nowNs;
    }

    /** Produces the next piece and sends it unless it is empty; false after the last one. */
    boolean sendNext(long nowNs) {
        takenNs = nowNs;
        Slice piece = content.nextPiece();
        boolean isLast = content.isDone();
        if (piece.length() > 0) {
            reply.wrapAndApplyHeader(frame, 0, header)
                    .correlationId(correlationId)
                    .revision(revision)
                    .raftTerm(responder.raftTerm())
                    .remainingBytes(isLast ? 0 : Math.max(1, content.remainingBytes()));
            reply.flags().clear().partial(!isLast);
            reply.putData(piece.buffer(), piece.offset(), piece.length());
            responder.send(connectionId, frame, 0, reply.limit());
        }
        return !isLast;
    }

    /** False while the next piece is being read from the disk, for which the client is not to blame. */
    boolean isReady(long nowNs) {
        takenNs = nowNs;
        return content.isReady();
    }

    void close() {
        content.close();
    }
}
