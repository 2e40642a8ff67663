package io.stele.node.queue;

import io.stele.node.log.NodeConfig;
import io.stele.node.log.ReplicatedLog;
import io.stele.node.peer.Peers;
import io.stele.node.platform.CycleTime;
import io.stele.node.state.StateView;
import java.util.function.Consumer;

/**
 * What the steps of the request pipeline are built from. A step takes what it needs in its constructor.
 *
 * @param submit puts a request at the start of the pipeline: one that has waited, or one of the step's own
 */
public record PipelineContext(
        NodeConfig config,
        ReplicatedLog log,
        StateView state,
        Peers peers,
        CycleTime time,
        PeerConnections connections,
        Responder responder,
        Consumer<Envelope> submit) {}
