/** Checkpoints, snapshot transfers to followers and clients, and restores. */
package io.stele.server.node.snapshot;
