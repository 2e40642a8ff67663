/**
 * The thread that writes a continuous backup. It does all I/O on the destination, and reaches the node only through
 * {@link io.stele.backup.agent.BackupSource}.
 *
 * <h2>Threads and bounds</h2>
 *
 * <p>All I/O on the destination belongs to {@code BackupAgent}, on a thread that nothing waits for without a deadline.
 * It asks the node's thread ({@code BackupFeed}) for one buffer at a time, so the destination sets the pace.
 *
 * <ul>
 *   <li>Memory: 2 MiB of log, 256 KiB of snapshot, or one longer entry each; 4.5 MiB of digests and times. Digests are
 *       forgotten; times get coarser.
 *   <li>WAL: {@code --backup-wal-bytes}, a quarter of the free space, nothing on a full disk. A gap, and a new
 *       snapshot.
 *   <li>Read view: Released after 15 minutes without progress, and on a full disk. The snapshot is retried.
 * </ul>
 *
 * <p>Snapshots and verification share 3 % of a busy node's time. A member's verification checks checksums and that the
 * files' digests connect; a replay would need a second copy of the data. Between passes it rests one interval per 16
 * KiB and ten per file, because object stores charge for both.
 */
package io.stele.backup.agent;
