/**
 * Reads that I/O threads answer from the key index, beside the node thread.
 *
 * <p>The node thread decides, and the I/O threads repeat its decisions. It publishes a {@link
 * io.stele.node.read.PublishedView}, and gives a {@link io.stele.node.read.ReadPermit} to each caller
 * that it has admitted. A {@link io.stele.node.read.HitReader} passes every read that these do not cover to the
 * node. It adds the answered ones to a {@link io.stele.node.read.HitCounter}, which the node collects once a
 * tick.
 */
package io.stele.node.read;
