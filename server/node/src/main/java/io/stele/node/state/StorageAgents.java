package io.stele.node.state;

import io.stele.node.log.FileGuard;

/** The agents that do the state's disk work, each on its own thread. */
public record StorageAgents(CheckpointAgent checkpoint, SpaceAgent space, WriterAgent writer, FileGuard files) {}
