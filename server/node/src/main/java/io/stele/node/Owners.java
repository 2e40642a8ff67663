package io.stele.node;

import io.stele.node.diagnostics.Diagnostics;
import io.stele.node.log.NodeConfig;
import io.stele.node.log.ReplicatedLog;
import io.stele.node.peer.PeerRegistry;
import io.stele.node.platform.CycleTime;
import io.stele.node.recovery.TimelineCheck;
import io.stele.node.request.RequestPipeline;
import io.stele.node.snapshot.BackupHooks;
import io.stele.node.state.StateStore;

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
        TimelineCheck timelineCheck) {}
