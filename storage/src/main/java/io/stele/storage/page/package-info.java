/**
 * The page store: copy-on-write B-trees in one mapped file, made durable by checkpoints.
 *
 * <h2>Page sizes</h2>
 *
 * <p>An entry larger than half a leaf or an eighth of a branch enlarges its page, up to 64 blocks (256 KiB). Long keys
 * then need no overflow chains, and both halves of a split branch have at least three children, which keeps the tree
 * shallow. Prefix compression would not bound the worst case. This is the origin of the 32,000-byte key limit. A large
 * branch is copied whole in each epoch in which it changes; merging sparse neighbours shrinks it again.
 *
 * <p>New leaves of the {@code revisions} tree are 32 KiB; 24 KiB would lower the key limit. As versions are removed, a
 * leaf moves to a shorter page whenever that saves a quarter, down to one block. Below feature level 3 there are no
 * extents: a value over a quarter of a page gets its own blocks if that wastes less, and the worst size takes 1.5 times
 * its length.
 *
 * <h2>Growing and shrinking</h2>
 *
 * <ul>
 *   <li>The file grows ahead by what was allocated between the last two checkpoints, at most 64 MiB, so a put does not
 *       wait for space.
 *   <li>The file is not shrunk if it is about to grow again. It keeps 1.5 times what the write rate of the last 5 to 10
 *       s will add between two compactions. That interval is measured, is taken to be 5 minutes at first, and counts as
 *       an hour at most. A full disk keeps nothing.
 *   <li>It is mapped in 8 MiB regions. At rest it is truncated to a multiple of 1 MiB. Below feature level 3, a file
 *       that ends inside a region has format 2, otherwise format 1.
 *   <li>Only a value longer than a region straddles two. It is read through a second mapping that begins at its first
 *       region, so it is contiguous without a copy and existing files keep their geometry.
 *   <li>Truncation blocks first writes to mapped pages, so it proceeds in paced steps of 1 MiB.
 *   <li>Leaves are repacked only if that frees a third of them, because tighter packing makes the next puts split the
 *       same pages again. Pages and values move only if the file can shrink by 1/64 of the pages and 1/32 of the
 *       values.
 *   <li>The last blocks of a full disk are reserved for deletions and checkpoints. An operation reserves what its
 *       splits may need before it changes anything.
 * </ul>
 *
 * <h2>Checkpoints</h2>
 *
 * <ul>
 *   <li>Under heavy random writes, new leaves rotate through the file ({@code LeafRotation}). At the lowest free blocks
 *       they would share ranges with the running checkpoint, which would write them before they have their checksums,
 *       and so twice.
 *   <li>A zero checksum slot means "not computed yet". The node may copy a branch while the checkpoint fills its slots.
 *       Epochs alone cannot track that: a branch copied in two successive epochs would keep an empty slot for an old
 *       child.
 *   <li>There are four root slots. Two roots alternate and each is written twice, so one bad block loses neither. Pages
 *       that only the older root needs are reused. If both copies of the newer root are bad, that is reported, and
 *       pages under the older one are still verified one by one.
 * </ul>
 *
 * <h2>Value regions</h2>
 *
 * <ul>
 *   <li>Values have regions of their own, 8 MiB each. They are written by position, neighbours in one call of up to 256
 *       KiB, which needs no page faults and creates large folios. A page in such a folio would dirty all of it, so a
 *       region is evicted from the page cache before pages reuse it.
 *   <li>The unit is 256 bytes, and a value takes the lowest hole that fits. Whole blocks would waste a quarter of the
 *       space at 3 KB and half at 4.1 KB. The cost is that a value shares a block with its neighbour at each end. That
 *       block is written again with the neighbour's bytes unchanged, like the WAL's last block, and is read first if it
 *       is not cached.
 *   <li>Each region has a 4 KiB map of its units. A checkpoint saves only the maps that changed. In memory they take
 *       1/1024 of the values, off-heap.
 *   <li>If the disk has no room for another region, a value goes into the pages and is converted later.
 * </ul>
 */
package io.stele.storage.page;
