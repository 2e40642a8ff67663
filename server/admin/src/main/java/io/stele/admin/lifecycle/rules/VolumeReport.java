package io.stele.admin.lifecycle.rules;

import io.stele.node.recovery.rules.LogEnd;
import io.stele.storage.wal.TimelineId;
import java.util.List;

/**
 * What a waiting pod says about its volume: it is {@link #EMPTY}, or it holds a member that has another address.
 *
 * @param peerUrl where the volume's own member list has the member
 * @param lastTerm of the last intact entry in its log, as is the index
 * @param voters of the volume's own member list
 * @param timelineId {@link TimelineId#UNDRAWN} if the volume stores none
 */
public record VolumeReport(
        long clusterId,
        long memberId,
        String peerUrl,
        long lastTerm,
        long lastIndex,
        List<ListedMember> voters,
        TimelineId timelineId) {
    public static final VolumeReport EMPTY = new VolumeReport(0, 0, "", 0, 0, List.of(), TimelineId.UNDRAWN);

    public VolumeReport {
        voters = List.copyOf(voters);
    }

    LogEnd log() {
        return new LogEnd(lastTerm, lastIndex);
    }
}
