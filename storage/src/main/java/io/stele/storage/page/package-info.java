/**
 * The page store: copy-on-write B-trees in one mapped file, made durable by checkpoints. This package changes and
 * checks the trees, and allocates and reclaims their space. It is built on its subpackages, which never refer back to
 * it. See docs/design/storage.md for the design.
 *
 * <ul>
 *   <li>A child's checksum of zero means that it is not computed yet. The node may copy a branch while a checkpoint
 *       fills in those checksums. Epochs alone cannot track that: a branch that is copied in two successive epochs
 *       would keep an empty checksum for an old child.
 *   <li>An extent can share a block with its neighbour at each end. That block is written again with the neighbour's
 *       bytes unchanged.
 *   <li>A region of extents is evicted from the page cache before pages reuse it, because its folios are large.
 *   <li>New pages are not faulted in ahead of their use, which would raise the tail latency.
 * </ul>
 */
package io.stele.storage.page;
