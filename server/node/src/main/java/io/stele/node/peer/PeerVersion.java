package io.stele.node.peer;

/**
 * What the running process of a member has reported about its version.
 *
 * @param release its version number
 * @param offeredLevel the highest feature level that it agrees to
 * @param diskLevel the level in its superblock: no release below it can open its data directory
 * @param reportedNs when the report arrived
 */
public record PeerVersion(String release, int offeredLevel, int diskLevel, long reportedNs) {}
