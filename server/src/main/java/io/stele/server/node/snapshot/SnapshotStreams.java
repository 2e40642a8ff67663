package io.stele.server.node.snapshot;

import io.stele.backup.snapshot.SnapshotContent;
import io.stele.server.node.envelope.Responder;
import io.stele.server.node.state.NodeIdentity;
import io.stele.server.node.state.StateView;
import io.stele.transport.ApiError;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * The snapshots that are being streamed to clients. Each keeps freed space from being reused, so their number is
 * limited, and one that its client stops reading is aborted.
 */
public final class SnapshotStreams {
    private static final int STREAMS_MAX = 4;
    private static final long GIVE_UP_NS = TimeUnit.SECONDS.toNanos(60);

    /** A connection with more unsent bytes than this gets no further piece. */
    private static final int QUEUED_BYTES_MAX = 512 * 1024;

    private final NodeIdentity identity;
    private final StateView state;
    private final Responder responder;
    private final List<ClientSnapshot> streams = new ArrayList<>();

    public SnapshotStreams(NodeIdentity identity, StateView state, Responder responder) {
        this.identity = identity;
        this.state = state;
        this.responder = responder;
    }

    /** Starts a snapshot in Stele's own format. */
    public void start(long connectionId, long correlationId, long nowNs) {
        start(() -> new SnapshotStream(identity, state), connectionId, correlationId, nowNs);
    }

    /** {@code content} pins the current state, unless there are too many snapshots already. */
    public void start(Supplier<SnapshotContent> content, long connectionId, long correlationId, long nowNs) {
        if (streams.size() >= STREAMS_MAX) {
            responder.sendError(connectionId, correlationId, ApiError.TOO_MANY_REQUESTS);
        } else {
            long revision = state.machine().revision();
            streams.add(new ClientSnapshot(content.get(), revision, responder, connectionId, correlationId, nowNs));
        }
    }

    /** One piece for each connection that has room. */
    public int doWork(long nowNs) {
        int workCount = 0;
        for (int i = streams.size() - 1; i >= 0; i--) {
            ClientSnapshot stream = streams.get(i);
            if (responder.hasCapacity(stream.connectionId, QUEUED_BYTES_MAX)) {
                if (!stream.isReady(nowNs)) {
                    continue;
                }
                workCount++;
                if (!stream.sendNext(nowNs)) {
                    close(stream);
                }
            } else if (nowNs - stream.takenNs >= GIVE_UP_NS) {
                responder.sendError(stream.connectionId, stream.correlationId, ApiError.TIMEOUT);
                close(stream);
            }
        }
        return workCount;
    }

    /** Cancels a snapshot; false if there is none with these IDs. */
    public boolean cancel(long connectionId, long correlationId) {
        for (ClientSnapshot stream : streams) {
            if (stream.connectionId == connectionId && stream.correlationId == correlationId) {
                responder.sendError(connectionId, correlationId, ApiError.CANCELLED);
                close(stream);
                return true;
            }
        }
        return false;
    }

    public void onDisconnected(long connectionId) {
        for (int i = streams.size() - 1; i >= 0; i--) {
            if (streams.get(i).connectionId == connectionId) {
                close(streams.get(i));
            }
        }
    }

    /** Fails all snapshots, because the state is being replaced. */
    public void failAll() {
        while (!streams.isEmpty()) {
            ClientSnapshot stream = streams.get(0);
            responder.sendError(stream.connectionId, stream.correlationId, ApiError.LEADER_CHANGED);
            close(stream);
        }
    }

    private void close(ClientSnapshot stream) {
        streams.remove(stream);
        stream.close();
    }

    int openCount() {
        return streams.size();
    }
}
