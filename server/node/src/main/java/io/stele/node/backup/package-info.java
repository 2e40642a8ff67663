/**
 * Continuous backup. The node's thread only copies committed entries and pinned state into buffers
 * ({@link io.stele.node.backup.BackupFeed}); all I/O on the destination belongs to the
 * {@link io.stele.backup.agent.BackupAgent}.
 */
package io.stele.node.backup;
