/**
 * Reads of keys: point reads from the key index, and ranges, counts and sorted lists in slices. Start at
 * {@code RangeScan}.
 *
 * <h2>Ranges and counts</h2>
 *
 * <p>A long range reads one revision in slices. It pins no pages, because concurrent puts would have to copy them. Only
 * the compaction sweep waits for the oldest open range.
 *
 * <p>Branch pages hold key counts, so counting a range takes two descents. At an older revision, up to 8,192 later
 * changes are undone from the current count. Beyond that the keys are counted one by one.
 */
package io.stele.machine.range;
