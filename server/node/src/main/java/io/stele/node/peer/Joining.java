package io.stele.node.peer;

import io.stele.machine.record.MemberRecord;
import io.stele.node.log.NodeIdentity;
import java.util.List;

/**
 * What a joining member learns from the cluster to which it was added.
 *
 * @param identity its cluster ID and member ID
 * @param members the current members, including itself
 */
public record Joining(NodeIdentity identity, List<MemberRecord> members) {
    public Joining {
        members = List.copyOf(members);
    }
}
