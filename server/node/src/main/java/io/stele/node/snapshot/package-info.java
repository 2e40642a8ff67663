/**
 * Copies of the whole state: transfers to followers and clients, restores, and the feed of the continuous backup. For
 * the backup, the node thread only copies entries and pinned state into buffers ({@code BackupFeed}); all I/O on the
 * destination belongs to the {@code BackupAgent}.
 *
 * <p>Three things limit the rate of a transfer:
 *
 * <ul>
 *   <li>Network and receiver: The window of unacknowledged bytes, 32 KiB to 4 MiB, shrinks when chunks queue for over
 *       20 ms. Heartbeats and appends share the path, and so never wait long.
 *   <li>Receiver's disk: With 256 MiB unsynced, or its writer thread behind,
 *       the receiver delays its acknowledgements.
 *   <li>Writes: While commits take twice their usual time plus 10 ms, the leader cuts the rate by a third every 250 ms,
 *       down to 2 MB/s. If that does not help, it speeds up again.
 * </ul>
 */
package io.stele.node.snapshot;
