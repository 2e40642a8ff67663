package io.stele.server.node;

import io.stele.machine.MachineView;
import io.stele.machine.record.MemberRecord;
import io.stele.server.config.ClusterConfig;
import io.stele.server.config.ListenUrl;
import io.stele.server.node.lineage.MemberTimeline;
import io.stele.server.node.metadata.MemberMetadata;
import java.util.List;

/** Describes this member from its flags, its superblock and its state. */
final class OwnTimeline {
    private OwnTimeline() {}

    /** {@code seedMembers} stand in for an empty member list, and the listed URLs for advertised wildcards. */
    static MemberTimeline of(
            ClusterConfig cluster, MemberMetadata metadata, MachineView machine, List<MemberRecord> seedMembers) {
        List<MemberRecord> members = machine.members().membership().isEmpty()
                ? seedMembers
                : machine.members().members();
        List<String> urls = cluster.advertisePeerUrls().stream()
                .filter(url -> !url.host().equals("0.0.0.0") && !url.host().equals("::"))
                .map(ListenUrl::toString)
                .toList();
        MemberRecord listed = machine.members().member(metadata.memberId());
        return new MemberTimeline(
                metadata.clusterId(),
                metadata.origin(),
                metadata.memberId(),
                urls.isEmpty() && listed != null ? listed.peerUrls() : urls,
                members,
                machine.featureLevel());
    }
}
