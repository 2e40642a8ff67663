/**
 * Reads, from their admission until their last reply, and the long replies to writes.
 *
 * <h2>On the node thread</h2>
 *
 * <p>{@code LinearizableReads} wait for a read index. {@code RangeScans} begins a read, and parks it among the {@code
 * ColdReads} if its blocks are not in the page cache. {@code LongReplies} sends what takes more than one slice, such as
 * a list or a snapshot.
 *
 * <h2>On the I/O threads</h2>
 *
 * <p>They answer gets from the key index. The node thread decides, and they repeat its decisions. It publishes a
 * {@code PublishedView}, and gives a {@code ReadPermit} to each caller that it has admitted. A {@code HitReader} passes
 * every read that these do not cover to the node. It adds the answered ones to a {@code HitCounter}, which the node
 * collects once a tick.
 */
package io.stele.node.read;
