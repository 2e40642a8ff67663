/**
 * How a member starts from old, lost or recovered data, and how it notices that a peer has. It carries out what the
 * functions in {@code rules} decide; docs/design/safety.md has the arguments.
 *
 * <p>{@code ForceNewCluster} begins a timeline. {@code PeerTimelines} keeps the peers of other timelines out, and
 * {@code TimelineCheck} asks whether a recovery has superseded this one. {@code IncarnationHandshake} detects a disk
 * that was rolled back.
 *
 * <ul>
 *   <li>Missed removals. The incarnation handshake needs a quorum of the newest configuration that any peer reports.
 *       Otherwise a lagging member could wait forever for removed members. This is safe because a member that applied a
 *       configuration holds everything committed before it.
 *   <li>Followers forward writes once the leader has acknowledged their incarnation; before that it would drop them.
 *       Reads are served locally at the leader's read index.
 * </ul>
 */
package io.stele.node.recovery;
