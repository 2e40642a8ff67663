package io.stele.server.node.lineage;

import io.stele.storage.wal.ClusterOrigin;

/** A member's answer to a {@link LineageQuery}. */
public record LineageReport(MemberTimeline member, Lineage lineage) {

    /** All that a release without lineages tells of itself. */
    public static LineageReport ofOlderRelease(long clusterId, long memberId) {
        return new LineageReport(MemberTimeline.of(clusterId, ClusterOrigin.UNDRAWN, memberId), Lineage.NONE);
    }
}
