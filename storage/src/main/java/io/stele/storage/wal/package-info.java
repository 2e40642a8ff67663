/**
 * The write-ahead log, its recovery, and the superblock that holds a member's identity, term and vote.
 *
 * <h2>Why a value is still copied</h2>
 *
 * <ul>
 *   <li>Value ring: It joins about 25 values into one write, and lets the node go on before the writer thread has
 *       written them.
 *   <li>Append message: One copy serves all followers, and encrypted peers need it contiguous. A gathered send would be
 *       a second path that points into segments which may be released.
 *   <li>Reassembled frame: Aeron puts a header in front of each fragment, and an entry has to be contiguous.
 * </ul>
 */
package io.stele.storage.wal;
