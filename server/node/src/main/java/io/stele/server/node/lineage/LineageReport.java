package io.stele.server.node.lineage;

import io.stele.storage.wal.ClusterOrigin;

/**
 * A member's answer to a {@link LineageQuery}.
 *
 * @param facts null in a file, and from releases up to 0.8.0
 */
public record LineageReport(MemberTimeline member, Lineage lineage, MemberFacts facts) {
    public LineageReport(MemberTimeline member, Lineage lineage) {
        this(member, lineage, null);
    }

    /** All that a release without lineages tells of itself. */
    public static LineageReport ofOlderRelease(long clusterId, long memberId) {
        return new LineageReport(MemberTimeline.of(clusterId, ClusterOrigin.UNDRAWN, memberId), Lineage.NONE);
    }
}
