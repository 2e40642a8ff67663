package io.stele.server.node.diagnostics;

import io.stele.server.node.envelope.PeerConnections;
import io.stele.server.node.envelope.RequestObserver;
import io.stele.server.node.envelope.Responder;
import io.stele.server.node.log.ReplicatedLog;
import io.stele.server.node.member.Peers;
import io.stele.server.node.state.NodeConfig;
import io.stele.server.node.state.NodeCounters;
import io.stele.server.node.state.StateView;
import io.stele.server.watch.WatchHub;
import java.util.function.IntSupplier;

/** Observes the node for logs, metrics and the status page. It never changes what the node does. */
public final class Diagnostics {
    private final NodeConfig config;
    private final ReplicatedLog log;
    private final StateView state;
    private final Peers peers;
    private final NodeCounters counters = new NodeCounters();
    private final LeadershipLog leadership;

    public Diagnostics(NodeConfig config, ReplicatedLog log, StateView state, Peers peers) {
        this.config = config;
        this.log = log;
        this.state = state;
        this.peers = peers;
        leadership = new LeadershipLog(log.status());
    }

    public NodeCounters counters() {
        return counters;
    }

    public LeadershipLog leadership() {
        return leadership;
    }

    public RequestObserver requestObserver(PeerConnections connections) {
        return (request, outcome, nowNs) -> {};
    }

    public Reports reports(Responder responder, WatchHub watches, IntSupplier pendingCount) {
        return new Reports(
                new StatusReplies(config, log.level(), log.status(), state, responder),
                new MetricsReplies(config, log, state, peers, counters, responder, pendingCount, watches));
    }
}
