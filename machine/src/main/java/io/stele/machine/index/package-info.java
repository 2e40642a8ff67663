/**
 * Label indexes: their storage, maintenance and queries.
 *
 * <p>Past revisions need one more list. A key that is deleted or loses a label gets a *change marker* with that
 * revision. A query at an earlier revision adds these keys to its candidates and parses the values they had then. It
 * therefore passes over the markers in its range, as a range at a past revision passes over tombstones. Compaction
 * removes markers at each member's own pace, so the digest leaves them out.
 *
 * <p>A selector watch reads no index entries. It parses the value before and after each change, once for all watchers,
 * so it works from any revision whose predecessor is not compacted. Building and dropping go through the log, a slice
 * at a time, so every member has the same index and digest at each log index. A query keeps only its next key between
 * slices and plans each slice again.
 *
 * <p>The work of a query:
 *
 * <ul>
 *   <li>With {@code =} or {@code in}: Follows the keys with the rarest of the required labels.
 *   <li>With only {@code canary}, {@code >} or {@code <}: The same if the label has at most 1,024 distinct values;
 *       otherwise as in the next row.
 *   <li>With only {@code !=}, {@code notin} or {@code !}: Reads the stored labels of every key in the range, but only
 *       the values that match.
 *   <li>At a past revision: Also passes over the keys in the range that were deleted or lost a label since the last
 *       compaction.
 *   <li>During the build, or at a revision before its end: Reads every key in the range, and parses the values whose
 *       labels are not stored.
 * </ul>
 */
package io.stele.machine.index;
