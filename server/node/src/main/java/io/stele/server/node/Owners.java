package io.stele.server.node;

import io.stele.server.node.agent.CycleTime;
import io.stele.server.node.backup.BackupHooks;
import io.stele.server.node.diagnostics.Diagnostics;
import io.stele.server.node.log.ReplicatedLog;
import io.stele.server.node.member.LineageCheck;
import io.stele.server.node.member.PeerRegistry;
import io.stele.server.node.request.RequestPipeline;
import io.stele.server.node.settings.NodeConfig;
import io.stele.server.node.state.StateStore;

/** The main owners of the node's state, with the settings and observers that they share. Used for wiring only. */
record Owners(
        NodeConfig config,
        CycleTime time,
        ReplicatedLog log,
        StateStore state,
        PeerRegistry peers,
        RequestPipeline pipeline,
        Diagnostics diagnostics,
        BackupHooks backup,
        LineageCheck lineage) {}
