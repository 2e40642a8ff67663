package io.stele.node.recovery;

import io.stele.machine.MachineView;
import io.stele.machine.record.MemberRecord;
import io.stele.node.log.MemberMetadata;
import io.stele.node.peer.ListedAddresses;
import io.stele.node.recovery.rules.MemberTimeline;
import io.stele.settings.ClusterConfig;
import java.util.List;

/** Describes this member from its flags, its superblock and its state. */
public final class OwnTimeline {
    private OwnTimeline() {}

    /** {@code seedMembers} stand in for an empty member list, and the listed URLs for advertised wildcards. */
    public static MemberTimeline of(
            ClusterConfig cluster, MemberMetadata metadata, MachineView machine, List<MemberRecord> seedMembers) {
        List<MemberRecord> members = machine.members().membership().isEmpty()
                ? seedMembers
                : machine.members().members();
        List<String> urls = ListedAddresses.advertised(cluster);
        MemberRecord listed = machine.members().member(metadata.memberId());
        return new MemberTimeline(
                metadata.clusterId(),
                metadata.timelineId(),
                metadata.memberId(),
                urls.isEmpty() && listed != null ? listed.peerUrls() : urls,
                members,
                machine.featureLevel());
    }
}
