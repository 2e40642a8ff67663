/**
 * Watches: matches events to watchers and delivers them in order. Start at {@code WatchHub}.
 *
 * <h2>Delivery</h2>
 *
 * <ul>
 *   <li>Events are matched through a seeded hash table for single keys and an interval treap for ranges. A frame holds
 *       an event once, with the IDs of all matching watches on the connection.
 *   <li>Events are shared. Events of over 64 KiB, or of over 2 KiB with 16 or more connections, go into a {@code
 *       SharedPool}. A connection gets its own frame header and a reference. The gateway attaches the protobuf and the
 *       JSON form, each encoded once. Batches end at fixed revisions and sub-revisions, so connections that catch up at
 *       different speeds find the same frames.
 *   <li>Long shared events are paced. A network thread is given 1 MiB of them, and reads its sockets before it gets
 *       more. TLS encrypts them only as fast as the client reads.
 *   <li>A connection that is paced or has over 128 KiB unsent is skipped. Its watchers become unsynced at their first
 *       missing event. If that history is compacted and has left the ring, the watch ends with the compact revision.
 *   <li>Unsynced watchers of all connections share their passes over the history: see {@code WatchCatchUp}.
 *   <li>Compaction keeps every change of the compact revision itself, because a watch may start there.
 *   <li>A revision of any size is streamed in fragments, which the client reassembles.
 *   <li>A progress response reports the cursors' position and never waits. It also says whether all watchers were
 *       synced, because etcd responds only in that case.
 * </ul>
 */
package io.stele.node.watch;
