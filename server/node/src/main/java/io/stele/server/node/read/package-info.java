/**
 * Reads that I/O threads answer from the key index, beside the node thread.
 *
 * <p>The node thread decides, and the I/O threads repeat its decisions. It publishes a {@link
 * io.stele.server.node.read.PublishedView}, and gives a {@link io.stele.server.node.read.ReadPermit} to each caller
 * that it has admitted. A {@link io.stele.server.node.read.HitReader} passes every read that these do not cover to the
 * node, and hands it the answered ones to count.
 */
package io.stele.server.node.read;
