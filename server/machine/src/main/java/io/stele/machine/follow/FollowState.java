package io.stele.machine.follow;

/**
 * How far a cluster that follows etcd has come.
 *
 * @param lag the revisions that etcd had at the last report, and that this member lacks
 * @param reportTimeMs when that report was made, by its sender's clock; 0 before the first
 */
public record FollowState(long lag, long reportTimeMs) {}
