package io.stele.server.node.lineage;

import io.stele.storage.wal.ClusterOrigin;

/** A member's answer to a {@link LineageProbe}. */
public record LineageReport(MemberHistory member, Lineage lineage) {

    /** All that a release without lineages tells of itself. */
    public static LineageReport ofOlderRelease(long clusterId, long memberId) {
        return new LineageReport(MemberHistory.of(clusterId, ClusterOrigin.UNDRAWN, memberId), Lineage.NONE);
    }
}
