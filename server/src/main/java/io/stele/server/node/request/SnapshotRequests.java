package io.stele.server.node.request;

import io.stele.backup.etcd.EtcdExport;
import io.stele.server.config.SnapshotFormat;
import io.stele.server.node.envelope.Responder;
import io.stele.server.node.settings.NodeConfig;
import io.stele.server.node.snapshot.SnapshotStreams;
import io.stele.server.node.state.StateView;
import org.agrona.collections.MutableInteger;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Chooses the format of a snapshot. Only etcd's API, which reaches the node through the gateway, has a choice. */
final class SnapshotRequests {
    private static final Logger LOG = LoggerFactory.getLogger(SnapshotRequests.class);
    private static final int WARNINGS_MAX = 20;

    private final SnapshotFormat gatewayFormat;
    private final SnapshotStreams streams;
    private final StateView state;
    private final Responder responder;

    SnapshotRequests(NodeConfig config, SnapshotStreams streams, StateView state, Responder responder) {
        gatewayFormat = config.server().frontEnds().snapshotFormat();
        this.streams = streams;
        this.state = state;
        this.responder = responder;
    }

    void start(long connectionId, long correlationId, long nowNs) {
        if (gatewayFormat == SnapshotFormat.ETCD && responder.isLocal(connectionId)) {
            streams.start(this::export, connectionId, correlationId, nowNs);
        } else {
            streams.start(connectionId, correlationId, nowNs);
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
