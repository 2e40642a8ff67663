package io.stele.node.read;

import io.stele.backup.etcd.EtcdExport;
import io.stele.backup.snapshot.SnapshotContent;
import io.stele.node.log.NodeConfig;
import io.stele.node.log.NodeIdentity;
import io.stele.node.queue.Envelope;
import io.stele.node.queue.Responder;
import io.stele.node.snapshot.ClientSnapshot;
import io.stele.node.state.StateView;
import io.stele.settings.SnapshotFormat;
import org.agrona.collections.MutableInteger;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Starts the snapshots that clients ask for. Each has a chunk on the heap, so only some run at a time. Only
 * etcd's API, which reaches the node through the gateway, has a choice of formats.
 */
public final class SnapshotRequests {
    private static final Logger LOG = LoggerFactory.getLogger(SnapshotRequests.class);
    private static final int SNAPSHOTS_MAX = 16;
    private static final int WARNINGS_MAX = 20;

    private final SnapshotFormat gatewayFormat;
    private final NodeIdentity identity;
    private final LongReplies longReplies;
    private final StateView state;
    private final Responder responder;
    private int openCount;

    public SnapshotRequests(NodeConfig config, LongReplies longReplies, StateView state, Responder responder) {
        gatewayFormat = config.server().frontEnds().snapshotFormat();
        identity = config.identity();
        this.longReplies = longReplies;
        this.state = state;
        this.responder = responder;
    }

    public boolean hasCapacity() {
        return openCount < SNAPSHOTS_MAX;
    }

    public void start(Envelope request, long nowNs) {
        long connectionId = request.connectionId();
        if (responder.isConnected(connectionId)) {
            boolean isExport = gatewayFormat == SnapshotFormat.ETCD && responder.isLocal(connectionId);
            SnapshotContent content = isExport ? export() : ClientSnapshot.ownFormat(identity, state);
            openCount++;
            long revision = state.machine().revision();
            longReplies.stream(
                    request, new ClientSnapshot(content, revision, request.correlationId(), () -> openCount--), nowNs);
        }
    }

    private EtcdExport export() {
        MutableInteger warnings = new MutableInteger();
        return new EtcdExport(state.machine(), state.pin(), warning -> {
            if (warnings.incrementAndGet() <= WARNINGS_MAX) {
                LOG.warn("snapshot in etcd's format: {}", warning);
            } else if (warnings.get() == WARNINGS_MAX + 1) {
                LOG.warn("snapshot in etcd's format: more warnings omitted; 'stele snapshot convert' prints all");
            }
        });
    }
}
