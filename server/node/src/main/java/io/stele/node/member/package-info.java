/**
 * The node's peers: their connections, versions and the incarnation handshake.
 *
 * <ul>
 *   <li>Missed removals. The incarnation handshake needs a quorum of the newest configuration that any peer reports.
 *       Otherwise a lagging member could wait forever for removed members. This is safe because a member that applied a
 *       configuration holds everything committed before it.
 *   <li>Followers forward writes once the leader has acknowledged their incarnation; before that it would drop them.
 *       Reads are served locally at the leader's read index.
 * </ul>
 */
package io.stele.node.member;
